package org.uitto.journal.segment;

import java.util.UUID;
import org.apache.pekko.annotation.InternalApi;

/**
 * The settings of a {@link SegmentStore}.
 *
 * @param owner the required owner of the journal, without line breaks; empty to accept any
 * @param newJournalId the id of the journal if it has to be created
 * @param segmentSizeBytes the full size of a segment, from {@link #LEAST_SEGMENT_BYTES} to {@link #MOST_SEGMENT_BYTES}
 * @param reserveBytes the disk space to keep free: a segment is created only if at least this much remains
 */
@InternalApi
public record StoreSettings(String owner, UUID newJournalId, int segmentSizeBytes, long reserveBytes) {
    /** The minimum segment size in bytes. */
    public static final int LEAST_SEGMENT_BYTES = 1 << 10;
    /** The maximum segment size in bytes. */
    public static final int MOST_SEGMENT_BYTES = 1 << 30;

    private static final long FIRST_SEGMENT_BYTES = 1 << 20;

    public StoreSettings {
        if (owner.indexOf('\n') >= 0 || owner.indexOf('\r') >= 0) {
            throw new IllegalArgumentException("`uitto.journal.owner` must be a single line, not \"" + owner + "\"");
        }
        if (segmentSizeBytes < LEAST_SEGMENT_BYTES || segmentSizeBytes > MOST_SEGMENT_BYTES) {
            throw new IllegalArgumentException("`uitto.journal.segment-size` must be " + LEAST_SEGMENT_BYTES + " to "
                    + MOST_SEGMENT_BYTES + " bytes, not " + segmentSizeBytes);
        }
        if (reserveBytes < 0) {
            throw new IllegalArgumentException("`uitto.journal.reserve` must not be negative: " + reserveBytes);
        }
    }

    /**
     * Returns the size with which segment {@code number} is created. So that a new journal is small and opens quickly, the first
     * segment has 1 MiB, and each further one twice the size of the one before, up to the full size.
     */
    public int sizeBytesOf(long number) {
        return (int) Math.min(segmentSizeBytes, FIRST_SEGMENT_BYTES << Math.min(number - 1, Integer.SIZE));
    }

    /** Returns a copy with the owner {@code other}. */
    public StoreSettings ownedBy(String other) {
        return new StoreSettings(other, newJournalId, segmentSizeBytes, reserveBytes);
    }
}
