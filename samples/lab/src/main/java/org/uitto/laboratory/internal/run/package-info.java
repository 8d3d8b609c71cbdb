/** The runner that the presets and the benchmarks share. */
@NullMarked
package org.uitto.laboratory.internal.run;

import org.jspecify.annotations.NullMarked;
