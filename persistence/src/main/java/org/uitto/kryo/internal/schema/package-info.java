/** TODO */
@NullMarked
package org.uitto.kryo.internal.schema;

import org.jspecify.annotations.NullMarked;
