package org.uitto.samples.etcd.database;

import com.google.protobuf.ByteString;

/**
 * The part of an etcd snapshot that a store has imported.
 *
 * @param snapshotId the SHA-256 hash of the snapshot
 * @param batchCount the number of applied batches
 * @param isInProgress whether further batches must follow before the store may be used
 */
public record ImportProgress(ByteString snapshotId, int batchCount, boolean isInProgress) {
    /** The progress of a store that has imported nothing. */
    public static final ImportProgress NONE = new ImportProgress(ByteString.EMPTY, 0, false);

    /** Returns the progress once {@code batch} is applied. */
    public static ImportProgress after(ImportBatch batch) {
        return new ImportProgress(
                batch.snapshotId(), batch.number() + 1, !batch.bucket().equals(ImportBatch.END));
    }
}
