/** Tables: the views, unique constraints and references that the annotations of a record class declare. */
@NullMarked
package org.uitto.entity.internal.table;

import org.jspecify.annotations.NullMarked;
