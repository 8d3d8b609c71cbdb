/** The workload with a fixed entity, whose events and replies are checked as they happen. */
@NullMarked
package org.uitto.laboratory.simulate.chain;

import org.jspecify.annotations.NullMarked;
