/** The replicated actors that benchmarks and tests write to: one that only counts, an entity, and one whose state is as large as one likes. */
@NullMarked
package org.uitto.laboratory.workload;

import org.jspecify.annotations.NullMarked;
