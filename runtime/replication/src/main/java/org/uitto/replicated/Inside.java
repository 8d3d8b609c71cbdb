package org.uitto.replicated;

import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;
import org.uitto.replicated.internal.effect.Timer;

/**
 * Internal API: gives the runtime access to package-private members of the public types. Not for users.
 *
 * @hidden
 */
@InternalApi
public final class Inside {
    private Inside() {}

    /** A behavior that overrides {@code tagsFor} whether or not it has tags. */
    public interface OptionalTagger {
        /** Returns whether its events may have tags. */
        boolean hasTagger();
    }

    /** An actor context that only receives the replicated behavior that is started in it. */
    public interface BehaviorCollector {
        /** Receives {@code behavior}. */
        void collect(ReplicatedBehavior<?, ?, ?> behavior);

        /** Returns the behavior that was received last; null if there is none yet. */
        @Nullable
        ReplicatedBehavior<?, ?, ?> collected();
    }

    /** Creates an effect from {@code events} and {@code steps}. */
    public static <Event, State> Effect<Event, State> effect(
            List<Event> events, List<PostCommitSideEffect<State>> steps) {
        return new Effect<>(events, steps);
    }

    /** Returns the events that {@code effect} persists. */
    public static <Event> List<Event> events(Effect<Event, ?> effect) {
        return effect.events();
    }

    /** Returns the side effects of {@code effect}, in order. */
    public static <State> List<PostCommitSideEffect<State>> steps(Effect<?, State> effect) {
        return effect.steps();
    }

    /** See {@link ReplicatedBehavior#emptyState()}. */
    public static <State> State emptyState(ReplicatedBehavior<?, ?, State> behavior) {
        return behavior.emptyState();
    }

    /** See {@link ReplicatedBehavior#commandHandler()}. */
    public static <Command, Event, State> CommandHandler<Command, Event, State> commandHandler(
            ReplicatedBehavior<Command, Event, State> behavior) {
        return behavior.commandHandler();
    }

    /** See {@link ReplicatedBehavior#eventHandler()}. */
    public static <Event, State> EventHandler<State, Event> eventHandler(ReplicatedBehavior<?, Event, State> behavior) {
        return behavior.eventHandler();
    }

    /** See {@link ReplicatedBehavior#signalHandler()}. */
    public static <State> SignalHandler<State> signalHandler(ReplicatedBehavior<?, ?, State> behavior) {
        return behavior.signalHandler();
    }

    /** See {@link ReplicatedBehavior#timers(Object)}. */
    public static <Command, State> Timers<Command> timers(ReplicatedBehavior<Command, ?, State> behavior, State state) {
        return behavior.timers(state);
    }

    /** Returns the signal types that {@code handler} handles. */
    public static List<Class<?>> signals(SignalHandler<?> handler) {
        return handler.signals();
    }

    /** Delivers {@code signal} to {@code handler}. */
    public static <State> void signal(SignalHandler<State> handler, State state, ReplicaSignal signal) {
        handler.handle(state, signal);
    }

    /** Delivers {@code signal} to {@code handler}, and returns whether that has a case for it. */
    public static <State> boolean offer(SignalHandler<State> handler, State state, Signal signal) {
        return handler.handle(state, signal);
    }

    /** Returns a handler that passes the state through {@code mapping} for each signal that it handles. */
    public static <State> SignalHandler<State> withState(SignalHandler<State> handler, UnaryOperator<State> mapping) {
        return handler.withState(mapping);
    }

    /** Returns a handler that leaves a signal unhandled unless {@code condition} holds. */
    public static <State> SignalHandler<State> onlyIf(
            SignalHandler<State> handler, BiPredicate<State, Signal> condition) {
        return handler.onlyIf(condition);
    }

    /** Returns the effective timers by key. */
    public static <Command> Map<Object, Timer<Command>> byKey(Timers<Command> timers) {
        return timers.byKey();
    }

    /** Sets what {@link PersistentBehavior#lastSequenceNumber()} returns. */
    public static void setSequenceNr(PersistentBehavior<?, ?, ?> behavior, long sequenceNr) {
        behavior.sequenceNr = sequenceNr;
    }

    /** Records that {@code behavior} was given a feature that has no effect, and returns it. */
    public static <B extends ReplicatedBehavior<?, ?, ?>> B ignore(B behavior, String feature) {
        if (!behavior.ignored.contains(feature)) {
            behavior.ignored =
                    Stream.concat(behavior.ignored.stream(), Stream.of(feature)).toList();
        }
        return behavior;
    }

    /** Returns the features that were {@linkplain #ignore ignored}. */
    public static List<String> ignored(ReplicatedBehavior<?, ?, ?> behavior) {
        return behavior.ignored;
    }
}
