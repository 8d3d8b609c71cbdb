package org.uitto.replicated.internal.protocol;

import java.time.Duration;
import org.uitto.failure.internal.Backoff;

/** Decides when a request is repeated, with exponential backoff. Resets itself after a long period without attempts. Not thread-safe. */
public final class RetrySchedule {
    private static final int MAX_DOUBLINGS = 4;
    private static final int POSTPONED_DOUBLINGS = 6;

    private final Backoff backoff;
    private int doublings;
    private boolean attempted;
    private boolean isPostponed;
    private long lastAttemptNanos;

    /** @param first the delay after the first attempt */
    public RetrySchedule(Duration first) {
        this.backoff = Backoff.doubling(first, POSTPONED_DOUBLINGS);
    }

    /** Returns the delay after {@code attempts} attempts, which must be at least 1. */
    public static long nanosAfter(Duration first, int attempts) {
        return first.toNanos() * factorAfter(attempts);
    }

    /** Like {@link #nanosAfter}, in multiples of the first delay. */
    public static long factorAfter(int attempts) {
        return 1L << Math.min(attempts - 1, MAX_DOUBLINGS);
    }

    /** Returns whether the next attempt is due. */
    public boolean isDue(long nowNanos) {
        return !attempted || nowNanos - lastAttemptNanos >= waitNanos();
    }

    /** Returns the delay between the last attempt and the next. */
    public long waitNanos() {
        return backoff.nanosAfter(isPostponed ? POSTPONED_DOUBLINGS : doublings);
    }

    /** Returns whether an attempt at {@code nowNanos} repeats the last one, and does not start a new series. */
    public boolean isRetry(long nowNanos) {
        // Compare with the maximum delay, not the current one: on an overloaded machine every attempt is late, which
        // must not reset the backoff.
        return attempted && nowNanos - lastAttemptNanos < 4 * Math.max(waitNanos(), backoff.nanosAfter(MAX_DOUBLINGS));
    }

    public void attempted(long nowNanos) {
        attempted(nowNanos, isRetry(nowNanos));
    }

    /** Records an attempt that may have been deferred for any time. */
    public void attempted(long nowNanos, boolean isRetry) {
        doublings = isRetry ? Math.min(doublings + 1, MAX_DOUBLINGS) : 0;
        attempted = true;
        lastAttemptNanos = nowNanos;
        isPostponed = false;
    }

    /** Quadruples the next delay if it is already at its maximum. For a retry that is unlikely to be needed. */
    public void postpone() {
        isPostponed = doublings == MAX_DOUBLINGS;
    }

    /** Makes the next attempt due immediately. */
    public void reset() {
        attempted = false;
        doublings = 0;
        isPostponed = false;
    }
}
