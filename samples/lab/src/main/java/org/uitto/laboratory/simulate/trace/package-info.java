/** Protocol traces, and their check against a specification of Raft. */
@NullMarked
package org.uitto.laboratory.simulate.trace;

import org.jspecify.annotations.NullMarked;
