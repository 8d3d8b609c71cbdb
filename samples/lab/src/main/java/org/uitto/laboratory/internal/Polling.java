package org.uitto.laboratory.internal;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Waits for a condition by evaluating it repeatedly. */
public final class Polling {
    /** The default time between two evaluations. */
    public static final Duration INTERVAL = Duration.ofMillis(100);

    /** A condition that may block, or end the wait by throwing {@code E}. */
    public interface Condition<E extends Exception> {
        /** Evaluates the condition once. */
        boolean holds() throws InterruptedException, E;
    }

    private Polling() {}

    /** Returns true as soon as {@code condition} holds, or false after {@code timeout}. */
    public static <E extends Exception> boolean holdsWithin(Duration timeout, Duration interval, Condition<E> condition)
            throws InterruptedException, E {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.sleep(interval.toNanos());
        }
        return true;
    }
}
