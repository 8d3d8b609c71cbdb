/** The rows of views: their encoding, their computation and the messages of a query. See {@code docs/internals/mechanisms/queries.md#views}. */
@NullMarked
package org.uitto.entity.internal.view;

import org.jspecify.annotations.NullMarked;
