package org.uitto.replicated.internal.divergence;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Limits the CPU time that all replicas of one node spend on comparing their states to a small share of one core,
 * regardless of their number and size. Thread-safe.
 *
 * <p>It is separate from the budget of other checks, because a restarted replica waits for its comparison.
 */
public final class ComparisonBudget {
    private static final Duration MAX_IDLE_DELAY = Duration.ofMillis(500);
    private static final Duration MAX_WAIT = Duration.ofSeconds(1);

    /** Comparisons may use 1/SHARE of one core. */
    private static final int SHARE = 50;

    /** The cost of a comparison besides the checksum: a log entry and some messages. */
    private static final long ENTRY_NANOS = Duration.ofMillis(1).toNanos();

    /** While they are paced, all computations of a node together use 1/PACED_SHARE of one core. */
    private static final int PACED_SHARE = 16;

    /** Further computations continue without a pause, because each occupies a thread for blocking work. */
    private static final int MAX_PAUSED_THREADS = 4;

    private final Semaphore pausedThreads = new Semaphore(MAX_PAUSED_THREADS);
    private final Duration interval;
    private final Duration idleDelay;
    private final LongSupplier clock;
    private long freeAtNanos;
    private long pausedUntilNanos;

    /**
     * Creates an unused budget.
     *
     * @param interval the time between comparisons in a continuously busy group; zero for never
     * @param quiesceAfter the idle time after which a group becomes quiescent; zero for never
     * @param clock monotonic nanoseconds
     */
    public ComparisonBudget(Duration interval, Duration quiesceAfter, LongSupplier clock) {
        this.interval = interval;
        Duration half = quiesceAfter.dividedBy(2);
        this.idleDelay = half.isZero() || half.compareTo(MAX_IDLE_DELAY) > 0 ? MAX_IDLE_DELAY : half;
        this.clock = clock;
        this.freeAtNanos = clock.getAsLong();
        this.pausedUntilNanos = freeAtNanos;
    }

    boolean isOff() {
        return interval.isZero();
    }

    Duration interval() {
        return interval;
    }

    /**
     * Returns the idle time after which states are compared: late enough to cover a whole burst of writes, but before
     * the group becomes quiescent.
     */
    Duration idleDelay() {
        return idleDelay;
    }

    long nowNanos() {
        return clock.getAsLong();
    }

    /**
     * Reserves budget for a comparison.
     *
     * @return the delay until it may start; empty if too many are waiting, in which case nothing is reserved
     */
    synchronized Optional<Duration> reserve() {
        long now = clock.getAsLong();
        long waitNanos = Math.max(0, freeAtNanos - now);
        if (waitNanos > MAX_WAIT.toNanos()) {
            return Optional.empty();
        }
        freeAtNanos = now + waitNanos;
        spend(ENTRY_NANOS);
        return Optional.of(Duration.ofNanos(waitNanos));
    }

    /** Pauses the calling thread after some work; see {@link ComparisonPacer}. */
    void pauseAfter(long workNanos, LongConsumer sleep) {
        if (pausedThreads.tryAcquire()) {
            try {
                sleep.accept(reservePause(workNanos));
            } finally {
                pausedThreads.release();
            }
        }
    }

    private synchronized long reservePause(long workNanos) {
        long now = clock.getAsLong();
        long pauseNanos = Math.max(0, pausedUntilNanos - now) + (PACED_SHARE - 1) * workNanos;
        pausedUntilNanos = now + pauseNanos;
        return pauseNanos;
    }

    /** Charges CPU time to the budget. */
    synchronized void spend(long nanos) {
        freeAtNanos += SHARE * nanos;
    }
}
