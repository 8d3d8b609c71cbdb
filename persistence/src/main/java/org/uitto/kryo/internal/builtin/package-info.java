/** TODO */
@NullMarked
package org.uitto.kryo.internal.builtin;

import org.jspecify.annotations.NullMarked;
