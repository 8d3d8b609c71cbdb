/** Tests of the simulation workloads. */
@NullMarked
package org.uitto.laboratory.simulate;

import org.jspecify.annotations.NullMarked;
