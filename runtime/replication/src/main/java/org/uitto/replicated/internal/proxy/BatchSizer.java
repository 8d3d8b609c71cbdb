package org.uitto.replicated.internal.proxy;

import java.time.Duration;

/**
 * Limits the size of a proxy's batches by the time and the results of the earlier ones. Costly requests thus wait in the
 * proxy, which can still refuse them without effect, and a replica does not take so long that they are sent again. Not
 * thread-safe.
 */
final class BatchSizer {
    /** The limit while the cost of the requests is unknown. */
    static final int INITIAL_LIMIT = 64;

    private static final int MAX_GROWTH = 4;
    private static final long MAX_RESULT_BYTES = 8L << 20;

    /** After this time without a batch, the next requests may have any cost. */
    private static final long IDLE_NANOS = Duration.ofSeconds(1).toNanos();

    private final long targetNanos;
    private int limit = INITIAL_LIMIT;
    private long completedAtNanos;
    private long roundTripNanos;

    /** The part of a round trip that a smaller batch would not save, such as that of the network and the disk. */
    private long baseNanos;

    /** @param target the time that the requests of a batch may add to its round trip */
    BatchSizer(Duration target, long nowNanos) {
        this.targetNanos = target.toNanos();
        this.baseNanos = targetNanos;
        this.completedAtNanos = nowNanos;
    }

    int limit(long nowNanos) {
        if (nowNanos - completedAtNanos > IDLE_NANOS + roundTripNanos) {
            limit = Math.min(limit, INITIAL_LIMIT);
        }
        return limit;
    }

    /** Returns the latest round trip. */
    long roundTripNanos() {
        return roundTripNanos;
    }

    /** Adapts to a batch whose requests have got their results, or are overdue. */
    void onComplete(SentBatch batch, int size, long nowNanos) {
        long nanos = Math.max(1, nowNanos - batch.sentAtNanos());
        completedAtNanos = nowNanos;
        if (!batch.wasRecalled()) {
            roundTripNanos = nanos;
        }
        // The results of a repeated batch may answer an earlier attempt, so its time is only a lower bound.
        if (!batch.wasRecalled() && batch.sendCount() <= 1) {
            baseNanos = size == 1 ? nanos : Math.min(baseNanos, nanos);
        } else if (size == 1) {
            baseNanos = Math.max(baseNanos, nanos);
        }
        long inTime = size * (targetNanos + 2 * baseNanos) / nanos;
        if (size > 1 && nanos < 1.25 * baseNanos) { // Its further requests have cost next to nothing.
            inTime = Math.max(inTime, (long) MAX_GROWTH * size);
        }
        long fitting = Math.min(inTime, size * MAX_RESULT_BYTES / Math.max(1, batch.resultBytes()));
        if (fitting < size) {
            limit = Math.clamp(Math.min(fitting, size / 2), 1, limit);
        } else if (!batch.wasRecalled()) {
            limit = Math.max(limit, (int) Math.min(fitting, Math.max(INITIAL_LIMIT, MAX_GROWTH * size)));
        }
    }
}
