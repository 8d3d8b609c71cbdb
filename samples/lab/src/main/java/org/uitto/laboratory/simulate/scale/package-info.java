/** The simulation of large clusters. */
@NullMarked
package org.uitto.laboratory.simulate.scale;

import org.jspecify.annotations.NullMarked;
