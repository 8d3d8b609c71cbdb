package org.uitto.testkit.internal.history;

import org.uitto.testkit.SequentialModel;

/**
 * A model of many independent instances of another model, one per key.
 *
 * @param <S> the state of one key
 * @param <I> the input for one key
 * @param <R> the result
 */
public final class KeyedModel<S, I, R> implements SequentialModel<S, KeyedModel.Keyed<I>, R> {
    private final SequentialModel<S, I, R> ofEach;

    /** Creates a model with one instance of {@code ofEach} per key. */
    public KeyedModel(SequentialModel<S, I, R> ofEach) {
        this.ofEach = ofEach;
    }

    /**
     * An input and the key that it is for.
     *
     * @param <I> the input for one key
     */
    public record Keyed<I>(String key, I input) {}

    @Override
    public S initial() {
        return ofEach.initial();
    }

    @Override
    public Step<S, R> apply(S state, Keyed<I> input) {
        return ofEach.apply(state, input.input());
    }

    @Override
    public Object part(Keyed<I> input) {
        return input.key();
    }

    @Override
    public boolean isRead(Keyed<I> input) {
        return ofEach.isRead(input.input());
    }
}
