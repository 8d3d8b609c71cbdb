package org.uitto.store.internal.snapshot;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.log.NodeId;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.store.internal.OwnedFiles;
import org.uitto.store.internal.StoreException;
import org.uitto.store.internal.StoreFile;
import org.uitto.store.internal.StoreFiles;

/**
 * Keeps the folders of the current snapshot, the one being stored and those being read, and deletes all others. It stores nothing itself: the
 * log names the current snapshot, which names its folder. Runs in the storage actor.
 */
final class SnapshotFileRetention implements OwnedFiles {
    /** The time that files are kept after the last request for them. */
    static final Duration LEASE = Duration.ofSeconds(30);

    /** The time that the files of an interrupted transfer are kept for the next one, unless another snapshot comes into use. */
    static final Duration RESUME_TIME = Duration.ofMinutes(10);

    private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(1);
    private static final int MAX_QUEUED_READS = 256;

    private record Owner(SnapshotInfo snapshot, SnapshotManifest manifest, List<SnapshotManifest.Located> files) {
        static Owner of(SnapshotInfo snapshot, ByteString bytes) {
            SnapshotManifest manifest = SnapshotManifest.ofBytes(bytes);
            return new Owner(snapshot, manifest, manifest.locate(snapshot));
        }

        long index() {
            return snapshot.position().index();
        }
    }

    private record Lease(Owner owner, long renewedAtNanos, boolean isForPeer) {}

    private record Read(SnapshotInfo snapshot, long offset, int maxBytes) {}

    private final SnapshotFolders folders;
    private final Storage storage;
    private final Map<SnapshotInfo, Lease> leases = new HashMap<>();
    private final Map<Read, CompletionStage<byte[]>> queuedReads = new HashMap<>();

    private @Nullable Owner current;
    private @Nullable Owner pending;

    /** The download of {@link #pending}. */
    private @Nullable FileDownload download;

    /** Whether the other folders may hold files for a transfer. */
    private boolean mayResume;

    /** False while the log may still be recovering. */
    private boolean isCurrentKnown;

    SnapshotFileRetention(SnapshotFolders folders, Storage storage) {
        this.folders = folders;
        this.storage = storage;
        // Failed snapshots would otherwise pin ever more files, on a disk that may be full.
        folders.onRelease(() -> storage.execute(this::onReleased));
    }

    @Override
    public void onLoaded(SnapshotInfo snapshot, Optional<ByteString> manifest) {
        isCurrentKnown = true;
        current = manifest.map(bytes -> Owner.of(snapshot, bytes)).orElse(null);
        keepForResumption();
    }

    @Override
    public void store(
            SnapshotInfo snapshot, ByteString manifest, Optional<NodeId> source, Consumer<Optional<String>> onDone) {
        Owner owner;
        try {
            owner = Owner.of(snapshot, manifest);
        } catch (IllegalArgumentException e) {
            onDone.accept(Optional.of(String.valueOf(e.getMessage())));
            return;
        }
        if (needed().map(Owner::manifest)
                .anyMatch(
                        other -> other.folder().equals(owner.manifest().folder()) && !other.equals(owner.manifest()))) {
            onDone.accept(Optional.of("its manifest names the folder of another snapshot"));
            return;
        }
        isCurrentKnown = true;
        pending = owner;
        Consumer<Optional<String>> onStored = failure -> {
            download = null;
            failure.ifPresent(_ -> discard(snapshot));
            onDone.accept(failure);
        };
        if (source.isPresent()) {
            keepForResumption();
            download = new FileDownload(folders, storage, snapshot, owner.manifest(), source.get(), onStored);
            download.start(this::deleteUnused);
        } else {
            // This also waits for the deletions that were queued before the folder was known to be needed.
            folders.run(store -> owner.manifest().files().forEach(file -> check(store, owner, file, false)))
                    .whenCompleteAsync(
                            (_, failure) -> onStored.accept(Optional.ofNullable(failure)
                                    .map(cause -> StageFailures.causeOf(cause).toString())),
                            storage);
        }
    }

    private void check(StoreFiles store, Owner owner, StoreFile file, boolean withChecksum) {
        String path = folders.path(owner.manifest().folder());
        if (store.size(path, file.name()) != file.sizeBytes()
                || (withChecksum && !FileChecksum.read(store, path, file).matches())) {
            throw new StoreException(
                    StoreException.Kind.CORRUPT,
                    "The snapshot file " + path + "/" + file.name() + " is corrupt or missing",
                    null);
        }
    }

    @Override
    public void onChunk(SnapshotInfo snapshot, long offset, ByteString bytes) {
        if (download != null && isPending(snapshot)) {
            download.onChunk(offset, bytes);
        }
    }

    @Override
    public void cancelFetchUpTo(long index) {
        if (download != null && pending != null && pending.index() <= index) {
            download.end(Optional.of("this node has caught up without them"));
        }
    }

    private boolean isPending(SnapshotInfo snapshot) {
        return pending != null && pending.snapshot().equals(snapshot);
    }

    @Override
    public void use(SnapshotInfo snapshot) {
        isCurrentKnown = true;
        current = needed().filter(owner -> owner.snapshot().equals(snapshot))
                .findFirst()
                .orElse(null);
        pending = null;
        deleteUnused();
    }

    @Override
    public void discard(SnapshotInfo snapshot) {
        if (isPending(snapshot)) {
            pending = null;
            keepForResumption();
        }
    }

    @Override
    public void renewLease(SnapshotInfo snapshot, boolean isForPeer) {
        if (leases.isEmpty() && current != null) {
            storage.schedule("leases", EXPIRY_INTERVAL, this::expireLeases);
        }
        Lease earlier = leases.get(snapshot);
        Owner owner = earlier != null ? earlier.owner() : current;
        if (owner != null && owner.snapshot().equals(snapshot)) {
            leases.put(
                    snapshot,
                    new Lease(owner, storage.nanoTime(), isForPeer || (earlier != null && earlier.isForPeer())));
            publishServedIndexes();
        }
    }

    private void expireLeases() {
        boolean hasExpired =
                leases.values().removeIf(lease -> storage.nanoTime() - lease.renewedAtNanos() > LEASE.toNanos());
        publishServedIndexes();
        if (hasExpired && !mayResume) {
            deleteUnused();
        }
        if (!leases.isEmpty()) {
            storage.schedule("leases", EXPIRY_INTERVAL, this::expireLeases);
        }
    }

    private void publishServedIndexes() {
        folders.setServedIndexes(leases.values().stream()
                .filter(Lease::isForPeer)
                .map(lease -> lease.owner().index())
                .sorted()
                .toList());
    }

    @Override
    public void read(SnapshotInfo snapshot, long offset, int maxBytes, Consumer<ByteString> reader) {
        Lease lease = leases.get(snapshot);
        if (lease == null) {
            reader.accept(ByteString.emptyByteString());
            return;
        }
        Read read = new Read(snapshot, offset, maxBytes);
        if (!queuedReads.containsKey(read) && queuedReads.size() >= MAX_QUEUED_READS) {
            return;
        }
        // A retry shares the result of the read that it repeats.
        queuedReads
                .computeIfAbsent(read, _ -> folders.call(store -> readChunk(store, lease.owner(), read)))
                .whenCompleteAsync(
                        (bytes, failure) -> {
                            if (queuedReads.remove(read) != null && failure != null) {
                                onReadFailed(lease.owner(), StageFailures.causeOf(failure));
                            }
                            reader.accept(
                                    failure == null ? ByteString.fromArrayUnsafe(bytes) : ByteString.emptyByteString());
                        },
                        storage);
    }

    private byte[] readChunk(StoreFiles store, Owner owner, Read read) {
        for (SnapshotManifest.Located located : owner.files()) {
            if (read.offset() < located.end()) {
                long offset = read.offset() - located.start();
                if (offset == 0) {
                    check(
                            store,
                            owner,
                            located.file(),
                            true); // Otherwise only the reader would notice corruption, again and again.
                }
                return store.read(
                        folders.path(owner.manifest().folder()), located.file().name(), offset, (int)
                                Math.min(read.maxBytes(), located.end() - read.offset()));
            }
        }
        return new byte[0];
    }

    private void onReadFailed(Owner owner, Throwable cause) {
        storage.log()
                .warn(
                        "Cannot send the files of {} of group {}: {}",
                        owner.snapshot(),
                        folders.group(),
                        cause.getMessage());
        if (owner.equals(current)
                && cause instanceof StoreException failure
                && failure.kind() == StoreException.Kind.CORRUPT) {
            folders.reportCorruption(failure);
        }
    }

    @Override
    public void purge(long minIndex, CompletableFuture<Void> done) {
        if (needed().anyMatch(owner -> owner.index() < minIndex)) {
            done.completeExceptionally(
                    new IllegalStateException("another node or a backup is reading the files of an earlier snapshot"));
            return;
        }
        folders.deleteExcept(neededFolders(), true).whenComplete((_, failure) -> {
            if (failure == null) {
                done.complete(null);
            } else {
                done.completeExceptionally(failure);
            }
        });
    }

    private void onReleased() {
        if (isCurrentKnown && download == null) {
            deleteUnused();
        }
    }

    private void keepForResumption() {
        mayResume = true;
        storage.schedule("resume", RESUME_TIME, this::deleteUnused);
    }

    private void deleteUnused() {
        mayResume = false;
        Logger log = storage.log();
        folders.deleteExcept(neededFolders(), false).whenComplete((_, failure) -> {
            if (failure != null) {
                log.warn(
                        "Cannot delete the unused snapshot files of group {}; the next snapshot retries: {}",
                        folders.group(),
                        StageFailures.causeOf(failure).getMessage());
            }
        });
    }

    private Stream<Owner> needed() {
        return Stream.concat(
                Stream.of(pending, current).filter(Objects::nonNull),
                leases.values().stream().map(Lease::owner));
    }

    private Set<String> neededFolders() {
        return needed().map(owner -> owner.manifest().folder()).collect(Collectors.toSet());
    }

    @Override
    public void stop() {
        folders.setServedIndexes(List.of());
        if (download != null) {
            download.stop();
        }
    }
}
