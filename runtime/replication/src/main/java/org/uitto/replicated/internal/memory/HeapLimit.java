package org.uitto.replicated.internal.memory;

import java.util.function.LongSupplier;
import org.uitto.platform.Heap;

/**
 * Decides whether the live objects of a heap have reached a limit.
 *
 * <p>Only a full collection distinguishes live objects from garbage, and it pauses the node. The cheap figure, the
 * occupancy, is an upper bound. A collection is therefore forced only if the occupancy exceeds the limit by more than the
 * collector reclaimed in its last cycle, or comes close to the end of the heap. An estimate alone never rejects a write.
 *
 * <p>The getters may be called by any thread; the other methods by one thread at a time.
 *
 * <p>G1's usage thresholds would not do, because it updates them too late.
 */
final class HeapLimit {
    /** Beyond this share of a fixed old generation, nearly every collection is a full one. */
    private static final int MAX_OLD_PERCENT = 90;

    /** The occupancy, as a share of the heap, from which a reached limit is critical. */
    private static final int CRITICAL_PERCENT = 88;

    /** A reached limit is lifted below this share of it. */
    private static final int RESUME_PERCENT = 93;

    /** A smaller drop of the occupancy, as a share of the heap, is the fluctuation of the young generation. */
    private static final int MIN_CYCLE_PERCENT = 4;

    /** The garbage that is always assumed, as a share of the heap. It spaces the collections just below the limit. */
    private static final int MIN_GARBAGE_PERCENT = 2;

    /** While the limit is reached, forced collections take at most one part in this many of the time. */
    private static final int PAUSE_FACTOR = 20;

    /** They are this many times rarer if no replica has changed its data. */
    private static final int IDLE_FACTOR = 10;

    private static final long MIN_INTERVAL_NANOS = 1_000_000_000L;

    private final Heap heap;
    private final int percent;
    private final LongSupplier nanoTime;

    private volatile boolean isReached;
    private volatile boolean isCritical;
    private volatile long estimatedBytes;
    private volatile long reservedBytes;

    /** The occupancy before the latest drop, or the highest since. */
    private long peakBytes;

    private long lastBytes;
    private long garbageBytes;
    private long measuredAtNanos;
    private long intervalNanos;

    /** @param percent the limit as a share of the maximum heap */
    HeapLimit(Heap heap, int percent, LongSupplier nanoTime) {
        this.heap = heap;
        this.percent = percent;
        this.nanoTime = nanoTime;
    }

    boolean isReached() {
        return isReached;
    }

    /** Returns whether the limit is reached and the heap is nearly exhausted, possibly by garbage. */
    boolean isCritical() {
        return isReached && isCritical;
    }

    /** Returns the estimated size of the live objects. */
    long estimatedBytes() {
        return estimatedBytes;
    }

    long limitBytes() {
        return Math.min(share(heap.maxBytes(), percent), share(heap.maxOldBytes(), MAX_OLD_PERCENT));
    }

    /** Keeps this many bytes below the limit free: they count as live from the next sample on. For any thread. */
    void setReserved(long bytes) {
        reservedBytes = bytes;
    }

    /** Returns the limit without the reserved bytes. */
    long unreservedLimitBytes() {
        return Math.max(0, limitBytes() - reservedBytes);
    }

    private static long share(long bytes, int percent) {
        return bytes / 100 * percent;
    }

    /**
     * Samples the occupancy, and returns whether {@link #measure} must follow.
     *
     * @param hasDataChanged whether a replica has applied entries or compacted its log since the last measurement
     */
    boolean sample(boolean hasDataChanged) {
        long occupied = heap.occupiedBytes();
        long limit = unreservedLimitBytes();
        if (occupied > lastBytes) {
            peakBytes = occupied;
        } else if (peakBytes - occupied >= share(heap.maxBytes(), MIN_CYCLE_PERCENT)) {
            garbageBytes = peakBytes - occupied;
        }
        // Up to the amount of the last cycle, a rise is taken for garbage.
        estimatedBytes = Math.min(occupied, Math.max(estimatedBytes, occupied - garbageBytes));
        lastBytes = occupied;
        isCritical = occupied >= share(heap.maxBytes(), CRITICAL_PERCENT);
        if (isReached) {
            isReached = occupied >= share(limit, RESUME_PERCENT);
            long sinceNanos = nanoTime.getAsLong() - measuredAtNanos;
            return isReached && sinceNanos >= (hasDataChanged ? intervalNanos : IDLE_FACTOR * intervalNanos);
        }
        long garbage = Math.max(garbageBytes, share(heap.maxBytes(), MIN_GARBAGE_PERCENT));
        return occupied >= Math.min(limit + garbage, (limit + heap.maxOldBytes()) / 2);
    }

    /** Forces a collection, and decides by its result. */
    void measure() {
        long startNanos = nanoTime.getAsLong();
        long live = heap.measureLiveBytes();
        measuredAtNanos = nanoTime.getAsLong();
        intervalNanos = Math.max(MIN_INTERVAL_NANOS, PAUSE_FACTOR * (measuredAtNanos - startNanos));
        garbageBytes = Math.max(0, lastBytes - live);
        lastBytes = heap.occupiedBytes();
        peakBytes = lastBytes;
        estimatedBytes = live;
        long limit = unreservedLimitBytes();
        isReached = live >= (isReached ? share(limit, RESUME_PERCENT) : limit);
    }
}
