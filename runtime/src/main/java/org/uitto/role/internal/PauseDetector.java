package org.uitto.role.internal;

/**
 * How late a leader's own heartbeat timer goes off. A node that has more to do than its processors can, or has stood still, sees late what its
 * disk has finished, and must not hold that against the disk. Not thread-safe.
 */
final class PauseDetector {
    private final long intervalNanos;
    private long tickAtNanos;
    private long worstNanos;
    private boolean isRunning;

    /** @param intervalNanos how often the timer goes off */
    PauseDetector(long intervalNanos) {
        this.intervalNanos = intervalNanos;
    }

    /** The timer starts over: nothing is known yet. */
    void startOver() {
        isRunning = false;
        worstNanos = 0;
    }

    /**
     * The timer has gone off.
     *
     * @param isDiskIdle whether the disk has finished all that there was to write
     * @return how late it is; 0 unless that is more than an interval
     */
    long tick(long nowNanos, boolean isDiskIdle) {
        long lateNanos = isRunning ? Math.max(0, nowNanos - tickAtNanos - intervalNanos) : 0;
        worstNanos = isDiskIdle ? 0 : Math.max(worstNanos, lateNanos);
        tickAtNanos = nowNanos;
        isRunning = true;
        return lateNanos > intervalNanos ? lateNanos : 0;
    }

    /** The most that it was late since the disk was idle last. */
    long worstNanos() {
        return worstNanos;
    }
}
