/** Kryo inputs and outputs that check lengths and counts, and that stream large values in chunks. */
@NullMarked
package org.uitto.kryo.internal.io;

import org.jspecify.annotations.NullMarked;
