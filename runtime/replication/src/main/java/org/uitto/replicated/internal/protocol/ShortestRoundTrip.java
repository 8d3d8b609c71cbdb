package org.uitto.replicated.internal.protocol;

import java.time.Duration;

/** Tracks the shortest of the recent round trips. One that takes much longer has waited in a queue. Not thread-safe. */
public final class ShortestRoundTrip {
    /** A round trip is forgotten after two of these, because the network or the disks may have changed. */
    public static final Duration PERIOD = Duration.ofSeconds(30);

    // The shortest in the current period and in the one before.
    private long shortestNanos = Long.MAX_VALUE;
    private long earlierShortestNanos = Long.MAX_VALUE;
    private long periodStartNanos;

    public ShortestRoundTrip(long nowNanos) {
        this.periodStartNanos = nowNanos;
    }

    /** Records a round trip, and returns the shortest, in nanoseconds. */
    public long record(long sentAtNanos, long nowNanos) {
        if (Math.abs(nowNanos - periodStartNanos) >= PERIOD.toNanos()) {
            periodStartNanos = nowNanos;
            earlierShortestNanos = shortestNanos;
            shortestNanos = Long.MAX_VALUE;
        }
        if (nowNanos - sentAtNanos >= 0) { // Otherwise the clock was set back.
            shortestNanos = Math.min(shortestNanos, nowNanos - sentAtNanos);
        }
        return Math.min(shortestNanos, earlierShortestNanos);
    }
}
