/**
 * The replica's side of live queries: what their runs have read, and the notices of a change. See
 * docs/internals/mechanisms/queries.md#live-queries.
 */
@NullMarked
package org.uitto.entity.internal.live;

import org.jspecify.annotations.NullMarked;
