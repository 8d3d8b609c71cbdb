package org.uitto.journal.segment;

import java.util.ArrayList;
import java.util.List;

/** The in-memory state of a segment that is in use. Modified only by the writer thread. */
final class Segment {
    final long number;
    final int sizeBytes;
    final List<SegmentSlice> slices = new ArrayList<>();

    /** The offset after the last synced record. */
    int end;
    /** The checksum of the last synced record, which the next record continues. */
    int chain;
    /** The approximate number of bytes that are still needed. */
    long liveBytes;
    /** The size of the header, the roster and the definitions, which compaction would not reclaim. */
    int overheadBytes;
    /** Whether its REMOVED record is staged. */
    boolean isRemoved;
    /** Whether a corrupt record prevents its compaction. */
    boolean isCorrupt;
    /**
     * The number of the segment that was active when this one's compaction failed for another reason; 0 if it never
     * has.
     */
    long compactionFailedAt;
    /** The number of readers that have the file open. */
    private int readers;
    /** Whether the file may have been reused for another segment. */
    private boolean isRecycled;

    Segment(long number, int sizeBytes) {
        this.number = number;
        this.sizeBytes = sizeBytes;
    }

    /** Returns the approximate size of the deleted records. */
    long deadBytes() {
        return Math.max(0, end - liveBytes - overheadBytes);
    }

    /** Prevents reuse of the file until {@link #endReading}. Returns false if it has already been released. */
    synchronized boolean beginReading() {
        if (!isRecycled) {
            readers++;
        }
        return !isRecycled;
    }

    synchronized void endReading() {
        readers--;
    }

    /** Releases the file for reuse, after which readers treat it as missing. Returns false if it is being read. */
    synchronized boolean releaseFile() {
        isRecycled = readers == 0;
        return isRecycled;
    }

    SegmentSlice newSlice(EventStream stream) {
        SegmentSlice slice = new SegmentSlice(stream, this, slices.size());
        slices.add(slice);
        return slice;
    }
}
