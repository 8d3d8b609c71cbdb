/** The table of registered classes, and the schemas of their fields. */
@NullMarked
package org.uitto.kryo.internal.schema;

import org.jspecify.annotations.NullMarked;
