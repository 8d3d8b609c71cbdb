/** The built-in serializers for arrays, collections, maps and JDK value types. */
@NullMarked
package org.uitto.kryo.internal.builtin;

import org.jspecify.annotations.NullMarked;
