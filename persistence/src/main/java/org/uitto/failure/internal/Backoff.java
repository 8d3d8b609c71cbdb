package org.uitto.failure.internal;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;

/** A delay that doubles up to a maximum. It has no state and no jitter, so the caller counts the failures. */
public final class Backoff {
    private final long firstNanos;
    private final long maxNanos;

    private Backoff(long firstNanos, long maxNanos) {
        this.firstNanos = firstNanos;
        this.maxNanos = maxNanos;
    }

    /** Returns a backoff from {@code first} up to {@code max}. */
    public static Backoff between(Duration first, Duration max) {
        return new Backoff(NANOSECONDS.convert(first), NANOSECONDS.convert(max));
    }

    /** Returns a backoff that doubles {@code first} at most {@code times} times. */
    public static Backoff doubling(Duration first, int times) {
        long firstNanos = NANOSECONDS.convert(first);
        return new Backoff(firstNanos, doubled(firstNanos, times));
    }

    private static long doubled(long nanos, int times) {
        return times < Long.numberOfLeadingZeros(nanos) ? nanos << times : Long.MAX_VALUE;
    }

    /** Returns the shortest delay. */
    public Duration first() {
        return after(0);
    }

    /** Returns the longest delay. */
    public Duration max() {
        return Duration.ofNanos(maxNanos);
    }

    /** Returns the delay after {@code doublings} doublings, which must not be negative. */
    public Duration after(int doublings) {
        return Duration.ofNanos(nanosAfter(doublings));
    }

    /** Like {@link #after}, in nanoseconds. */
    public long nanosAfter(int doublings) {
        return Math.min(doubled(firstNanos, doublings), maxNanos);
    }

    /** Returns the delay that follows {@code previous}. The first delay follows zero. */
    public Duration next(Duration previous) {
        return previous.isZero() ? first() : Duration.ofNanos(Math.min(doubled(previous.toNanos(), 1), maxNanos));
    }
}
