package org.uitto.scaladsl;

import scala.Function1;

/** An effect that persists events, and to which side effects can be added. Immutable. */
public final class EffectBuilder<Event, State> extends Effect<Event, State> {
    EffectBuilder(org.uitto.replicated.Effect<?, ?> delegate) {
        super(delegate);
    }

    /** Runs {@code callback} after the commit, with the state after this command's events. */
    public <E> EffectBuilder<E, State> thenRun(Function1<State, Object> callback) {
        return new EffectBuilder<>(andRun(callback));
    }

    /** Does the same as {@link Effect#stop()} after the commit. */
    public <E> EffectBuilder<E, State> thenStop() {
        return new EffectBuilder<>(asJava().thenStop());
    }
}
