package org.uitto.store.internal.snapshot;

import java.util.List;
import java.util.Optional;
import org.uitto.store.internal.StoreException;
import org.uitto.store.internal.StoreFile;
import org.uitto.store.internal.StoreFiles;

/** Writes one file of a fetched snapshot. All methods block, and run as operations of {@link SnapshotFolders}. */
final class IncomingFile {
    private final SnapshotFolders folders;
    private final String folder;
    private final StoreFile file;
    private FileChecksum written;

    IncomingFile(SnapshotFolders folders, String folder, StoreFile file) {
        this.folders = folders;
        this.folder = folder;
        this.file = file;
        this.written = new FileChecksum(file);
    }

    /** Reuses the result of an interrupted transfer, or an equal file of another snapshot. Returns the number of bytes that need no transfer. */
    long resume(StoreFiles store) {
        FileChecksum found = readIfPossible(store, folder);
        if (found.lengthBytes() > 0 && (found.isPartial() || found.matches())) {
            written = found;
            checkIfComplete(store);
            return found.lengthBytes();
        }
        store.delete(path() + "/" + file.name());
        Optional<String> equal = findEqual(store);
        if (equal.isEmpty()) {
            append(store, new byte[0]);
            return 0;
        }
        store.link(folders.path(equal.get()), file.name(), path());
        folders.verified().put(file, folder);
        return file.sizeBytes();
    }

    /** Names collide between replicas, and a local file may be corrupt, so the checksum decides. */
    private Optional<String> findEqual(StoreFiles store) {
        List<String> candidates = folders.list(store).stream()
                .filter(other -> store.size(folders.path(other), file.name()) == file.sizeBytes())
                .toList();
        return Optional.ofNullable(folders.verified().get(file))
                .filter(candidates::contains)
                .or(() -> candidates.stream()
                        .filter(other -> readIfPossible(store, other).matches())
                        .findFirst());
    }

    private FileChecksum readIfPossible(StoreFiles store, String in) {
        try {
            return FileChecksum.read(store, folders.path(in), file);
        } catch (StoreException _) {
            return new FileChecksum(file); // An unreadable file is fetched like a missing one.
        }
    }

    /** Appends the next bytes. After the last ones, a file with a wrong checksum is deleted, and this method throws. */
    void append(StoreFiles store, byte[] bytes) {
        store.append(path(), file.name(), bytes);
        written.add(bytes);
        checkIfComplete(store);
    }

    private void checkIfComplete(StoreFiles store) {
        if (written.matches()) {
            folders.verified().put(file, folder);
        } else if (!written.isPartial()) {
            store.delete(path() + "/" + file.name());
            throw new StoreException(
                    StoreException.Kind.CORRUPT, "file " + file.name() + " does not match its checksum", null);
        }
    }

    private String path() {
        return folders.path(folder);
    }
}
