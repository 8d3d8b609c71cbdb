package org.uitto.replicated.internal.divergence;

import java.time.Duration;

/**
 * Decides when a leader starts the next state comparison: soon after a burst of writes, periodically while writes
 * continue, and less often the more a comparison costs. Not thread-safe.
 */
final class ComparisonSchedule {
    /** Nothing has changed since the last comparison. */
    static final long NEVER = Long.MAX_VALUE;

    /** The comparisons of one group may use 1/SHARE of one core. */
    private static final int SHARE = 100;

    /** A checksum that takes longer may have waited for class loading, a garbage collection or a busy machine. */
    private static final long PLAUSIBLE_NANOS = Duration.ofMillis(100).toNanos();

    private final long intervalNanos;
    private final long idleDelayNanos;
    private boolean isChanged;
    private long firstChangeAtNanos;
    private long lastChangeAtNanos;
    private long notBeforeNanos;
    private long lastElapsedNanos;

    /**
     * @param interval the time between comparisons while writes continue
     * @param idleDelay the time without writes after which the states are compared
     */
    ComparisonSchedule(Duration interval, Duration idleDelay, long nowNanos) {
        this.intervalNanos = interval.toNanos();
        this.idleDelayNanos = idleDelay.toNanos();
        this.notBeforeNanos = nowNanos;
    }

    /** Records a state change. */
    void onChange(long nowNanos) {
        if (!isChanged) {
            isChanged = true;
            firstChangeAtNanos = nowNanos;
        }
        lastChangeAtNanos = nowNanos;
    }

    /** Makes a comparison due after the idle delay, whether or not anything has changed or writes continue. */
    void expedite(long nowNanos) {
        long dueNanos = Math.min(idleDelayNanos, nanosUntilDue(nowNanos));
        onChange(nowNanos);
        firstChangeAtNanos = nowNanos + dueNanos - intervalNanos;
        notBeforeNanos = nowNanos;
    }

    /** Returns the time until the next comparison: 0 if it is due, and {@link #NEVER} if nothing has changed. */
    long nanosUntilDue(long nowNanos) {
        if (!isChanged) {
            return NEVER;
        }
        long untilIdle = lastChangeAtNanos + idleDelayNanos - nowNanos;
        long untilInterval = firstChangeAtNanos + intervalNanos - nowNanos;
        return Math.max(0, Math.max(Math.min(untilIdle, untilInterval), notBeforeNanos - nowNanos));
    }

    /** Records the start of a comparison, and enforces a minimum gap before the next. */
    void onStarted(long nowNanos) {
        isChanged = false;
        notBeforeNanos = nowNanos + 2 * idleDelayNanos;
    }

    /** Returns the CPU time of the latest checksum. A long time counts only if it repeats, so one pause does not stop comparisons for minutes. */
    long estimateCost(long elapsedNanos) {
        long costNanos = Math.min(elapsedNanos, Math.max(lastElapsedNanos, PLAUSIBLE_NANOS));
        lastElapsedNanos = elapsedNanos;
        return costNanos;
    }

    /** Returns the CPU time of some tasks that each do a bounded amount of work. */
    static long plausibleCost(long elapsedNanos, int taskCount) {
        return Math.min(elapsedNanos, taskCount * PLAUSIBLE_NANOS);
    }

    /** Records the CPU time that a comparison took on this node. */
    void recordCost(long nanos, long nowNanos) {
        notBeforeNanos = Math.max(notBeforeNanos, nowNanos + SHARE * nanos);
    }
}
