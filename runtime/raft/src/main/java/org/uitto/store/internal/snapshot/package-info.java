/** Retention and transfer of the checkpoint files that snapshots own; see {@code docs/internals/mechanisms/storage.md#snapshots}. */
@NullMarked
package org.uitto.store.internal.snapshot;

import org.jspecify.annotations.NullMarked;
