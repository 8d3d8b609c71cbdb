/** Support for Pekko's Jackson serializers: skips work that cannot change a value, and follows their migrations. */
@NullMarked
package org.uitto.kryo.internal.jackson;

import org.jspecify.annotations.NullMarked;
