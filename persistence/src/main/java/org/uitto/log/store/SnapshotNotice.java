package org.uitto.log.store;

import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.log.LogPosition;
import org.uitto.log.StoredSnapshot;

/** A notice from a {@link SnapshotStorage} to the actor that owns the log. */
@InternalApi
public sealed interface SnapshotNotice extends NoSerializationVerificationNeeded {
    /** A snapshot of this node's own state is durable. */
    record Saved(StoredSnapshot snapshot) implements SnapshotNotice {}

    /** A snapshot of another node has been fetched and is durable. */
    record Fetched(StoredSnapshot snapshot, SnapshotBytes bytes) implements SnapshotNotice {}

    /** The current snapshot has been loaded and is intact. */
    record Loaded(StoredSnapshot snapshot, SnapshotBytes bytes) implements SnapshotNotice {}

    /**
     * The current snapshot cannot be loaded.
     *
     * @param reason the failure and its location, for the operator
     * @param damaged whether it is corrupt or incomplete, so that it can never be loaded
     */
    record Unreadable(StoredSnapshot snapshot, String reason, Throwable cause, boolean damaged)
            implements SnapshotNotice {}

    /** A snapshot of this node's own state was not saved; the previous one and the log are kept. */
    record NotSaved(LogPosition position, String reason) implements SnapshotNotice {}
}
