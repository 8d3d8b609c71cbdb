package org.uitto.samples.etcd.database;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * Consecutive entries of one bucket of an etcd snapshot, small enough for one log entry.
 *
 * @param snapshotId the SHA-256 hash of the snapshot
 * @param number the position among the snapshot's batches, from 0; the same on every node that reads the file
 * @param bucket the name of the bucket; {@link #END} for the batch that completes the import
 * @param tokenKey the key for tokens, in case the entries enable authentication
 */
public record ImportBatch(
        ByteString snapshotId, int number, String bucket, List<DatabaseFile.Entry> entries, ByteString tokenKey) {
    /** The bucket name of the last batch, which has no entries. */
    public static final String END = "";

    /** Omits the entries and the key. */
    @Override
    public String toString() {
        return "ImportBatch[" + number + ", " + entries.size() + " entries of " + bucket + "]";
    }
}
