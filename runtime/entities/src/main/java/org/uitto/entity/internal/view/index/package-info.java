/** Maintains and scans the rows of a replica's views, on the heap and in the disk store. See {@code docs/internals/mechanisms/queries.md#views}. */
@NullMarked
package org.uitto.entity.internal.view.index;

import org.jspecify.annotations.NullMarked;
