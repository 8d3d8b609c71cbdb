package org.uitto.snapshot;

import java.util.Comparator;

/**
 * Identifies one snapshot of a persistence id.
 *
 * @param sequenceNr the sequence number of the last event that it includes; not negative
 * @param timestampMillis when it was saved, since the epoch; not negative
 * @param saveNumber counts the saves of a store, from 1. Among snapshots with the same sequence number, the highest is
 *     the newest, regardless of the clock
 */
record SnapshotKey(long sequenceNr, long timestampMillis, long saveNumber) {

    static final Comparator<SnapshotKey> OLDEST_FIRST =
            Comparator.comparingLong(SnapshotKey::sequenceNr).thenComparingLong(SnapshotKey::saveNumber);

    SnapshotKey {
        if (sequenceNr < 0 || timestampMillis < 0 || saveNumber < 1) {
            throw new IllegalArgumentException("Invalid snapshot key: sequence number " + sequenceNr + ", timestamp "
                    + timestampMillis + ", save " + saveNumber);
        }
    }
}
