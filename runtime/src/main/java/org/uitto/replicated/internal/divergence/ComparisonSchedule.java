package org.uitto.replicated.internal.divergence;

import java.time.Duration;

/**
 * When a leader has the states of its group compared next: soon after a burst of writes, now and then while they go on, and the
 * more seldom the longer it takes. Not thread-safe.
 */
final class ComparisonSchedule {
    /** Nothing has changed since the last comparison. */
    static final long NEVER = Long.MAX_VALUE;

    /** The part of a processor that the comparisons of one group take is one of so many. */
    private static final int SHARE = 100;

    private final long intervalNanos;
    private final long pauseNanos;
    private boolean isChanged;
    private long firstChangeAtNanos;
    private long lastChangeAtNanos;
    private long notBeforeNanos;

    /**
     * @param interval how long writes go on before the states are compared in their midst
     * @param pause how long there is none before they are compared soon
     */
    ComparisonSchedule(Duration interval, Duration pause, long nowNanos) {
        this.intervalNanos = interval.toNanos();
        this.pauseNanos = pause.toNanos();
        this.notBeforeNanos = nowNanos;
    }

    /** The state has changed. */
    void changed(long nowNanos) {
        if (!isChanged) {
            isChanged = true;
            firstChangeAtNanos = nowNanos;
        }
        lastChangeAtNanos = nowNanos;
    }

    /** Makes a comparison due after the pause, whether or not anything has changed or writes go on. */
    void expedite(long nowNanos) {
        long dueNanos = Math.min(pauseNanos, nanosUntilDue(nowNanos));
        changed(nowNanos);
        firstChangeAtNanos = nowNanos + dueNanos - intervalNanos;
        notBeforeNanos = nowNanos;
    }

    /** How long it is until the states are to be compared, 0 if they are now; {@link #NEVER} until something changes. */
    long nanosUntilDue(long nowNanos) {
        if (!isChanged) {
            return NEVER;
        }
        long atPause = lastChangeAtNanos + pauseNanos - nowNanos;
        long atLatest = firstChangeAtNanos + intervalNanos - nowNanos;
        return Math.max(0, Math.max(Math.min(atPause, atLatest), notBeforeNanos - nowNanos));
    }

    /** A comparison has begun. The next is far enough from it that the group does more than to compare. */
    void begun(long nowNanos) {
        isChanged = false;
        notBeforeNanos = nowNanos + 2 * pauseNanos;
    }

    /** It took a processor of this node so long. */
    void took(long nanos, long nowNanos) {
        notBeforeNanos = Math.max(notBeforeNanos, nowNanos + SHARE * nanos);
    }
}
