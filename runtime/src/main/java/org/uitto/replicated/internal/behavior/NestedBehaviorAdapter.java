package org.uitto.replicated.internal.behavior;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Inside;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SignalHandler;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;

/**
 * A behavior that runs inside a hosting behavior, such as an entity. Translates its effects into effects of the host.
 * Not thread-safe.
 */
public final class NestedBehaviorAdapter<Command, Event, State> {
    /** Maps the results of the hosted behavior to the host's events. */
    public interface Host<Event, State, WholeEvent> {
        /** Returns whether {@code state} is final, so that the next event is applied to the empty state. */
        boolean isFinal(State state);

        /**
         * Wraps an event of the hosted behavior in a host event.
         *
         * @param before the state before the event
         * @param after the state after it
         */
        WholeEvent wrap(Event event, State before, State after);

        /**
         * Returns an additional host event to persist after the events that lead to {@code after}, if one is needed.
         */
        Optional<WholeEvent> additionalEvent(State after);

        /** Runs instead of stopping the replica when an effect requests a stop. */
        void stop();
    }

    private final State emptyState;
    private final DefensiveCopyBehavior<Command, Event, State> behavior;
    private final EventHandler<State, Event> eventHandler;
    private final @Nullable SignalHandler<State> signalHandler;
    private @Nullable CommandHandler<Command, Event, State> commandHandler;

    /** Wraps {@code behavior}, which must not be used elsewhere. */
    public NestedBehaviorAdapter(ReplicatedBehavior<Command, Event, State> behavior) {
        this(behavior, MutableStateCopier.exact(null));
    }

    /** Wraps {@code own} with the guard that all behaviors of the host share. */
    public NestedBehaviorAdapter(ReplicatedBehavior<Command, Event, State> own, MutableStateCopier guard) {
        this.behavior = new DefensiveCopyBehavior<>(own, guard, false);
        this.emptyState = Inside.emptyState(behavior);
        this.eventHandler = Inside.eventHandler(behavior);
        this.signalHandler = behavior.hasSignalHandler() ? Inside.signalHandler(behavior) : null;
    }

    /** Declares the final states: an event after one is applied to the empty state. */
    public void endAt(Predicate<State> isLast) {
        behavior.endAt(isLast);
    }

    /** Returns the state before the first event. */
    public State emptyState() {
        return emptyState;
    }

    /** Returns the declared class of the state, or {@code Object} if the behavior's class does not name one. */
    public Class<?> stateClass() {
        return BehaviorSerializabilityCheck.stateClass(behavior.guardedClass());
    }

    /** Returns the state after {@code event}. */
    public State apply(State state, Event event) {
        return eventHandler.apply(state, event);
    }

    /** Returns its timers; empty if the behavior never has any. */
    public Optional<NestedBehaviorTimers<Command, State>> timers() {
        return behavior.hasTimers() ? Optional.of(new NestedBehaviorTimers<>(behavior)) : Optional.empty();
    }

    /** Returns the signal types that it handles. */
    public List<Class<? extends ReplicaSignal>> signals() {
        return signalHandler == null ? List.of() : Inside.signals(signalHandler);
    }

    /** Delivers a signal with the committed {@code state}. */
    public void signal(State state, ReplicaSignal signal) {
        if (signalHandler != null) {
            Inside.signal(signalHandler, state, signal);
        }
    }

    /**
     * Handles {@code command}. Its side effects get the hosted behavior's state, not the host's.
     *
     * @param first runs before the other side effects, once everything that the handler saw is committed
     */
    public <WholeEvent, W> Effect<WholeEvent, W> handle(
            State state, Command command, Host<Event, State, WholeEvent> host, Optional<Runnable> first) {
        if (commandHandler == null) {
            commandHandler = Inside.commandHandler(behavior); // Created lazily, because followers never need it.
        }
        Effect<Event, State> effect = commandHandler.apply(state, command);
        State after = state;
        List<Event> own = Inside.events(effect);
        List<WholeEvent> events = new ArrayList<>(own.size() + 1);
        for (Event event : own) {
            State before = host.isFinal(after) ? emptyState : after;
            after = eventHandler.apply(before, event);
            events.add(host.wrap(event, before, after));
        }
        host.additionalEvent(after).ifPresent(events::add);
        List<PostCommitSideEffect<State>> ownSteps = Inside.steps(effect);
        List<PostCommitSideEffect<W>> steps = new ArrayList<>(ownSteps.size() + 1);
        first.ifPresent(run -> steps.add(new PostCommitSideEffect.Run<>(hostState -> run.run())));
        for (PostCommitSideEffect<State> step : ownSteps) {
            steps.add(wrap(step, after, host));
        }
        return Inside.effect(events, steps);
    }

    private static <State, W> PostCommitSideEffect<W> wrap(
            PostCommitSideEffect<State> step, State after, Host<?, ?, ?> host) {
        if (step instanceof PostCommitSideEffect.Run<State> run) {
            return new PostCommitSideEffect.Run<>(hostState -> run.callback().accept(after));
        } else if (step instanceof PostCommitSideEffect.Reply<State> reply) {
            return new PostCommitSideEffect.Reply<>(
                    reply.replyTo(), hostState -> reply.message().apply(after));
        }
        return new PostCommitSideEffect.Run<>(hostState -> host.stop());
    }

    /**
     * Returns instructions to make {@code behavior} serializable as a hosted behavior; empty if no problem was found.
     */
    public static Optional<String> missingClasses(ActorSystem<?> system, ReplicatedBehavior<?, ?, ?> behavior) {
        return BehaviorSerializabilityCheck.missingForHosted(system, behavior);
    }
}
