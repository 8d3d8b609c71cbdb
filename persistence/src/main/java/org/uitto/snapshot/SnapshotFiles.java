package org.uitto.snapshot;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.uitto.folder.internal.IdentityFile;
import org.uitto.journal.segment.DataFile;
import org.uitto.journal.segment.Directory;
import org.uitto.journal.segment.FileDirectory;

/**
 * Stores snapshots in the files of one folder. A snapshot counts only after it has been written to a temporary file,
 * synced and renamed, and the folder has been synced. Its checksums and identity are verified on every read. The
 * package documentation has the rules.
 *
 * <p>Thread-safe. All methods block. The caller must order the operations of one persistence id.
 */
final class SnapshotFiles implements Closeable {
    /** Starts the persistence ids of replicas. They check that their log continues a snapshot, which Pekko's persistent actors do not. */
    private static final String REPLICA_PREFIX = "uitto/";

    private static final IdentityFile.Format IDENTITY = new IdentityFile.Format(
            IdentityFile.Store.SNAPSHOTS,
            SnapshotFormat.VERSION,
            SnapshotRefusedException::new,
            file -> new SnapshotDamagedException(
                    file + " is corrupt: it is not a valid identity file. Nothing was changed."
                            + " Restore it from a copy of the whole directory."));

    private final Directory folder;
    private final StoreSettings settings;
    private final SnapshotFormat format;
    private final SnapshotIndex index;
    private final Consumer<String> warnings;

    private SnapshotFiles(
            Directory folder,
            StoreSettings settings,
            SnapshotFormat format,
            SnapshotIndex index,
            Consumer<String> warnings) {
        this.folder = folder;
        this.settings = settings;
        this.format = format;
        this.index = index;
        this.warnings = warnings;
    }

    /** Returns the folder on the local disk that {@code setting} names, creating it if it is missing. */
    static Directory folderAt(Path path, String setting) throws IOException {
        return new FileDirectory(path, setting, "snapshot store", SnapshotRefusedException::new);
    }

    /** Reads the identity of the folder; empty at the first start. */
    static Optional<IdentityFile> readIdentity(Directory folder) throws IOException {
        return folder.readText(FileNames.IDENTITY).map(text -> IDENTITY.parse(folder.path(), text));
    }

    /**
     * Locks the folder, checks its owner, and deletes the temporary files of an earlier process.
     *
     * @param warnings receives messages about corruption that was tolerated
     * @throws SnapshotRefusedException if the folder is in use, belongs to another owner or has a newer format
     * @throws SnapshotDamagedException if the identity file is corrupt or missing
     */
    static SnapshotFiles open(Directory folder, StoreSettings settings, Consumer<String> warnings) throws IOException {
        folder.lock();
        boolean isOpen = false;
        try {
            SnapshotFiles store = openLocked(folder, settings, warnings);
            isOpen = true;
            return store;
        } finally {
            if (!isOpen) {
                folder.close();
            }
        }
    }

    private static SnapshotFiles openLocked(Directory folder, StoreSettings settings, Consumer<String> warnings)
            throws IOException {
        SnapshotIndex index = new SnapshotIndex();
        List<String> leftovers = new ArrayList<>();
        for (String name : folder.list()) {
            if (name.endsWith(FileNames.WRITING)) {
                leftovers.add(name);
            } else if (name.endsWith(FileNames.SNAPSHOT)) {
                FileNames.parse(name)
                        .ifPresentOrElse(
                                named -> index.add(named.stem(), named.key()),
                                () -> warnings.accept(folder.path() + "/" + name
                                        + " is ignored: it does not have a valid snapshot file name. If it was renamed,"
                                        + " restore its name."));
            }
        }
        Optional<IdentityFile> found = readIdentity(folder);
        if (found.isEmpty() && !index.isEmpty()) {
            throw new SnapshotDamagedException(folder.path() + "/" + FileNames.IDENTITY
                    + " is missing, so the owner of the snapshots in the folder is unknown. Nothing was changed."
                    + " Restore it from a copy of the whole directory.");
        }
        for (String name : leftovers) {
            folder.delete(name);
        }
        // What is found now must also be found after a loss of power.
        folder.force();
        IdentityFile identity = found.isPresent()
                ? found.get().claimedBy(folder.path(), settings.owner())
                : new IdentityFile(IDENTITY, settings.newStoreId(), settings.owner());
        if (!found.equals(Optional.of(identity))) {
            folder.writeText(FileNames.IDENTITY, FileNames.WRITING, identity.text());
        }
        return new SnapshotFiles(folder, settings, new SnapshotFormat(identity.id()), index, warnings);
    }

    /**
     * Saves a snapshot durably, and then deletes others with the same sequence number.
     *
     * @throws SnapshotFullException if it would use the reserved disk space
     * @throws SnapshotNotSavedException after an I/O error; the snapshot is then never used, and the others are
     *     unchanged
     */
    void save(String persistenceId, long sequenceNr, long timestampMillis, SnapshotContent content) {
        String stem = FileNames.stem(persistenceId);
        SnapshotKey key = new SnapshotKey(sequenceNr, timestampMillis, index.nextSaveNumber());
        String name = FileNames.snapshot(stem, key);
        String temporary = key.saveNumber() + FileNames.WRITING;
        try {
            requireFreeSpace(persistenceId, key, SnapshotFormat.sizeBytes(persistenceId, content));
            folder.checkHeld();
            try (DataFile file = folder.create(temporary, 0)) {
                format.write(file, persistenceId, key, content);
                file.force();
            }
            folder.rename(temporary, name);
            folder.force();
            folder.checkHeld();
        } catch (IOException e) {
            discard(temporary);
            discard(name);
            throw new SnapshotNotSavedException(
                    describe(persistenceId, key) + " could not be saved in " + folder.path() + " (" + e
                            + "). It is not used; earlier snapshots are unchanged. Check the disk and its free"
                            + " space.",
                    e);
        }
        index.add(stem, key);
        removeReplaced(persistenceId, stem, key);
    }

    private void requireFreeSpace(String persistenceId, SnapshotKey key, long sizeBytes) throws IOException {
        long usableBytes = folder.usableBytes();
        if (usableBytes - sizeBytes < settings.reserveBytes()) {
            throw new SnapshotFullException(describe(persistenceId, key) + " takes " + sizeBytes
                    + " bytes, and the disk" + " of " + folder.path() + " has " + usableBytes
                    + " left, of which `uitto.snapshot-store.reserve`" + " keeps " + settings.reserveBytes()
                    + " free. Nothing was written. Free some disk space, or set"
                    + " `uitto.snapshot-store.directory` to a larger disk.");
        }
    }

    /** Deletes a file of a failed save. */
    private void discard(String name) {
        try {
            folder.delete(name);
        } catch (IOException e) {
            warnings.accept("Could not remove " + folder.path() + "/" + name + " after it could not be saved: " + e);
        }
    }

    /** Deletes the replaced snapshots, best effort: if they reappear, the newer one is still preferred. */
    private void removeReplaced(String persistenceId, String stem, SnapshotKey saved) {
        List<SnapshotKey> replaced = index.select(
                stem, key -> key.sequenceNr() == saved.sequenceNr() && key.saveNumber() < saved.saveNumber());
        for (SnapshotKey key : replaced) {
            try {
                index.remove(stem, key);
                folder.delete(FileNames.snapshot(stem, key));
            } catch (IOException e) {
                index.add(stem, key);
                warnings.accept(describe(persistenceId, key) + " was replaced by a newer one but could not be removed"
                        + " from " + folder.path() + ": " + e);
            }
        }
    }

    /**
     * Loads the newest intact snapshot that matches; empty if none matches at all.
     *
     * @throws SnapshotDamagedException if all matching snapshots are corrupt, or the newest is and skipping is disabled
     * @throws SnapshotRefusedException if the newest intact one has a newer format
     */
    Optional<StoredSnapshot> load(String persistenceId, Predicate<SnapshotKey> wanted) throws IOException {
        String stem = FileNames.stem(persistenceId);
        while (true) {
            Optional<SnapshotSearch> search = search(persistenceId, stem, index.select(stem, wanted));
            if (search.isPresent()) {
                SnapshotSearch done = search.get();
                done.warning(persistenceId).ifPresent(warnings);
                return done.found();
            }
        }
    }

    /** Returns empty if a candidate was deleted concurrently, so that the selection must be repeated. */
    private Optional<SnapshotSearch> search(String persistenceId, String stem, List<SnapshotKey> newestFirst)
            throws IOException {
        SnapshotSearch search = new SnapshotSearch();
        for (SnapshotKey key : newestFirst) {
            String name = FileNames.snapshot(stem, key);
            String path = folder.path() + "/" + name;
            try (DataFile file = folder.openForReading(name)) {
                return Optional.of(
                        search.withFound(path, new StoredSnapshot(key, format.read(file, persistenceId, key))));
            } catch (NoSuchFileException _) {
                if (!index.contains(stem, key)) {
                    return Optional.empty();
                }
                search = search.withSkipped(path, "it is missing, although this store did not delete it");
            } catch (SnapshotFormat.CorruptFileException e) {
                search = search.withSkipped(path, SnapshotSearch.message(e));
            } catch (SnapshotFormat.NewerFormatException e) {
                throw new SnapshotRefusedException(path + " cannot be loaded: " + SnapshotSearch.message(e)
                        + ". A newer version of Uitto wrote it: update this node.");
            }
            if (!settings.isDamageSkipped() && !persistenceId.startsWith(REPLICA_PREFIX)) {
                break;
            }
        }
        return Optional.of(search.orThrowIfDamaged(persistenceId));
    }

    /** Durably deletes the matching snapshots, whether intact or not. */
    void delete(String persistenceId, Predicate<SnapshotKey> unwanted) throws IOException {
        String stem = FileNames.stem(persistenceId);
        List<SnapshotKey> toDelete = new ArrayList<>(index.select(stem, unwanted));
        folder.checkHeld();
        for (int i = toDelete.size() - 1; i >= 0; i--) {
            SnapshotKey key = toDelete.get(i);
            index.remove(stem, key);
            try {
                folder.delete(FileNames.snapshot(stem, key));
            } catch (IOException e) {
                index.add(stem, key);
                throw new IOException(
                        describe(persistenceId, key) + " could not be deleted from " + folder.path() + ": " + e, e);
            }
        }
        if (!toDelete.isEmpty()) {
            folder.force();
        }
    }

    /** Returns the file name prefix of each persistence id that has snapshots, see {@link FileNames}. */
    Set<String> stems() {
        return index.stems();
    }

    private static String describe(String persistenceId, SnapshotKey key) {
        return "The snapshot of persistence id \"" + persistenceId + "\" at sequence number " + key.sequenceNr();
    }

    @Override
    public void close() throws IOException {
        folder.close();
    }
}
