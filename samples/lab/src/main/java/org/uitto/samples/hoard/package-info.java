/** Deprecated aliases of classes in {@link org.uitto.laboratory.workload}, for existing configuration files. */
@NullMarked
package org.uitto.samples.hoard;

import org.jspecify.annotations.NullMarked;
