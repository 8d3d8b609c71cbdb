package org.uitto.store.internal.snapshot;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.util.ByteString;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.log.NodeId;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.store.internal.OwnedFiles;
import org.uitto.store.internal.StoreFiles;
import org.uitto.store.internal.StoreSettings;

/** Fetches the files of one snapshot that this node lacks, and makes them durable. Runs in the storage actor, one disk operation at a time. */
final class FileDownload {
    private static final String TIMER = "download";
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);
    private static final Duration SOURCE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration DISK_FAILURE_BACKOFF = Duration.ofSeconds(5);

    /** The bytes in flight for all downloads of a node. Heartbeats may wait behind them. */
    private static final int WINDOW_BYTES = 1 << 20;

    /** A single fsync at the end would stall the journal's. */
    private static final long SYNC_INTERVAL_BYTES = 128 << 20;

    /** The space that a download leaves to the journal. */
    private static final long RESERVE_BYTES = 256 << 20;

    private record Missing(IncomingFile file, ChunkWindow chunks) {}

    private final SnapshotFolders folders;
    private final OwnedFiles.Storage storage;
    private final SnapshotInfo snapshot;
    private final SnapshotManifest manifest;
    private final NodeId source;
    private final Consumer<Optional<String>> onDone;
    private final Deque<Missing> missing = new ArrayDeque<>();

    private long missingBytes;
    private long unsyncedBytes;
    private long progressAtNanos;
    private boolean isDiskBusy;
    private boolean isEnded;

    FileDownload(
            SnapshotFolders folders,
            OwnedFiles.Storage storage,
            SnapshotInfo snapshot,
            SnapshotManifest manifest,
            NodeId source,
            Consumer<Optional<String>> onDone) {
        this.folders = folders;
        this.storage = storage;
        this.snapshot = snapshot;
        this.manifest = manifest;
        this.source = source;
        this.onDone = onDone;
    }

    /** @param afterReuse runs when the folders of other snapshots are no longer needed */
    void start(Runnable afterReuse) {
        folders.onDownloadStarted(snapshot.position().index());
        folders.verified().keySet().retainAll(Set.copyOf(manifest.files()));
        storage.schedule(TIMER, RETRY_INTERVAL, this::onTick);
        reuse(manifest.locate(snapshot).iterator(), afterReuse);
    }

    private void reuse(Iterator<SnapshotManifest.Located> remaining, Runnable afterReuse) {
        if (!remaining.hasNext()) {
            afterReuse.run();
            await(folders.call(StoreFiles::usableBytes), this::transferIfFits);
            return;
        }
        SnapshotManifest.Located next = remaining.next();
        IncomingFile file = new IncomingFile(folders, manifest.folder(), next.file());
        await(folders.call(file::resume), presentBytes -> {
            if (presentBytes < next.file().sizeBytes()) {
                missing.add(new Missing(file, new ChunkWindow(next.start() + presentBytes, next.end())));
                missingBytes += next.file().sizeBytes() - presentBytes;
            }
            reuse(remaining, afterReuse);
        });
    }

    private void transferIfFits(long usableBytes) {
        long neededBytes = missingBytes + Math.min(missingBytes, RESERVE_BYTES);
        if (neededBytes > usableBytes) {
            failAfterBackoff("it needs " + (neededBytes >> 20) + " MiB, but the disk of " + StoreSettings.DIRECTORY
                    + " has " + (usableBytes >> 20) + " MiB free");
            return;
        }
        storage.log()
                .info(
                        "Fetching {} of the {} files of {} of group {} from node {}: {} of {} bytes",
                        missing.size(),
                        manifest.files().size(),
                        snapshot,
                        folders.group(),
                        source,
                        missingBytes,
                        manifest.sizeBytes());
        proceed();
    }

    void onChunk(long offset, ByteString bytes) {
        if (missing.isEmpty()) {
            return;
        }
        if (bytes.isEmpty()) {
            end(Optional.of("that node no longer has them"));
            return;
        }
        missing.getFirst().chunks().add(offset, bytes);
        if (!isDiskBusy) {
            proceed();
        }
    }

    private void proceed() {
        if (missing.isEmpty()) {
            await(sync(), _ -> end(Optional.empty()));
            return;
        } else if (unsyncedBytes >= SYNC_INTERVAL_BYTES) {
            await(sync(), _ -> proceed());
            return;
        }
        Missing current = missing.getFirst();
        ByteString bytes = current.chunks().take();
        if (current.chunks().isComplete()) {
            missing.removeFirst();
        }
        current.chunks()
                .fill(
                        WINDOW_BYTES / folders.downloadsOfNode(),
                        offset -> storage.requestChunk(source, snapshot, offset));
        if (!bytes.isEmpty()) {
            unsyncedBytes += bytes.length();
            await(folders.run(store -> current.file().append(store, bytes.toArrayUnsafe())), _ -> proceed());
        }
    }

    private CompletionStage<Void> sync() {
        unsyncedBytes = 0;
        return folders.run(store -> store.sync(folders.path(manifest.folder())));
    }

    private void onTick() {
        if (isEnded) {
            return;
        }
        storage.schedule(TIMER, RETRY_INTERVAL, this::onTick);
        long waitedNanos = storage.nanoTime() - progressAtNanos;
        if (isDiskBusy) {
            storage.requestChunk(
                    source, snapshot, snapshot.lengthBytes() + manifest.sizeBytes() - 1); // Renews the lease.
        } else if (waitedNanos > SOURCE_TIMEOUT.toNanos()) {
            end(Optional.of("that node has sent nothing for " + SOURCE_TIMEOUT.toSeconds() + " s"));
        } else if (waitedNanos >= RETRY_INTERVAL.toNanos()) {
            missing.getFirst().chunks().reset();
            proceed();
        }
    }

    private <T> void await(CompletionStage<T> operation, Consumer<T> next) {
        isDiskBusy = true;
        operation.whenCompleteAsync(
                (result, failure) -> {
                    if (isEnded) {
                        return;
                    }
                    if (failure != null) {
                        failAfterBackoff(
                                String.valueOf(StageFailures.causeOf(failure).getMessage()));
                        return;
                    }
                    isDiskBusy = false;
                    progressAtNanos = storage.nanoTime();
                    next.accept(result);
                },
                storage);
    }

    /** Delays the next attempt, which would otherwise start with the next offer. */
    private void failAfterBackoff(String reason) {
        isDiskBusy = true;
        missing.clear();
        folders.distrustLocalFiles();
        storage.schedule(TIMER, DISK_FAILURE_BACKOFF, () -> end(Optional.of(reason)));
    }

    void end(Optional<String> failure) {
        if (!isEnded) {
            stop();
            onDone.accept(failure);
        }
    }

    /** Ends without a result. */
    void stop() {
        isEnded = true;
        folders.onDownloadEnded();
    }
}
