/** Deprecated aliases of classes in {@link org.uitto.laboratory.faults}, for existing configuration files. */
@NullMarked
package org.uitto.samples.mishap;

import org.jspecify.annotations.NullMarked;
