package org.uitto.role.internal;

import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.uitto.core.Transition.ElectionTimer;

/**
 * The randomized election timeout of one replica, which restarts on each contact with the leader (paper §5.2). Owned by
 * one actor; not thread-safe.
 *
 * <p>Only elections that have passed the pre-vote count for the backoff, so a partitioned node does not return with a
 * long timeout.
 */
final class ElectionTimeout {
    private static final int MAX_DOUBLINGS = 3;

    /** The grace period after a local pause, as a multiple of that pause. */
    private static final int GRACE_FACTOR = 3;

    /** The timer that triggers a check of the timeout. Setting it replaces the previous one. */
    interface Timer {
        void set(Duration after);

        void cancel();
    }

    private final long minNanos;
    private final long maxNanos;
    private final LongSupplier clock;
    private final RandomGenerator random;
    private final Timer timer;

    private long deadlineNanos;
    private boolean isRunning;
    private boolean isExtended;
    private int failedElections;

    /** Creates a timeout that is not running yet. */
    ElectionTimeout(Duration min, Duration max, LongSupplier clock, RandomGenerator random, Timer timer) {
        this.minNanos = min.toNanos();
        this.maxNanos = max.toNanos();
        this.clock = clock;
        this.random = random;
        this.timer = timer;
    }

    /** Applies the timer action of a transition. */
    void apply(ElectionTimer decided) {
        switch (decided) {
            case KEEP -> {}
            case HASTEN -> hasten();
            case POSTPONE -> postpone();
            case RESTART, RESTART_ONCE_DURABLE -> restart();
        }
    }

    /** Records an election that ended without a leader. */
    void onElectionFailed() {
        failedElections++;
    }

    /** Resets the backoff, because a leader is known. */
    void onLeaderKnown() {
        failedElections = 0;
    }

    /**
     * Restarts with a new random timeout. It backs off after failed elections: if they failed because the machines are
     * overloaded, more frequent attempts would add to the load.
     */
    void restart() {
        int doublings = Math.max(0, Math.min(failedElections - 1, MAX_DOUBLINGS));
        deadlineNanos = now() + random.nextLong(minNanos << doublings, (maxNanos << doublings) + 1);
        isExtended = false;
        if (!isRunning) {
            schedule();
        }
    }

    /**
     * Delays the timeout long enough for the votes of a current pre-candidate to reach the disk, but much less than a
     * full timeout, so that a node with repeatedly failing pre-votes cannot block other candidates.
     */
    void postpone() {
        deadlineNanos = Math.max(deadlineNanos, now() + minNanos / 3);
    }

    /** Shortens the timeout to a small random delay, which differs between nodes to avoid a split vote. */
    void hasten() {
        deadlineNanos = Math.min(deadlineNanos, now() + random.nextLong(minNanos / 5 + 1));
        schedule();
    }

    /** Stops the timeout until it is restarted. */
    void stop() {
        timer.cancel();
        isRunning = false;
    }

    /**
     * Returns whether the timeout has expired when the timer fires; otherwise sets the timer for the remaining time.
     *
     * <p>A node that was overloaded or paused may have unprocessed heartbeats in its mailbox, so it extends the timeout
     * once.
     */
    boolean hasExpired() {
        isRunning = false;
        long lateNanos = now() - deadlineNanos;
        if (lateNanos > minNanos / 10 && !isExtended) {
            isExtended = true;
            deadlineNanos = now() + Math.min(minNanos, GRACE_FACTOR * lateNanos);
        }
        boolean hasExpired = now() - deadlineNanos >= 0;
        if (!hasExpired) {
            schedule();
        }
        return hasExpired;
    }

    // A heartbeat only moves the deadline: setting a timer for every message would cost more than the message.
    private void schedule() {
        isRunning = true;
        timer.set(Duration.ofNanos(Math.max(1, deadlineNanos - now())));
    }

    private long now() {
        return clock.getAsLong();
    }
}
