package org.uitto.log.store;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.log.NodeId;
import org.uitto.log.StoredSnapshot;
import org.uitto.log.store.SnapshotNotice.Fetched;
import org.uitto.log.store.SnapshotNotice.NotSaved;
import org.uitto.log.store.SnapshotNotice.Saved;
import org.uitto.log.store.SnapshotPartLoader.Part;
import org.uitto.log.store.SnapshotStorage.ClearSpare;
import org.uitto.log.store.SnapshotStorage.Fetch;
import org.uitto.log.store.SnapshotStorage.Save;
import org.uitto.log.store.SnapshotStorage.StorageSetup;
import org.uitto.log.store.SnapshotTask.Fetching;
import org.uitto.log.store.SnapshotTask.NumberedPart;
import org.uitto.log.store.SnapshotTask.Saving;
import org.uitto.log.store.SnapshotTransfer.Chunk;
import org.uitto.log.store.SnapshotTransfer.FetchChunk;
import org.uitto.log.store.internal.OwnedFiles;

/**
 * The writing half of {@link SnapshotStorage}: stores one snapshot at a time, part by part, while it is being
 * serialized on this node or fetched from another. The storage implements {@link Disk}.
 */
final class SnapshotWriter {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotWriter.class);
    private static final long SOURCE_TIMEOUT_NANOS = Duration.ofSeconds(3).toNanos();

    /**
     * The operations on the snapshot store and the timer. The store's replies arrive as {@link #onWritten} and
     * {@link #onFailed}.
     */
    interface Disk {
        /** Empties a slot. */
        void clear(int slot);

        /** Stores a part. */
        void store(Part part, byte[] bytes);

        /** Schedules {@link #proceed}, in case a request or its reply is lost. Replaces an earlier schedule. */
        void scheduleRetry();

        /** Cancels the scheduled retry. */
        void cancelRetry();

        /** Has {@link #proceed} called soon. May be called by any thread. */
        void proceedSoon();

        /** The storage actor. */
        org.apache.pekko.actor.ActorRef self();
    }

    private final StorageSetup setup;
    private final CurrentAndSpareSnapshots slots;
    private final SnapshotPartLoader loader;
    private final OwnedFiles files;
    private final Disk disk;
    private final ActorRef<? super SnapshotNotice> owner;

    private @Nullable SnapshotTask task;
    /** Whether a reply from the store is outstanding, even for an aborted task. */
    private boolean isWriting;

    /** When the last chunk arrived or the last write ended: the source is not asked while this node's disk is busy. */
    private long waitingSinceNanos;

    /** The request for which the store is clearing the spare slot. */
    private @Nullable ClearSpare clearing;

    SnapshotWriter(
            StorageSetup setup,
            CurrentAndSpareSnapshots slots,
            SnapshotPartLoader loader,
            OwnedFiles files,
            Disk disk,
            ActorRef<? super SnapshotNotice> owner) {
        this.setup = setup;
        this.slots = slots;
        this.loader = loader;
        this.files = files;
        this.disk = disk;
        this.owner = owner;
    }

    void save(Save save) {
        files.cancelFetchUpTo(save.position().index()); // Log replication was faster.
        abortStalledFetch();

        String busy = busyReason();
        if (busy.isEmpty()) {
            start(new Saving(save, slots.spareSlot(), setup.partBytes(), disk::proceedSoon));
        } else {
            refuse(save, busy);
        }
    }

    private void refuse(Save save, String reason) {
        save.draft().abandon();
        owner.tell(new NotSaved(save.position(), reason));
    }

    void fetch(Fetch fetch) {
        if (task instanceof Fetching current) {
            if (current.target.info().equals(fetch.info())) {
                current.source = fetch.source(); // The new leader may have the same snapshot.
                return;
            }
            if (shouldAbort(current, fetch)) {
                clearTask();
            }
        }
        if (busyReason().isEmpty()) {
            StoredSnapshot target = new StoredSnapshot(fetch.info(), slots.spareSlot(), setup.partBytes());
            start(new Fetching(target, fetch.source(), setup.bufferBytes()));
        }
    }

    /**
     * Returns whether the current fetch should be aborted, because its source is no longer the leader or has timed out.
     */
    private boolean shouldAbort(Fetching current, Fetch offer) {
        return (offer.isFromLeader() && !offer.source().equals(current.source)) || hasSourceTimedOut();
    }

    private boolean hasSourceTimedOut() {
        return !isWriting && setup.clock().getAsLong() - waitingSinceNanos > SOURCE_TIMEOUT_NANOS;
    }

    /** No other offer ends such a fetch once the log has caught up. If the snapshot is still needed, it is offered again. */
    private void abortStalledFetch() {
        if (task instanceof Fetching && hasSourceTimedOut()) {
            clearTask();
        }
    }

    void clearSpare(ClearSpare request) {
        abortStalledFetch();
        boolean isCurrent = slots.inUse()
                .filter(current -> current.position().index() >= request.minIndex())
                .isPresent();
        String busy = isCurrent ? busyReason() : "the new snapshot is not in use yet";
        if (!busy.isEmpty()) {
            request.done().completeExceptionally(new IllegalStateException(busy));
            return;
        }
        clearing = request;
        clearSpareSlot();
    }

    /** Returns why no task can start now; empty if one can. */
    private String busyReason() {
        return task != null || isWriting ? "another snapshot is being stored" : slots.busyReason();
    }

    private void start(SnapshotTask newTask) {
        task = newTask;
        clearSpareSlot();
    }

    private void clearSpareSlot() {
        isWriting = true;
        slots.overwrite();
        loader.invalidate();
        disk.clear(slots.spareSlot());
    }

    private void clearTask() {
        task = null;
        disk.cancelRetry();
    }

    /** Handles the store's confirmation that it has cleared the slot or stored a part. */
    void onWritten() {
        isWriting = false;
        waitingSinceNanos = setup.clock().getAsLong();
        if (clearing != null) {
            files.purge(clearing.minIndex(), clearing.done());
            clearing = null;
        }
        proceed();
    }

    /** Handles a failure of the store. */
    void onFailed(Throwable cause, String store) {
        isWriting = false;
        if (clearing != null) {
            clearing.done().completeExceptionally(cause);
            clearing = null;
        }
        SnapshotTask failed = task;
        if (failed == null) {
            return;
        }
        clearTask();
        log().warn(
                        "{} of group {} cannot be stored in {}; the log is not compacted until a snapshot can be.",
                        failed,
                        setup.group(),
                        store,
                        cause);
        if (failed instanceof Saving saving) {
            refuse(saving.save, String.valueOf(cause.getMessage()));
        }
    }

    /**
     * Stores the next part if it is available, requests it if not, and reports the result when all parts are stored.
     */
    void proceed() {
        SnapshotTask current = task;
        if (current == null || isWriting) {
            return;
        }
        Optional<NumberedPart> part = current.takePart();
        if (part.isPresent()) {
            isWriting = true;
            disk.store(
                    new Part(current.slot(), part.get().number()),
                    part.get().bytes().toArrayUnsafe());
        } else if (current instanceof Saving saving) {
            finishIfComplete(saving);
        } else if (current instanceof Fetching fetching) {
            requestChunkOrFinish(fetching);
        }
    }

    private void finishIfComplete(Saving saving) {
        Optional<Throwable> failure = saving.save.draft().failure();
        Optional<StoredSnapshot> result = saving.result();
        if (failure.isPresent()) {
            clearTask();
            refuse(saving.save, "it cannot be serialized: " + failure.get().getMessage());
        } else if (result.isPresent()) {
            clearTask();
            saving.save.draft().onStored(new DiskBackedSnapshot(result.get().info(), disk.self()));
            storeFiles(
                    result.get(),
                    saving.save.draft().manifest(),
                    Optional.empty(),
                    new Saved(result.get()),
                    reason -> refuse(saving.save, reason));
        }
    }

    /** Sends {@code notice} once the files of a stored snapshot are durable too. No other task starts meanwhile. */
    private void storeFiles(
            StoredSnapshot snapshot,
            Optional<ByteString> manifest,
            Optional<NodeId> source,
            SnapshotNotice notice,
            Consumer<String> onFailure) {
        slots.onStored(snapshot);
        if (manifest.isEmpty()) {
            owner.tell(notice);
            return;
        }
        files.store(snapshot.info(), manifest.get(), source, failure -> {
            if (failure.isEmpty()) {
                owner.tell(notice);
            } else {
                slots.discard(snapshot);
                onFailure.accept(failure.get());
            }
        });
    }

    private void requestChunkOrFinish(Fetching fetching) {
        if (fetching.received.remainingBytes() > 0) {
            FetchChunk request =
                    new FetchChunk(setup.node(), fetching.target.info(), fetching.received.receivedBytes());
            setup.network().accept(fetching.source, request);
            disk.scheduleRetry();
            return;
        }
        clearTask();
        if (fetching.received.isValid()) {
            storeFiles(
                    fetching.target,
                    fetching.received.manifest(),
                    Optional.of(fetching.source),
                    new Fetched(fetching.target, fetching.received.contents(disk.self())),
                    reason -> log().warn(
                                    "The transfer of the files of {} of group {} from node {} has stopped: {}. It resumes if a snapshot is still needed.",
                                    fetching,
                                    setup.group(),
                                    fetching.source,
                                    reason));
        } else {
            log().warn("{} of group {} was corrupt on arrival; it will be fetched again.", fetching, setup.group());
        }
    }

    void onChunk(Chunk chunk) {
        if (chunk.offset() >= chunk.info().lengthBytes()) {
            files.onChunk(chunk.info(), chunk.offset(), chunk.bytes());
            return;
        }

        if (!(task instanceof Fetching current) || !current.expects(chunk)) {
            return; // A duplicate, or part of a snapshot that is no longer needed.
        }
        if (!chunk.bytes().isEmpty()) {
            current.add(chunk.bytes());
            waitingSinceNanos = setup.clock().getAsLong();
            proceed();
        } else if (chunk.from().equals(current.source)) {
            log().info(
                            "Node {} no longer has {}; its download is canceled until a newer snapshot is offered.",
                            chunk.from(),
                            current);
            clearTask();
        }
    }

    /** Unblocks the producer of a snapshot, because the storage is stopping. */
    void stop() {
        if (task instanceof Saving saving) {
            saving.save.draft().abandon();
        }
    }

    private Logger log() {
        return setup.log().apply(LOG);
    }
}
