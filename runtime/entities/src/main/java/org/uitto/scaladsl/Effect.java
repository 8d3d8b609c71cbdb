package org.uitto.scaladsl;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.replicated.EffectFactories;
import scala.Function1;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The result of a command handler, and the factory for it; see {@link org.uitto.replicated.Effect} for the guarantees. Immutable.
 *
 * <p>A Java class cannot be covariant, so each chained method takes its type arguments from the expected type instead of from its
 * receiver. Otherwise {@code Effect.persist(Added(1)).thenNoReply()} would not be an effect of all events.
 */
@SuppressWarnings("TypeParameterUnusedInFormals")
public class Effect<Event, State> {
    private final org.uitto.replicated.Effect<?, ?> delegate;

    Effect(org.uitto.replicated.Effect<?, ?> delegate) {
        this.delegate = delegate;
    }

    /**
     * Wraps an effect of the Java API, whose event type the caller has checked. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public static <Event, State> Effect<Event, State> fromJava(org.uitto.replicated.Effect<?, State> effect) {
        return new Effect<>(effect);
    }

    /** Replicates {@code event}. */
    public static <Event, State> EffectBuilder<Event, State> persist(Event event) {
        return new EffectBuilder<>(EffectFactories.<Event, State>instance().persist(event));
    }

    /** Replicates {@code events} atomically. */
    public static <Event, State> EffectBuilder<Event, State> persist(Seq<Event> events) {
        return new EffectBuilder<>(
                EffectFactories.<Event, State>instance().persist(CollectionConverters.asJava(events)));
    }

    /** Replicates two or more events atomically. */
    @SafeVarargs
    @SuppressWarnings("varargs") // The array is only read.
    public static <Event, State> EffectBuilder<Event, State> persist(Event first, Event second, Event... more) {
        List<Event> events = new ArrayList<>(List.of(first, second));
        Collections.addAll(events, more);
        return new EffectBuilder<>(EffectFactories.<Event, State>instance().persist(events));
    }

    /** Persists nothing. */
    public static <Event, State> EmptyEffect<Event, State> none() {
        return new EmptyEffect<>(EffectFactories.instance().none());
    }

    /** Persists nothing, because the command is not supported in this state. */
    public static <Event, State> EmptyEffect<Event, State> unhandled() {
        return new EmptyEffect<>(EffectFactories.instance().unhandled());
    }

    /** Passivates an entity, or stops the replica of a single actor. */
    public static <Event, State> EmptyEffect<Event, State> stop() {
        return new EmptyEffect<>(EffectFactories.instance().stop());
    }

    /** Postpones the command until {@link #unstashAll()}. */
    public static <Event, State> ReplyEffect<Event, State> stash() {
        return new ReplyEffect<>(EffectFactories.instance().stash());
    }

    /** Persists nothing, and then handles the stashed commands. */
    public static <Event, State> EmptyEffect<Event, State> unstashAll() {
        return new EmptyEffect<>(EffectFactories.instance().unstashAll());
    }

    /** Replies without persisting anything: {@code Effect.reply(replyTo)(message)}. */
    public static <Reply> ReplyWithMessage<Reply> reply(ActorRef<Reply> replyTo) {
        return new ReplyWithMessage<>(replyTo);
    }

    /** Persists nothing and deliberately sends no reply. */
    public static <Event, State> ReplyEffect<Event, State> noReply() {
        return new ReplyEffect<>(EffectFactories.instance().noReply());
    }

    /** Replies after the commit, from the state after this command's events: {@code thenReply(replyTo)(state => message)}. */
    public final <Reply> ReplyFromState<Reply> thenReply(ActorRef<Reply> replyTo) {
        return new ReplyFromState<>(this, replyTo);
    }

    /** Handles the stashed commands after the commit. */
    public <E, S> Effect<E, S> thenUnstashAll() {
        return new Effect<>(delegate.thenUnstashAll());
    }

    /** Declares that the command deliberately has no reply. */
    public final <E, S> ReplyEffect<E, S> thenNoReply() {
        return new ReplyEffect<>(delegate.thenNoReply());
    }

    @SuppressWarnings("unchecked") // See the description of the class.
    final <E, S> org.uitto.replicated.Effect<E, S> asJava() {
        return (org.uitto.replicated.Effect<E, S>) delegate;
    }

    final <S> org.uitto.replicated.Effect<?, S> andRun(Function1<S, Object> callback) {
        return this.<Object, S>asJava().thenRun((S state) -> callback.apply(state));
    }

    /** The second parameter list of {@link #reply}. */
    public static final class ReplyWithMessage<Reply> {
        private final ActorRef<Reply> replyTo;

        private ReplyWithMessage(ActorRef<Reply> replyTo) {
            this.replyTo = replyTo;
        }

        /** Returns the effect that sends this message. */
        public <Event, State> ReplyEffect<Event, State> apply(Reply replyWithMessage) {
            return new ReplyEffect<>(EffectFactories.instance().reply(replyTo, replyWithMessage));
        }
    }

    /** The second parameter list of {@link #thenReply}. */
    public static final class ReplyFromState<Reply> {
        private final Effect<?, ?> effect;
        private final ActorRef<Reply> replyTo;

        private ReplyFromState(Effect<?, ?> effect, ActorRef<Reply> replyTo) {
            this.effect = effect;
            this.replyTo = replyTo;
        }

        /** Returns the effect that sends the result of this function, which must be pure. */
        public <Event, State> ReplyEffect<Event, State> apply(Function1<State, Reply> replyWithMessage) {
            return new ReplyEffect<>(effect.<Event, State>asJava().thenReply(replyTo, replyWithMessage::apply));
        }
    }
}
