/** The simulated cluster that hosts entities, with its clients, faults and operator. A workload supplies the entity and its checkers. */
@NullMarked
package org.uitto.laboratory.simulate.cluster;

import org.jspecify.annotations.NullMarked;
