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
import org.uitto.replicated.internal.effect.Step;

/**
 * A replicated behavior that another one runs as a part of itself: what the part wants is said as an effect of the whole. Not
 * thread-safe.
 */
public final class HostedBehavior<Command, Event, State> {
    /** What a command of the part comes to in the whole. */
    public interface Whole<Event, State, WholeEvent> {
        /** Whether a state is the last one: an event behind it begins anew. */
        boolean isOver(State state);

        /**
         * What an event of the part is for the whole.
         *
         * @param before the state that it has happened to
         * @param after the state that has come of it
         */
        WholeEvent inWhole(Event event, State before, State after);

        /** What is to be kept in the whole beside these events, which lead to {@code after}. */
        Optional<WholeEvent> inAddition(State after);

        /** Is run, instead of the end of the replica, if that is what the effect asks for. */
        void stop();
    }

    private final State emptyState;
    private final GuardedBehavior<Command, Event, State> behavior;
    private final EventHandler<State, Event> eventHandler;
    private final @Nullable SignalHandler<State> signalHandler;
    private @Nullable CommandHandler<Command, Event, State> commandHandler;

    /** Runs {@code behavior}, which serves nothing else. */
    public HostedBehavior(ReplicatedBehavior<Command, Event, State> behavior) {
        this(behavior, StateGuard.exact(null));
    }

    /** Runs {@code own} with a guard that all parts of the whole share. */
    public HostedBehavior(ReplicatedBehavior<Command, Event, State> own, StateGuard guard) {
        this.behavior = new GuardedBehavior<>(own, guard, false);
        this.emptyState = Inside.emptyState(behavior);
        this.eventHandler = Inside.eventHandler(behavior);
        this.signalHandler = behavior.hasSignalHandler() ? Inside.signalHandler(behavior) : null;
    }

    /** Declares the states that are the last of this part: an event after one is applied to the empty state. */
    public void endAt(Predicate<State> isLast) {
        behavior.endAt(isLast);
    }

    /** The state before the first event. */
    public State emptyState() {
        return emptyState;
    }

    /** Returns the declared class of the state, or {@code Object} if the behavior's class does not name one. */
    public Class<?> stateClass() {
        return BehaviorClasses.stateClass(behavior.guardedClass());
    }

    /** The state after {@code event}. */
    public State apply(State state, Event event) {
        return eventHandler.apply(state, event);
    }

    /** Its timers; empty if it never has any. */
    public Optional<HostedTimers<Command, State>> timers() {
        return behavior.hasTimers() ? Optional.of(new HostedTimers<>(behavior)) : Optional.empty();
    }

    /** The signals that it does something about. */
    public List<Class<? extends ReplicaSignal>> signals() {
        return signalHandler == null ? List.of() : Inside.signals(signalHandler);
    }

    /** Tells it a signal; {@code state} is committed. */
    public void tell(State state, ReplicaSignal signal) {
        if (signalHandler != null) {
            Inside.signal(signalHandler, state, signal);
        }
    }

    /**
     * Handles {@code command}. What follows the events is given the state of this part, whatever the whole has become.
     *
     * @param first is run before all that follows, when what the handler saw is committed
     */
    public <WholeEvent, W> Effect<WholeEvent, W> handle(
            State state, Command command, Whole<Event, State, WholeEvent> whole, Optional<Runnable> first) {
        if (commandHandler == null) {
            commandHandler = Inside.commandHandler(behavior); // Most replicas never need it.
        }
        Effect<Event, State> effect = commandHandler.apply(state, command);
        State after = state;
        List<Event> own = Inside.events(effect);
        List<WholeEvent> events = new ArrayList<>(own.size() + 1);
        for (Event event : own) {
            State before = whole.isOver(after) ? emptyState : after;
            after = eventHandler.apply(before, event);
            events.add(whole.inWhole(event, before, after));
        }
        whole.inAddition(after).ifPresent(events::add);
        List<Step<State>> ownSteps = Inside.steps(effect);
        List<Step<W>> steps = new ArrayList<>(ownSteps.size() + 1);
        first.ifPresent(run -> steps.add(new Step.Run<>(all -> run.run())));
        for (Step<State> step : ownSteps) {
            steps.add(inWhole(step, after, whole));
        }
        return Inside.effect(events, steps);
    }

    private static <State, W> Step<W> inWhole(Step<State> step, State after, Whole<?, ?, ?> whole) {
        if (step instanceof Step.Run<State> run) {
            return new Step.Run<>(all -> run.callback().accept(after));
        } else if (step instanceof Step.Reply<State> reply) {
            return new Step.Reply<>(reply.replyTo(), all -> reply.message().apply(after));
        }
        return new Step.Run<>(all -> whole.stop());
    }

    /** What to do so that {@code behavior} can be a part of another one; empty if no class is known to be missing. */
    public static Optional<String> missingClasses(ActorSystem<?> system, ReplicatedBehavior<?, ?, ?> behavior) {
        return BehaviorClasses.missingForHosted(system, behavior);
    }
}
