/** The changes that the releases of an application have made to its classes; see {@code docs/internals/mechanisms/releases.md}. */
@NullMarked
package org.uitto.kryo.internal.release;

import org.jspecify.annotations.NullMarked;
