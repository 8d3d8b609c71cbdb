package org.uitto.testkit.internal.history;

import org.uitto.testkit.SequentialModel;

/** The model of a counter that starts at 0. An addition returns the new value. */
public final class CounterModel implements SequentialModel<Long, CounterModel.Input, Long> {
    /** An operation on the counter. */
    public sealed interface Input {}

    /** Adds {@code amount} and returns the sum. */
    public record Add(long amount) implements Input {}

    /** Returns the value. */
    public record Get() implements Input {}

    @Override
    public Long initial() {
        return 0L;
    }

    @Override
    public Step<Long, Long> apply(Long state, Input input) {
        long value = input instanceof Add add ? state + add.amount() : state;
        return new Step<>(value, value);
    }

    @Override
    public boolean isRead(Input input) {
        return input instanceof Get;
    }
}
