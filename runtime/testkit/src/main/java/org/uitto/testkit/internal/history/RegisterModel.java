package org.uitto.testkit.internal.history;

import org.uitto.testkit.SequentialModel;

/** The model of independent string registers, one per key, which start empty. */
public final class RegisterModel implements SequentialModel<String, RegisterModel.Input, String> {
    /** The result of a successful compare-and-set. */
    public static final String SET = "set";
    /** The result of a compare-and-set that found another value. */
    public static final String NOT_SET = "not set";

    /** The value of a register that was never written, or was deleted. */
    public static final String ABSENT = "";

    /** An operation on a register. */
    public sealed interface Input {
        /** Returns the register's key. */
        String key();
    }

    /** Returns the value. */
    public record Get(String key) implements Input {}

    /** Sets the value and returns it. */
    public record Put(String key, String value) implements Input {}

    /** Appends {@code suffix} and returns the new value. */
    public record Append(String key, String suffix) implements Input {}

    /** Sets the value if it equals {@code expected}; returns {@link #SET} or {@link #NOT_SET}. */
    public record Cas(String key, String expected, String value) implements Input {}

    /** Clears the register and returns {@link #ABSENT}. */
    public record Delete(String key) implements Input {}

    @Override
    public String initial() {
        return ABSENT;
    }

    @Override
    public Step<String, String> apply(String state, Input input) {
        return switch (input) {
            case Put put -> new Step<>(put.value(), put.value());
            case Delete _ -> new Step<>(ABSENT, ABSENT);
            case Append append -> {
                String value = state + append.suffix();
                yield new Step<>(value, value);
            }
            case Cas cas -> state.equals(cas.expected()) ? new Step<>(cas.value(), SET) : new Step<>(state, NOT_SET);
            case Get _ -> new Step<>(state, state);
        };
    }

    @Override
    public Object part(Input input) {
        return input.key();
    }

    @Override
    public boolean isRead(Input input) {
        return input instanceof Get;
    }
}
