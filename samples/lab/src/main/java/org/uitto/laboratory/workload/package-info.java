/**
 * The replicated actors that benchmarks and tests write to: one that only counts, an entity, and one with an
 * arbitrarily large state.
 */
@NullMarked
package org.uitto.laboratory.workload;

import org.jspecify.annotations.NullMarked;
