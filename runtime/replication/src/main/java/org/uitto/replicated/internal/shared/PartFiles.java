package org.uitto.replicated.internal.shared;

import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.uitto.replicated.internal.machine.StateStore.Saved;
import org.uitto.replicated.internal.shared.Catalog.Row;
import org.uitto.store.internal.StoreException;
import org.uitto.store.internal.StoreFile;
import org.uitto.store.internal.StoreFiles;
import org.uitto.store.internal.snapshot.SnapshotFolders;

/**
 * The files of the parts' disk stores in the snapshots of a shared log. All are in the snapshot's folder, with the
 * part's number before their names. Each store reads and writes a temporary folder of its own, with hard links to them.
 * Used on the replica's thread.
 */
final class PartFiles {
    /**
     * The parent of the folders from which stores are opened. It is outside the snapshot folders, which may be deleted
     * at any time.
     */
    private static final String OPENING = "opening/";

    private final SnapshotFolders disk;
    private final String root;

    /**
     * The folder of the latest known snapshot, and then those that were filled since. One of them is that of the
     * current snapshot. Operations on the disk remove those that are gone.
     */
    private Deque<String> folders = new ConcurrentLinkedDeque<>();

    private List<StoreFile> latest = List.of();
    private int openingCount;
    private boolean isRootDeleted;

    PartFiles(SnapshotFolders disk, String log) {
        this.disk = disk;
        this.root = OPENING + log;
    }

    /** Replaces the files by those of a snapshot that was restored or stored. */
    void use(Saved snapshot) {
        if (!isRootDeleted) {
            isRootDeleted = true;
            delete(root); // A crash may have left links to files with erased data, even of a part that never starts
            // again.
        }
        latest = snapshot.files();
        folders = new ConcurrentLinkedDeque<>(List.of(snapshot.folder()));
    }

    /** Returns the files that the latest snapshot has for a part, by their names in the snapshot. */
    List<StoreFile> of(Row row) {
        return latest.stream()
                .filter(file -> file.name().startsWith(prefixOf(row)))
                .toList();
    }

    private static String prefixOf(Row row) {
        return row.number() + "_";
    }

    private static StoreFile named(StoreFile file, String name) {
        return new StoreFile(name, file.sizeBytes(), file.crc32c());
    }

    /** Returns the snapshot of one part, in a folder that the caller must {@link #delete}. */
    CompletionStage<Saved> open(Row row, Object value, byte[] rewriteProgress, boolean hasErasedData) {
        List<StoreFile> files = of(row);
        Deque<String> sources = folders;

        String folder = root + "/" + openingCount++;
        return disk.call(store -> {
                    List<StoreFile> own = new ArrayList<>();
                    for (StoreFile file : files) {
                        StoreFile plain =
                                named(file, file.name().substring(prefixOf(row).length()));
                        store.link(sourceOf(store, sources, file), file.name(), folder, plain.name());
                        own.add(plain);
                    }
                    return new Saved(value, folder, own, rewriteProgress, hasErasedData);
                })
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        delete(folder);
                    }
                });
    }

    private static String sourceOf(StoreFiles store, Deque<String> sources, StoreFile file) {
        return sources.stream()
                .filter(source -> store.size(source, file.name()) >= 0)
                .findFirst()
                .orElseThrow(() -> new StoreException(
                        StoreException.Kind.CORRUPT, "The file " + file.name() + " is missing from " + sources, null));
    }

    void delete(String folder) {
        var _ = disk.call(store -> {
            store.delete(folder);
            return folder;
        });
    }

    /**
     * Returns the folder in which a part's store writes its files for the snapshot in {@code folder}. It is reserved
     * together with that.
     */
    static String savingFolderOf(Row row, String folder) {
        return folder + "-" + row.number();
    }

    /**
     * Fills the folder of a new snapshot durably, and returns its files.
     *
     * @param carried the files of the parts that are carried
     * @param saved completes with the snapshots of the others
     */
    CompletionStage<List<StoreFile>> save(
            String folder, List<StoreFile> carried, CompletionStage<Map<Row, Saved>> saved) {
        Deque<String> sources = folders;
        return saved.thenCompose(parts -> parts.isEmpty() && carried.isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : disk.call(store -> {
                    List<StoreFile> all = new ArrayList<>(carried);
                    carried.forEach(
                            file -> store.link(sourceOf(store, sources, file), file.name(), folder, file.name()));
                    if (!carried.isEmpty()) {
                        sources.removeIf(source -> store.list(source).isEmpty());
                        sources.addLast(folder);
                    }
                    parts.forEach((row, own) -> {
                        for (StoreFile file : own.files()) {
                            all.add(named(file, prefixOf(row) + file.name()));
                            store.link(own.folder(), file.name(), folder, prefixOf(row) + file.name());
                        }
                        store.delete(savingFolderOf(row, folder));
                    });
                    if (!all.isEmpty()) {
                        // The contents are durable, and an fsync of each file would delay those of the log.
                        store.syncEntries(folder);
                    }
                    return all;
                }));
    }
}
