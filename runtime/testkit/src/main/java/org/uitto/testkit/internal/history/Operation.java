package org.uitto.testkit.internal.history;

import org.jspecify.annotations.Nullable;

/**
 * One client operation in a history that is checked for linearizability: its request, its result and their times.
 *
 * @param <I> the input type
 * @param <R> the result type
 * @param client the caller
 * @param input the request
 * @param callNanos the time of the call
 * @param returnNanos the time of the reply, not before the call; meaningless if {@code outcome} is UNKNOWN
 * @param outcome whether it took effect
 * @param result the reply; null unless {@code outcome} is OK
 */
public record Operation<I, R>(
        String client,
        I input,
        long callNanos,
        long returnNanos,
        Outcome outcome,
        @Nullable R result) {
    /** Whether an operation took effect, as far as its client knows. */
    public enum Outcome {
        /** It took effect exactly once, and has a result. */
        OK,
        /** It did not take effect, and never will. */
        FAIL,
        /** It may have taken effect, may do so at any later time, or may never do so. */
        UNKNOWN
    }

    public Operation {
        if (outcome != Outcome.UNKNOWN && returnNanos < callNanos) {
            throw new IllegalArgumentException(
                    input + " of " + client + " returned at " + returnNanos + ", before its call at " + callNanos);
        }
        if ((outcome == Outcome.OK) != (result != null)) {
            throw new IllegalArgumentException(input + " of " + client + " is " + outcome + " with result " + result);
        }
    }

    @Override
    public String toString() {
        String end = outcome == Outcome.UNKNOWN ? "" : Long.toString(returnNanos);
        return client + " [" + callNanos + ".." + end + "] " + input + " -> " + (result == null ? outcome : result);
    }
}
