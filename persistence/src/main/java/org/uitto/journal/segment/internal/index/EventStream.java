package org.uitto.journal.segment.internal.index;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory state of one persistence id. Written by the writer thread and read by replays; the shared fields are
 * synchronized on this object.
 */
public final class EventStream {
    public final String persistenceId;

    /** Durable. The last sequence number ever stored; never decreases. */
    private long highest;
    /** Durable. Events up to this sequence number are deleted; {@code 0 <= deletedTo <= highest}, never decreases. */
    private long deletedTo;
    /** The slices with live events, one per segment. Their ranges may overlap where compaction has copied events. */
    private final List<SegmentSlice> slices = new ArrayList<>(1);

    /** Writer only. {@code highest}, including staged records that are not synced yet. */
    public long stagedHighest;
    /** Writer only. {@code deletedTo}, including staged records that are not synced yet. */
    public long stagedDeletedTo;
    /** Writer only. The first sequence number of a refused write, after which writes are refused too; 0 if none. */
    public long refusedFrom;
    /** Writer only. The slice in the active segment, or null. */
    @Nullable
    public SegmentSlice activeSlice;
    /** Writer only. The slice with the current STATE record; null until something is deleted. */
    @Nullable
    public SegmentSlice stateSlice;

    public EventStream(String persistenceId) {
        this.persistenceId = persistenceId;
    }

    public synchronized long highest() {
        return highest;
    }

    public synchronized long deletedTo() {
        return deletedTo;
    }

    /** Merges the values of a record. The order does not matter, since both values only grow. */
    public synchronized void raise(long highestAtLeast, long deletedToAtLeast) {
        highest = Math.max(highest, highestAtLeast);
        deletedTo = Math.max(deletedTo, deletedToAtLeast);
        stagedHighest = Math.max(stagedHighest, highest);
        stagedDeletedTo = Math.max(stagedDeletedTo, deletedTo);
    }

    /** Makes a synced record visible. */
    public synchronized void add(SegmentSlice slice, long first, long last, int offset, int length) {
        // Only the active segment gets records, so its slice is the last if it is present at all.
        if (slices.isEmpty() || slices.getLast() != slice) {
            slices.add(slice);
        }
        slice.add(first, last, offset, length);
        raise(last, 0);
    }

    /** Makes a slice from an index visible. */
    public synchronized void adopt(SegmentSlice slice) {
        if (slice.records > 0) {
            slices.add(slice);
            raise(slice.lastSequenceNr, 0);
        }
        raise(slice.stateHighest, slice.stateDeletedTo);
    }

    /** Removes a slice whose events are deleted or have been copied. */
    public synchronized void drop(SegmentSlice slice) {
        slices.remove(slice);
    }

    /** Returns the slices with live events, oldest segment first. */
    public synchronized List<SegmentSlice> liveSlices() {
        return List.copyOf(slices);
    }

    /** Returns the slice in the given segment; null if that has no live events of this stream. */
    public synchronized @Nullable SegmentSlice sliceIn(long segmentNumber) {
        int low = 0;
        int high = slices.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            SegmentSlice slice = slices.get(middle);
            if (slice.segment.number == segmentNumber) {
                return slice;
            } else if (slice.segment.number < segmentNumber) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return null;
    }

    /** Removes the slices whose events are all deleted. */
    public synchronized void dropDeadSlices() {
        slices.removeIf(slice -> !slice.isLive(deletedTo));
    }

    /** Releases the in-memory table of the slice, which is now durable in the index as {@code block}. */
    synchronized void onTableIndexed(SegmentSlice slice, SegmentSlice.Block block, int records) {
        slice.records = records;
        slice.block = block;
        slice.table = null;
    }

    /** Returns the location of the slice's table in the index; null if it is not indexed yet. */
    synchronized SegmentSlice.@Nullable Block block(SegmentSlice slice) {
        return slice.block;
    }

    /** Returns the rows of the slice's in-memory table within the bounds; null if the table is in the index. */
    public synchronized @Nullable RecordTable tablePart(SegmentSlice slice, long from, long to) {
        return slice.table == null ? null : slice.table.part(from, to);
    }
}
