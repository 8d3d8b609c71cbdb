/** The simulation of a cluster that hosts entities: splits under faults, and the actions of an operator. */
@NullMarked
package org.uitto.laboratory.simulate.cluster;

import org.jspecify.annotations.NullMarked;
