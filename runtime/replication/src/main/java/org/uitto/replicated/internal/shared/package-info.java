/**
 * Shared logs: one Raft group whose state consists of parts, each of which is the unchanged state machine of a group of entities. See
 * {@code docs/internals/mechanisms/shared-log.md}.
 */
@NullMarked
package org.uitto.replicated.internal.shared;

import org.jspecify.annotations.NullMarked;
