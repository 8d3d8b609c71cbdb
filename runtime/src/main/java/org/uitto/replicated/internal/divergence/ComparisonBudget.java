package org.uitto.replicated.internal.divergence;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * How much all replicas of one node may do to compare their states: a small part of one processor, whatever their number and
 * their size. Thread-safe.
 */
public final class ComparisonBudget {
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(500);
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(1);

    /** The part of a processor that goes into comparisons is one of so many. */
    private static final int SHARE = 50;

    /** What a comparison takes beside the checksum: an entry in the log, and some messages. */
    private static final long ENTRY_NANOS = Duration.ofMillis(1).toNanos();

    /** For nodes that compare nothing. */
    public static final ComparisonBudget NONE = new ComparisonBudget(Duration.ZERO, Duration.ZERO, () -> 0);

    private final Duration interval;
    private final Duration pause;
    private final LongSupplier clock;
    private long freeAtNanos;

    /**
     * All of it is there.
     *
     * @param interval how long a group that is always busy goes on before its states are compared; zero for never
     * @param quiesceAfter after how long in which nothing has happened a group comes to rest; never if zero
     * @param clock monotonic nanoseconds
     */
    public ComparisonBudget(Duration interval, Duration quiesceAfter, LongSupplier clock) {
        this.interval = interval;
        Duration half = quiesceAfter.dividedBy(2);
        this.pause = half.isZero() || half.compareTo(LONGEST_PAUSE) > 0 ? LONGEST_PAUSE : half;
        this.clock = clock;
        this.freeAtNanos = clock.getAsLong();
    }

    boolean isOff() {
        return interval.isZero();
    }

    Duration interval() {
        return interval;
    }

    /** When nothing was written for so long it is a good moment to compare: before the group comes to rest, and with all there is. */
    Duration pause() {
        return pause;
    }

    long nowNanos() {
        return clock.getAsLong();
    }

    /**
     * Books a comparison.
     *
     * @return how long to wait for its turn; empty if too many wait, and nothing is booked
     */
    synchronized Optional<Duration> book() {
        long now = clock.getAsLong();
        long waitNanos = Math.max(0, freeAtNanos - now);
        if (waitNanos > LONGEST_WAIT.toNanos()) {
            return Optional.empty();
        }
        freeAtNanos = now + waitNanos;
        spend(ENTRY_NANOS);
        return Optional.of(Duration.ofNanos(waitNanos));
    }

    /** Something took a processor for so long. */
    synchronized void spend(long nanos) {
        freeAtNanos += SHARE * nanos;
    }
}
