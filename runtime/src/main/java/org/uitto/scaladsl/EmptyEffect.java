package org.uitto.scaladsl;

import scala.Function1;

/**
 * An effect without events, to which side effects can be added. It is no {@link EffectBuilder}, because Scala 2.13 infers {@code
 * Nothing} as the state of {@code Effect.none} as soon as a method is called on it. Immutable.
 */
public final class EmptyEffect<Event, State> extends Effect<Event, State> {
    EmptyEffect(org.uitto.replicated.Effect<?, ?> delegate) {
        super(delegate);
    }

    /** Runs {@code callback} once everything that the handler saw is committed. */
    public <E, S> EffectBuilder<E, S> thenRun(Function1<S, Object> callback) {
        return new EffectBuilder<>(andRun(callback));
    }

    /** Does the same as {@link Effect#stop()}. */
    public <E, S> EmptyEffect<E, S> thenStop() {
        return new EmptyEffect<>(asJava().thenStop());
    }
}
