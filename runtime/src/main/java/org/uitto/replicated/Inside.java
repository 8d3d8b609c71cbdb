package org.uitto.replicated;

import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.uitto.replicated.internal.Step;
import org.uitto.replicated.internal.Timer;

/**
 * What the engine needs of the types that users write with, and users do not: the one way in.
 *
 * @hidden
 */
@SuppressWarnings("InvalidBlockTag") // The tool that makes the Javadoc knows it.
public final class Inside {
    private Inside() {}

    /** An effect of {@code events} and {@code steps}. */
    public static <Event, State> Effect<Event, State> effect(List<Event> events, List<Step<State>> steps) {
        return new Effect<>(events, steps);
    }

    /** What {@code effect} replicates. */
    public static <Event> List<Event> events(Effect<Event, ?> effect) {
        return effect.events();
    }

    /** What follows once {@code effect} is committed, in order. */
    public static <State> List<Step<State>> steps(Effect<?, State> effect) {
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

    /** What {@code handler} does something about. */
    public static List<Class<? extends ReplicaSignal>> signals(SignalHandler<?> handler) {
        return handler.signals();
    }

    /** Has {@code handler} do what it does when {@code signal} happens. */
    public static <State> void signal(SignalHandler<State> handler, State state, ReplicaSignal signal) {
        handler.handle(state, signal);
    }

    /** Returns a handler that passes the state through {@code mapping} for each signal that it handles. */
    public static <State> SignalHandler<State> withState(SignalHandler<State> handler, UnaryOperator<State> mapping) {
        return handler.withState(mapping);
    }

    /** The timers that count, by their keys. */
    public static <Command> Map<Object, Timer<Command>> byKey(Timers<Command> timers) {
        return timers.byKey();
    }
}
