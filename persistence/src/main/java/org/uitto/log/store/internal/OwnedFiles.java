package org.uitto.log.store.internal;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.uitto.log.NodeId;
import org.uitto.log.SnapshotInfo;

/**
 * The files that the snapshots of one storage own. Readers address them as if they followed the snapshot's bytes, in the order of its
 * manifest. All methods and callbacks run in the storage actor, and must not block.
 */
public interface OwnedFiles {
    /** For a storage that leaves the files to its caller, and neither transfers nor deletes any. */
    OwnedFiles NONE = new OwnedFiles() {};

    /** The storage actor. Only {@link #execute}, which runs a task in it, is thread-safe. */
    interface Storage extends Executor {
        /** Runs {@code task} later, in place of one that was scheduled with the same key. */
        void schedule(String key, Duration delay, Runnable task);

        void requestChunk(NodeId source, SnapshotInfo snapshot, long offset);

        long nanoTime();

        Logger log();
    }

    /** Records the snapshot that the recovered log refers to. */
    default void onLoaded(SnapshotInfo snapshot, Optional<ByteString> manifest) {}

    /**
     * Makes sure that the files of a snapshot are durable, and keeps them until {@link #use} or {@link #discard}.
     *
     * @param source the node to fetch them from; empty for this node's own snapshot
     * @param onDone receives the reason of a failure
     */
    default void store(
            SnapshotInfo snapshot, ByteString manifest, Optional<NodeId> source, Consumer<Optional<String>> onDone) {
        onDone.accept(Optional.empty());
    }

    /** Handles the reply to {@link Storage#requestChunk}. */
    default void onChunk(SnapshotInfo snapshot, long offset, ByteString bytes) {}

    /** Fails a fetch in progress at once, unless its snapshot is later than {@code index}. */
    default void cancelFetchUpTo(long index) {}

    /** Records that the log durably refers to this snapshot, which may have no files. */
    default void use(SnapshotInfo snapshot) {}

    /** Records that the log will not use this snapshot. */
    default void discard(SnapshotInfo snapshot) {}

    /** Keeps the files of a snapshot for a while, because a peer or a backup is reading it. */
    default void renewLease(SnapshotInfo snapshot, boolean isForPeer) {}

    /** Reads up to the end of the file at {@code offset}; nothing if it is gone. May drop the request under load. */
    default void read(SnapshotInfo snapshot, long offset, int maxBytes, Consumer<ByteString> reader) {
        reader.accept(ByteString.emptyByteString());
    }

    /** Durably deletes the files of the snapshots before {@code minIndex}, and fails if some are being read. */
    default void purge(long minIndex, CompletableFuture<Void> done) {
        done.complete(null);
    }

    default void stop() {}
}
