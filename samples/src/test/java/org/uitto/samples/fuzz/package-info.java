/** Fuzz targets for the parsers that read untrusted bytes. {@code .ci/fuzz} runs them under Jazzer, which they do not depend on. */
@NullMarked
package org.uitto.samples.fuzz;

import org.jspecify.annotations.NullMarked;
