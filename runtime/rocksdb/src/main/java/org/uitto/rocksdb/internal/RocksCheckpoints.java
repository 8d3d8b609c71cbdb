package org.uitto.rocksdb.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.rocksdb.Checkpoint;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.uitto.store.internal.LocalStoreFiles;
import org.uitto.store.internal.StoreException;
import org.uitto.store.internal.StoreFile;

/** Turns working copies into checkpoints and back. Tables are shared by hard links, and the two small files that list them are copied. */
final class RocksCheckpoints {
    private static final String TABLE_SUFFIX = ".sst";
    private static final String CURRENT = "CURRENT";
    private static final int READ_BYTES = 256 << 10;

    private final LocalStoreFiles files;

    RocksCheckpoints(LocalStoreFiles files) {
        this.files = files;
    }

    List<StoreFile> save(RocksDB db, String folder) throws RocksDBException, IOException {
        Path target = files.resolve(folder);
        files.delete(folder);
        Files.createDirectories(target.getParent());
        // A compaction may replace tables at any time. Nearly all of them are live either before or after.
        Map<String, Integer> checksums = tableChecksums(db);
        try (Checkpoint checkpoint = Checkpoint.create(db)) {
            checkpoint.createCheckpoint(target.toString());
        }
        checksums.putAll(tableChecksums(db));
        List<StoreFile> saved = new ArrayList<>();
        for (String name : files.list(folder)) {
            if (name.endsWith(".log") || name.startsWith("OPTIONS")) {
                files.delete(folder + "/" + name); // The write-ahead log is empty, and the options are not read.
            } else {
                saved.add(new StoreFile(
                        name, files.size(folder, name), checksums.computeIfAbsent(name, _ -> checksum(folder, name))));
            }
        }
        files.syncEntries(folder);
        return List.copyOf(saved);
    }

    /** Returns the checksums that RocksDB computed while it wrote the tables. */
    private static Map<String, Integer> tableChecksums(RocksDB db) {
        Map<String, Integer> checksums = new HashMap<>();
        for (LiveFileMetaData table : db.getLiveFilesMetaData()) {
            checksums.put(
                    Path.of(table.fileName()).getFileName().toString(),
                    ByteBuffer.wrap(table.fileChecksum()).getInt());
        }
        return checksums;
    }

    /**
     * Fills the folder of a working copy. RocksDB itself would accept a truncated MANIFEST as an earlier state, and a missing CURRENT as an empty one.
     *
     * @param verifyTables whether to read all tables too
     */
    void restore(String folder, List<StoreFile> expected, Path workingCopy, boolean verifyTables) throws IOException {
        if (expected.stream().noneMatch(file -> file.name().equals(CURRENT))) {
            throw corrupt(files.resolve(folder + "/" + CURRENT), "is not part of the checkpoint");
        }
        for (StoreFile file : expected) {
            Path source = files.resolve(folder + "/" + file.name());
            boolean isTable = file.name().endsWith(TABLE_SUFFIX);
            long size = files.size(folder, file.name());
            if (size != file.sizeBytes()) {
                throw corrupt(
                        source, size < 0 ? "is missing" : "has " + size + " bytes instead of " + file.sizeBytes());
            }
            if ((verifyTables || !isTable) && checksum(folder, file.name()) != file.crc32c()) {
                throw corrupt(source, "does not match its checksum");
            }
            if (isTable) {
                Files.createLink(workingCopy.resolve(source.getFileName()), source);
            } else {
                Files.copy(source, workingCopy.resolve(source.getFileName()));
            }
        }
    }

    private int checksum(String folder, String name) {
        CRC32C checksum = new CRC32C();
        long size = files.size(folder, name);
        for (long offset = 0; offset < size; offset += READ_BYTES) {
            checksum.update(files.read(folder, name, offset, (int) Math.min(READ_BYTES, size - offset)));
        }
        return (int) checksum.getValue();
    }

    private static StoreException corrupt(Path file, String problem) {
        return new StoreException(
                StoreException.Kind.CORRUPT, "The disk store is corrupt: " + file + " " + problem, null);
    }
}
