/**
 * The replica's side of live queries: what their runs have read, and the notices of a change. See
 * docs/internals/mechanisms/live-queries.md.
 */
@NullMarked
package org.uitto.entity.internal.live;

import org.jspecify.annotations.NullMarked;
