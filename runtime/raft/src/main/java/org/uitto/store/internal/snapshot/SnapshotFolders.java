package org.uitto.store.internal.snapshot;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.ConfigurationException;
import org.jspecify.annotations.Nullable;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.store.internal.OwnedFiles;
import org.uitto.store.internal.StoreException;
import org.uitto.store.internal.StoreFile;
import org.uitto.store.internal.StoreFiles;

/**
 * The snapshot folders of one group on one node, shared by the replica, its Raft actor and its snapshot storage. It outlives their restarts
 * and runs disk operations in order, so that a late deletion cannot hit the files of the next start. Thread-safe.
 */
public final class SnapshotFolders {
    private final SnapshotDisk disk;
    private final GroupId group;
    private final String root;
    private final LongSupplier random;

    private CompletableFuture<?> lastOperation = CompletableFuture.completedFuture(null);

    /** Used only by operations. */
    private @Nullable StoreFiles files;

    private volatile Optional<String> reserved = Optional.empty();
    private volatile List<Long> servedIndexes = List.of();
    private volatile long fetchedIndex = Long.MAX_VALUE;
    private volatile Runnable releaseListener = () -> {};
    private volatile Consumer<StoreException> corruptionListener = _ -> {};

    /** The folder of each file that the latest transfer has verified, so that the next one need not read it again. */
    private final Map<StoreFile, String> verified = new ConcurrentHashMap<>();

    public SnapshotFolders(SnapshotDisk disk, NodeId node, GroupId group, LongSupplier random) {
        this.disk = disk;
        this.group = group;
        this.root = rootOf(node, group);
        this.random = random;
    }

    /** Returns the parent of a replica's folders. The hash keeps names apart on a file system that ignores case. */
    public static String rootOf(NodeId node, GroupId group) {
        return node + "/" + group + "-" + Integer.toHexString(group.value().hashCode());
    }

    /** Returns the path that {@link StoreFiles} takes for the folder of a manifest. */
    public String path(String folder) {
        return root + "/" + folder;
    }

    /** Returns a new folder name for the replica's next snapshot. The folder is not deleted before {@link #release}. */
    public String reserve(long index) {
        String folder = index + "-" + HexFormat.of().toHexDigits(random.getAsLong());
        reserved = Optional.of(folder);
        return folder;
    }

    /** Ends the reservation, after the snapshot was stored or has failed. */
    public void release() {
        if (reserved.isPresent()) {
            reserved = Optional.empty();
            releaseListener.run();
        }
    }

    /** Deletes all folders durably. The replica must not be running. */
    public CompletionStage<Void> deleteAll() {
        release();
        return deleteExcept(Set.of(), true);
    }

    /** Deletes the parent of the folders. The replica must not be running. */
    public CompletionStage<Void> deleteRoot() {
        return runIfConfigured(store -> store.delete(root));
    }

    /** Makes the next transfer check every local file that it reuses. */
    public void distrustLocalFiles() {
        verified.clear();
    }

    /** Returns the indexes of the snapshots whose files a peer has fetched lately, in ascending order. */
    public List<Long> servedIndexes() {
        return servedIndexes;
    }

    /** Returns the index of the snapshot whose files this node is fetching, or {@link Long#MAX_VALUE}. */
    public long fetchedIndex() {
        return fetchedIndex;
    }

    /** Sets the listener that any thread calls when a file of the current snapshot is corrupt, and so cannot be sent. */
    public void onCorruption(Consumer<StoreException> listener) {
        corruptionListener = listener;
    }

    /** Returns the part of a snapshot storage that handles these folders. */
    public OwnedFiles ownedFiles(OwnedFiles.Storage storage) {
        return new SnapshotFileRetention(this, storage);
    }

    void setServedIndexes(List<Long> indexes) {
        servedIndexes = indexes;
    }

    void onRelease(Runnable listener) {
        releaseListener = listener;
    }

    void reportCorruption(StoreException failure) {
        corruptionListener.accept(failure);
    }

    GroupId group() {
        return group;
    }

    void onDownloadStarted(long index) {
        fetchedIndex = index;
        disk.downloads().incrementAndGet();
    }

    void onDownloadEnded() {
        fetchedIndex = Long.MAX_VALUE;
        disk.downloads().decrementAndGet();
    }

    int downloadsOfNode() {
        return disk.downloads().get();
    }

    Map<StoreFile, String> verified() {
        return verified;
    }

    /** Runs a blocking operation after all earlier ones. */
    public synchronized <T> CompletionStage<T> call(Function<StoreFiles, T> operation) {
        CompletableFuture<T> result = lastOperation.handleAsync(
                (_, _) -> {
                    if (files == null) {
                        files = disk.files().get();
                    }
                    return operation.apply(files);
                },
                disk.executor());
        lastOperation = result;
        return result;
    }

    CompletionStage<Void> run(Consumer<StoreFiles> operation) {
        return call(store -> {
                    operation.accept(store);
                    return true;
                })
                .thenRun(() -> {});
    }

    /** Returns the names of the folders, without those that are being written for the reservation. Blocks. */
    List<String> list(StoreFiles store) {
        List<String> folders = store.list(root);
        Optional<String> inProgress = reserved; // After the listing, because a folder is reserved before it exists.
        return folders.stream()
                .filter(folder -> inProgress.filter(folder::startsWith).isEmpty())
                .toList();
    }

    CompletionStage<Void> deleteExcept(Set<String> kept, boolean isDurable) {
        return runIfConfigured(store -> {
            list(store).stream().filter(folder -> !kept.contains(folder)).forEach(folder -> store.delete(path(folder)));
            if (isDurable) {
                store.sync(root);
            }
        });
    }

    private CompletionStage<Void> runIfConfigured(Consumer<StoreFiles> operation) {
        return run(operation)
                .exceptionallyCompose(failure -> failure.getCause() instanceof ConfigurationException
                        ? CompletableFuture.completedFuture(null) // Without a directory, there are no files.
                        : CompletableFuture.failedFuture(failure));
    }
}
