package org.uitto.testkit;

/**
 * The sequential specification that the test kit checks a history against. It must be a pure
 * function; states and inputs must be immutable and implement {@code equals} and {@code hashCode}.
 *
 * @param <S> the state
 * @param <I> the input of an operation
 * @param <R> the result of an operation
 */
public interface SequentialModel<S, I, R> {
    /** Returns the state before the first operation. */
    S initial();

    /** Returns the effect of {@code input} in {@code state}. */
    Step<S, R> apply(S state, I input);

    /**
     * Returns the part of the state that {@code input} affects, such as a key. Operations on different parts must be
     * independent.
     */
    default Object part(I input) {
        return "";
    }

    /** Returns whether {@code input} never changes the state. */
    boolean isRead(I input);

    /**
     * The effect of an operation.
     *
     * @param state the state after it
     * @param result its result
     */
    record Step<S, R>(S state, R result) {}
}
