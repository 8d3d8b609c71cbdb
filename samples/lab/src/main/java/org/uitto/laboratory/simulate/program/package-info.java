/** The workload in which a seed generates the entity, its limits and its releases, and a reference model gives the expected results. */
@NullMarked
package org.uitto.laboratory.simulate.program;

import org.jspecify.annotations.NullMarked;
