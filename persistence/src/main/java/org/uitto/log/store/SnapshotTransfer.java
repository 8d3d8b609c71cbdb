package org.uitto.log.store;

import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.util.ByteString;
import org.uitto.log.NodeId;
import org.uitto.log.SnapshotInfo;

/**
 * The protocol between the snapshot storages of two nodes. The receiver pulls a snapshot chunk by chunk, so the
 * transfer resumes after a lost message, runs no faster than the receiver can store, and tolerates duplicates. Messages
 * may be lost, delayed or duplicated.
 */
@InternalApi
public sealed interface SnapshotTransfer extends NoSerializationVerificationNeeded, DeadLetterSuppression {
    /** The node that sent this. */
    NodeId from();

    /**
     * Requests the chunk of a snapshot at {@code offset}.
     *
     * @param offset the offset of the first byte; the files that the snapshot owns follow its own bytes
     */
    record FetchChunk(NodeId from, SnapshotInfo info, long offset) implements SnapshotTransfer {}

    /**
     * A chunk of a snapshot.
     *
     * @param bytes as many bytes as the sender chooses; empty if it no longer has the snapshot
     */
    record Chunk(NodeId from, SnapshotInfo info, long offset, ByteString bytes) implements SnapshotTransfer {}
}
