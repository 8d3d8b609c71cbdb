package org.uitto.backup;

import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * The plan of a restore point, which has all groups and one cut.
 *
 * @param before the previous point, which even a full backup names, so that its loss is noticed
 * @param previous its contents, unless it is unreadable
 * @param dueNanos the earliest time of the cut
 * @param isRequested whether a caller waits for a point, so that the cut is made before that time
 * @param busy the groups whose logs are followed until then
 * @param isUploading whether the previous point is still being uploaded, as of the last {@code check}. The cut waits for that
 * @param check throws if the backup must stop
 */
record PointPlan(
        Optional<BackupLabel.Before> before,
        Optional<BackupSummary.Contents> previous,
        Kind kind,
        long dueNanos,
        BooleanSupplier isRequested,
        Set<String> busy,
        BooleanSupplier isUploading,
        BackupWriter.TailSource check) {
    enum Kind {
        /** Starts a chain. */
        FULL,
        /** Adds new entries, and the snapshots that are newer than those in the chain. */
        WITH_SNAPSHOTS,
        /** Adds new entries, and a snapshot only where they are compacted. */
        ENTRIES
    }

    /** Returns the point that this one depends on. */
    Optional<BackupSummary.Contents> base() {
        return previous.filter(_ -> kind != Kind.FULL);
    }
}
