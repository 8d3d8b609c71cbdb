/** TODO */
@NullMarked
package org.uitto.kryo.internal.io;

import org.jspecify.annotations.NullMarked;
