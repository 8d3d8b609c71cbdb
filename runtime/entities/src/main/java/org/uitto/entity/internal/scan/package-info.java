/**
 * Holds a committed state on a replica, and reads it on other threads: for exports, SQL and large procedures. See
 * docs/internals/mechanisms/queries.md#held-states.
 */
@NullMarked
package org.uitto.entity.internal.scan;

import org.jspecify.annotations.NullMarked;
