package org.uitto.samples.etcd.database;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.uitto.samples.etcd.auth.Tokens;

/** A file from {@code etcdctl snapshot save}: a database followed by its SHA-256 hash. */
public final class SnapshotFile {
    private static final int HASH_BYTES = 32;
    private static final int BATCH_BYTES = 256 * 1024;

    /** Users come before keys, so that no key is ever unprotected, and the compaction revision before the keys that it applies to. */
    private static final List<String> BUCKETS = List.of("authRoles", "authUsers", "auth", "meta", "key", "lease");

    private final DatabaseReader database;
    private final ByteString id;

    /**
     * Verifies the hash of a file.
     *
     * @param maxEntryBytes the largest key with its value that the caller accepts
     * @throws InvalidSnapshotException if the file is no intact snapshot
     */
    public SnapshotFile(DatabaseReader.Source source, long fileBytes, int maxEntryBytes) throws IOException {
        this.database = new DatabaseReader(source, Math.max(0, fileBytes - HASH_BYTES), maxEntryBytes);
        if (fileBytes % 512 != HASH_BYTES) {
            throw new InvalidSnapshotException(
                    "it does not end with a hash. It is truncated, or it is the file member/snap/db of a data"
                            + " folder, which can lack the latest writes. Create a snapshot with \"etcdctl snapshot save\"");
        }
        Hasher hasher = Hashing.sha256().newHasher();
        long end = fileBytes - HASH_BYTES;
        for (long at = 0; at < end; at += BATCH_BYTES) {
            byte[] chunk = new byte[(int) Math.min(BATCH_BYTES, end - at)];
            source.read(at, chunk);
            hasher.putBytes(chunk);
        }
        byte[] hash = new byte[HASH_BYTES];
        source.read(end, hash);
        if (!Arrays.equals(hash, hasher.hash().asBytes())) {
            throw new InvalidSnapshotException("it is corrupt: its SHA-256 hash does not match. Copy or save it again");
        }
        this.id = ByteString.copyFrom(hash);
    }

    /** Returns the hash. */
    public ByteString id() {
        return id;
    }

    /**
     * Passes everything that a store needs to {@code target}, in order.
     *
     * @throws InvalidSnapshotException if the database is corrupt
     */
    public void forEachBatch(Consumer<ImportBatch> target) throws IOException {
        Batcher batcher = new Batcher(target);
        for (String bucket : BUCKETS) {
            if (!database.forEach(bucket, entry -> batcher.add(bucket, entry)) && bucket.equals("key")) {
                throw new InvalidSnapshotException("it is not an etcd database: it has no bucket named key");
            }
            batcher.flush(bucket);
        }
        batcher.flush(ImportBatch.END);
    }

    private final class Batcher {
        private final Consumer<ImportBatch> target;
        private final ByteString tokenKey = Tokens.newKey();
        private final List<DatabaseFile.Entry> entries = new ArrayList<>();
        private long bytes;
        private int number;

        Batcher(Consumer<ImportBatch> target) {
            this.target = target;
        }

        void add(String bucket, DatabaseFile.Entry entry) {
            long size = (long) DatabaseFile.ELEMENT_BYTES
                    + entry.key().size()
                    + entry.value().size();
            if (!entries.isEmpty() && bytes + size > BATCH_BYTES) {
                flush(bucket);
            }
            entries.add(entry);
            bytes += size;
        }

        void flush(String bucket) {
            target.accept(new ImportBatch(id, number++, bucket, List.copyOf(entries), tokenKey));
            entries.clear();
            bytes = 0;
        }
    }
}
