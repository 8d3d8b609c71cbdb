package org.uitto.replicated;

import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/** An effect without a reply so far. Adding one gives a {@link ReplyEffect}. Immutable. */
public final class EffectBuilder<Event, State> extends Effect<Event, State> {
    EffectBuilder(Effect<Event, State> effect) {
        super(effect);
    }

    @Override
    public <S extends State> EffectBuilder<Event, State> thenRun(Consumer<S> callback) {
        return new EffectBuilder<>(super.thenRun(callback));
    }

    @Override
    public EffectBuilder<Event, State> thenRun(Runnable callback) {
        return new EffectBuilder<>(super.thenRun(callback));
    }

    @Override
    public EffectBuilder<Event, State> thenStop() {
        return new EffectBuilder<>(super.thenStop());
    }

    @Override
    public <R> ReplyEffect<Event, State> thenReply(ActorRef<? super R> replyTo, Function<State, R> message) {
        return new ReplyEffect<>(super.thenReply(replyTo, message));
    }

    @Override
    public ReplyEffect<Event, State> thenNoReply() {
        return new ReplyEffect<>(super.thenNoReply());
    }

    @Override
    public EffectBuilder<Event, State> thenUnstashAll() {
        return new EffectBuilder<>(super.thenUnstashAll());
    }
}
