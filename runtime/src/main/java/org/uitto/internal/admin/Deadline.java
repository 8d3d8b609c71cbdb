package org.uitto.internal.admin;

import java.time.Duration;

/**
 * A deadline for replies from other nodes.
 *
 * @param atNanos the time on this process's monotonic clock
 */
public record Deadline(long atNanos) {
    /** The smallest useful ask timeout. */
    private static final Duration MIN_REMAINING = Duration.ofMillis(1);

    /** Returns the deadline that is {@code timeout} from now. */
    public static Deadline in(Duration timeout) {
        return new Deadline(System.nanoTime() + timeout.toNanos());
    }

    /** Returns the remaining time, but at least 1 ms. */
    public Duration remaining() {
        Duration remaining = Duration.ofNanos(atNanos - System.nanoTime());
        return remaining.compareTo(MIN_REMAINING) < 0 ? MIN_REMAINING : remaining;
    }

    public boolean isExpired() {
        return expiresWithin(Duration.ZERO);
    }

    /** Returns whether the deadline will have expired after {@code pause}. */
    boolean expiresWithin(Duration pause) {
        return System.nanoTime() + pause.toNanos() - atNanos >= 0;
    }
}
