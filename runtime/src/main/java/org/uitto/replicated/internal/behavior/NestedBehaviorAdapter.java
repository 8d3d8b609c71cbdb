package org.uitto.replicated.internal.behavior;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Signal;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Inside;
import org.uitto.replicated.NumberedEvent;
import org.uitto.replicated.PersistentBehavior;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SignalHandler;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;
import org.uitto.replicated.state.DurableStateBehavior;

/**
 * A behavior that runs inside a hosting behavior, such as an entity. Translates its effects into effects of the host.
 * Not thread-safe.
 */
public final class NestedBehaviorAdapter<Command, Event, State> {
    /** Maps the results of the hosted behavior to the host's events. */
    public interface Host<State, WholeEvent> {
        /** Returns the sequence number of the last event before the command; 0 if there is none. */
        long lastSequenceNr();

        /** Returns the persistence id that need not be stored with the events. */
        default String defaultPersistenceId() {
            return "";
        }

        /** Returns whether {@code state} is final, so that the next event is applied to the empty state. */
        boolean isFinal(State state);

        /** Returns a new event as it will be read from the log. */
        NumberedEvent asStored(NumberedEvent event);

        /**
         * Wraps an event of the hosted behavior in a host event.
         *
         * @param before the state before the event
         * @param after the state after it
         */
        WholeEvent wrap(NumberedEvent event, State before, State after);

        /**
         * Returns an additional host event to persist after the events that lead to {@code after}, if one is needed.
         */
        Optional<WholeEvent> additionalEvent(State after);
    }

    private final State emptyState;
    private final DefensiveCopyBehavior<Command, Event, State> behavior;
    private final EventHandler<State, Event> eventHandler;
    private final @Nullable SignalHandler<State> signalHandler;
    private final @Nullable StoredFormAdapter<Event, State> storedForm;
    private @Nullable CommandHandler<Command, Event, State> commandHandler;
    private boolean isApplying;
    private boolean isChanged;

    /** The events that have changed an {@linkplain #own owned} state, and that the host has not taken yet. */
    private @Nullable Queue<NumberedEvent> changes;

    /** Wraps {@code behavior}, which must not be used elsewhere. */
    public NestedBehaviorAdapter(ReplicatedBehavior<Command, Event, State> behavior) {
        this(behavior, MutableStateCopier.exact(null));
    }

    /** Wraps {@code own} with the guard that all behaviors of the host share. */
    public NestedBehaviorAdapter(ReplicatedBehavior<Command, Event, State> own, MutableStateCopier guard) {
        this.behavior = new DefensiveCopyBehavior<>(own, guard, false);
        this.storedForm = storedFormOf(own);
        this.emptyState = Inside.emptyState(behavior);
        this.eventHandler = Inside.eventHandler(behavior);
        this.signalHandler = behavior.hasSignalHandler() ? Inside.signalHandler(behavior) : null;
    }

    private static <Event, State> @Nullable StoredFormAdapter<Event, State> storedFormOf(
            ReplicatedBehavior<?, Event, State> behavior) {
        return behavior instanceof PersistentBehavior<?, Event, State> persistent
                ? new StoredFormAdapter<>(persistent)
                : null;
    }

    /** Returns whether it is a {@link PersistentBehavior}, which relies on the metadata of its events. */
    public boolean isPersistentBehavior() {
        return storedForm != null;
    }

    /** Returns whether its events are its states. */
    public boolean isDurableState() {
        return DurableStateBehavior.class.isAssignableFrom(behavior.guardedClass());
    }

    /** Sets the sequence number that the next call of a handler sees. */
    public void setSequenceNr(long sequenceNr) {
        if (storedForm != null) {
            storedForm.setSequenceNr(sequenceNr);
        }
    }

    /** Returns the stored form of {@code event}; see {@link Host#defaultPersistenceId()}. */
    public NumberedEvent toStored(Event event, long sequenceNr, String defaultPersistenceId) {
        return storedForm == null
                ? NumberedEvent.of(sequenceNr, event)
                : storedForm.toStored(event, sequenceNr, defaultPersistenceId);
    }

    /** Returns the events that the event handler gets for {@code stored}. */
    @SuppressWarnings("unchecked")
    public List<Event> eventsOf(NumberedEvent stored) {
        return storedForm == null ? List.of((Event) stored.event()) : storedForm.eventsOf(stored);
    }

    /** Returns the stored form of {@code state}. */
    public Object toSnapshot(State state) {
        return storedForm == null ? state : storedForm.toSnapshot(state);
    }

    /** Returns the state whose stored form is {@code stored}. */
    @SuppressWarnings({"unchecked", "NullAway"}) // A behavior's state may be null, like its empty state.
    public State fromSnapshot(Object stored) {
        return storedForm == null ? (State) stored : storedForm.fromSnapshot(stored);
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
    @SuppressWarnings("unchecked")
    public State apply(State state, NumberedEvent event) {
        if (changes != null && behavior.owns(state)) {
            changes.add(event);
        }
        if (storedForm == null) {
            return eventHandler.apply(state, (Event) event.event());
        }
        storedForm.setSequenceNr(event.sequenceNr());
        State after = state;
        for (Event each : storedForm.eventsOf(event)) {
            after = eventHandler.apply(after, each);
        }
        return after;
    }

    /** Returns a copy of {@code state} that its handlers change in place from now on. The host must {@linkplain #takeChange take} each change. */
    public State own(State state) {
        changes = new ArrayDeque<>(1);
        isChanged = false;
        return behavior.own(state);
    }

    /** Removes and returns the oldest event that was applied in place; null if there is none. */
    public @Nullable NumberedEvent takeChange() {
        return changes == null ? null : changes.poll();
    }

    /** Returns whether the owned state has a change that was not taken, as after a rejected command. */
    public boolean hasChanges() {
        return changes != null && (isChanged || !changes.isEmpty());
    }

    /** Records that the owned state may have a change without an event. */
    public void markChanged() {
        isChanged = true;
    }

    /** Abandons the owned state. */
    public void disown() {
        changes = null;
        behavior.disown();
    }

    /** Returns whether its event handler is running. */
    public boolean isApplying() {
        return isApplying;
    }

    /** See {@link PersistentBehavior#stashCapacity()}. */
    public Optional<Integer> stashCapacity() {
        return storedForm == null ? Optional.empty() : storedForm.stashCapacity();
    }

    /** Returns its timers; empty if the behavior never has any. */
    public Optional<Function<State, Timers<Command>>> timers() {
        return behavior.hasTimers() ? Optional.of(behavior::timers) : Optional.empty();
    }

    /** Returns the signal types that it handles. */
    public List<Class<?>> signals() {
        return signalHandler == null ? List.of() : Inside.signals(signalHandler);
    }

    /** Delivers a signal with the committed {@code state}, and returns whether the behavior has a handler for it. */
    public boolean signal(State state, Signal signal) {
        return signalHandler != null && Inside.offer(signalHandler, state, signal);
    }

    /**
     * Handles {@code command}. Its side effects get the hosted behavior's state, not the host's. The host carries out those that stop it or use its stash.
     *
     * @param first runs before the other side effects, once everything that the handler saw is committed
     */
    public <WholeEvent, W> Effect<WholeEvent, W> handle(
            State state, Command command, Host<State, WholeEvent> host, Optional<Runnable> first) {
        if (commandHandler == null) {
            commandHandler = Inside.commandHandler(behavior); // Created lazily, because followers never need it.
        }
        long sequenceNr = host.lastSequenceNr();
        setSequenceNr(sequenceNr);
        isChanged = true; // If the handler throws.
        Effect<Event, State> effect = commandHandler.apply(state, command);
        isChanged = false;
        State after = state;
        List<Event> own = behavior.owns(state)
                ? Inside.events(effect).stream().map(behavior::detach).toList()
                : Inside.events(effect);
        List<WholeEvent> events = new ArrayList<>(own.size() + 1);
        for (Event event : own) {
            State before = host.isFinal(after) ? emptyState : after;
            NumberedEvent stored = toStored(event, ++sequenceNr, host.defaultPersistenceId());
            isApplying = true;
            try {
                after = apply(before, host.asStored(stored));
            } finally {
                isApplying = false;
            }
            events.add(host.wrap(stored, before, after));
        }
        host.additionalEvent(after).ifPresent(events::add);
        List<PostCommitSideEffect<State>> ownSteps = Inside.steps(effect);
        List<PostCommitSideEffect<W>> steps = new ArrayList<>(ownSteps.size() + 1);
        first.ifPresent(run -> steps.add(new PostCommitSideEffect.Run<>(hostState -> run.run(), true)));
        for (PostCommitSideEffect<State> step : ownSteps) {
            steps.add(wrap(step, after, sequenceNr));
        }
        return Inside.effect(events, steps);
    }

    @SuppressWarnings("unchecked") // The other steps do not use the state.
    private <W> PostCommitSideEffect<W> wrap(PostCommitSideEffect<State> step, State after, long sequenceNr) {
        if (step instanceof PostCommitSideEffect.Run<State> run) {
            return new PostCommitSideEffect.Run<>(hostState -> {
                setSequenceNr(sequenceNr);
                run.callback().accept(after);
            });
        } else if (step instanceof PostCommitSideEffect.Reply<State> reply) {
            return new PostCommitSideEffect.Reply<>(reply.replyTo(), hostState -> {
                setSequenceNr(sequenceNr);
                Object message = reply.message().apply(after);
                return behavior.owns(after) ? behavior.detach(message) : message;
            });
        }
        return (PostCommitSideEffect<W>) step;
    }

    /**
     * Returns instructions to make {@code behavior} serializable as a hosted behavior; empty if no problem was found.
     */
    public static Optional<String> missingClasses(ActorSystem<?> system, ReplicatedBehavior<?, ?, ?> behavior) {
        StoredFormAdapter<?, ?> storedForm = storedFormOf(behavior);
        return storedForm != null && storedForm.hasAdapters()
                ? Optional.empty() // The stored classes are not declared.
                : BehaviorSerializabilityCheck.missingForHosted(system, behavior);
    }

    /** Returns whether {@code behavior} overrides {@code tagsFor}, has a tagger, or is a durable state behavior with a tag. */
    public static boolean hasTags(ReplicatedBehavior<?, ?, ?> behavior) {
        if (behavior instanceof DurableStateBehavior<?, ?> durable) {
            return !durable.tag().isEmpty();
        } else if (behavior instanceof Inside.OptionalTagger optional) {
            return optional.hasTagger();
        }
        return behavior instanceof PersistentBehavior
                && Arrays.stream(behavior.getClass().getMethods())
                        .anyMatch(method -> method.getName().equals("tagsFor")
                                && method.getDeclaringClass() != PersistentBehavior.class);
    }

    /**
     * Returns {@code behavior}, which is about to start as a single replicated actor.
     *
     * @throws IllegalArgumentException if it has tags or adapters, which only a host supports
     */
    public static <B extends ReplicatedBehavior<?, ?, ?>> B requireStandalone(B behavior) {
        StoredFormAdapter<?, ?> storedForm = storedFormOf((ReplicatedBehavior<?, ?, ?>) behavior);
        if (storedForm != null && (storedForm.hasAdapters() || hasTags(behavior))) {
            throw new IllegalArgumentException(
                    behavior.getClass().getName() + " has tags, an event adapter or a snapshot adapter, which a single"
                            + " replicated actor does not support. Start it with ClusterSharding.init, as an entity with a fixed id.");
        }
        return behavior;
    }
}
