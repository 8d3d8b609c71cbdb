/** TODO */
@NullMarked
package org.uitto.testkit.internal.invariants;

import org.jspecify.annotations.NullMarked;
