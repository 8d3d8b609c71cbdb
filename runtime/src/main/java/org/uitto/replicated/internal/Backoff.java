package org.uitto.replicated.internal;

import java.time.Duration;

/**
 * When to try something again: each time after twice as long, up to a bound. If it was not tried for a long while, it begins anew.
 * Not thread-safe.
 */
final class Backoff {
    private static final int MAX_DOUBLINGS = 4;
    private static final int PUT_OFF_DOUBLINGS = 6;

    private final long firstNanos;
    private int doublings;
    private boolean tried;
    private boolean isPutOff;
    private long triedAtNanos;

    /** @param first how long to wait after the first try */
    Backoff(Duration first) {
        this.firstNanos = first.toNanos();
    }

    /** How long to wait after that many tries, at least one. */
    static long nanosAfter(Duration first, int tries) {
        return first.toNanos() << Math.min(tries - 1, MAX_DOUBLINGS);
    }

    /** Whether it is time for the next try. */
    boolean isDue(long nowNanos) {
        return !tried || nowNanos - triedAtNanos >= waitNanos();
    }

    /** How long the next try comes after the last. */
    long waitNanos() {
        return firstNanos << (isPutOff ? PUT_OFF_DOUBLINGS : doublings);
    }

    /** It was tried now. */
    void tried(long nowNanos) {
        // By the longest wait, not the present one: on a machine that is overloaded each try is late, and must not
        // bring the next one sooner.
        boolean goesOn = tried && nowNanos - triedAtNanos < 4 * Math.max(waitNanos(), firstNanos << MAX_DOUBLINGS);
        doublings = goesOn ? Math.min(doublings + 1, MAX_DOUBLINGS) : 0;
        tried = true;
        triedAtNanos = nowNanos;
        isPutOff = false;
    }

    /** The next try is hardly needed: if the bound is reached, it comes after four times as long. */
    void putOff() {
        isPutOff = doublings == MAX_DOUBLINGS;
    }

    /** Things have changed: the next try need not wait. */
    void reset() {
        tried = false;
        doublings = 0;
        isPutOff = false;
    }
}
