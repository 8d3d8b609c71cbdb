package org.uitto.replicated.internal.behavior;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Signal;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.FinalStateAware;
import org.uitto.replicated.Inside;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.RestoreAware;
import org.uitto.replicated.SignalHandler;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.codec.NumberedEvent;
import org.uitto.replicated.internal.codec.SerializedEvent;
import org.uitto.replicated.internal.copy.ChangeDetector;
import org.uitto.replicated.internal.copy.Immutability;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;
import org.uitto.replicated.internal.effect.PostCommitSideEffect.Send;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.state.DurableStateBehavior;

/**
 * Runs the handlers of one behavior instance, and is the only class that does. Leaders, followers, rebuilds, imports and the test kits
 * all use it, so they agree on the empty state, the numbering of events and deletion. Not thread-safe.
 *
 * <p>{@link #handle} has four phases. It calls the command handler, copies everything that the handler has passed out, applies the
 * events, and computes the replies. So no later phase can change an event or a message, and a reply never sees a later command.
 */
@SuppressWarnings("ReferenceEquality") // A state that needs no copy is the identical object.
public final class HandlerRunner<Command, Event, State> {
    private static final long NOT_OWNED = -1;
    private static final long UNKNOWN = -2;

    private final ReplicatedBehavior<Command, Event, State> behavior;
    private final StateIsolation<Event, State> isolation;
    private final @Nullable SignalHandler<State> signalHandler;
    private final @Nullable StoredFormAdapter<Event, State> storedForm;
    private final boolean isDeletable;
    private final boolean isEntity;
    private final boolean sendsImmediately;
    private @Nullable CommandHandler<Command, Event, State> commandHandler;
    private boolean isApplying;

    /** The number of the last event in the owned state; {@link #UNKNOWN} while the event handler runs on it, and after that has failed. */
    private long ownedSequenceNr = NOT_OWNED;

    /**
     * The effect of a command handler, with copies of its events and messages.
     *
     * @param given the state that the handler got, and that its callbacks may have captured
     */
    private record Call<Event, State>(
            List<Event> events,
            List<PostCommitSideEffect<State>> parts,
            State given,
            EffectFreezer<Event, State> freezer) {}

    HandlerRunner(
            ReplicatedBehavior<Command, Event, State> behavior,
            MutableStateCopier copier,
            boolean isEntity,
            boolean sendsImmediately) {
        this.behavior = behavior;
        this.isolation = new StateIsolation<>(behavior, copier);
        this.storedForm = isEntity ? StoredFormAdapter.of(behavior) : null;
        this.isDeletable = isEntity && behavior instanceof FinalStateAware;
        this.signalHandler = isolation.declared.hasSignalHandler()
                ? Inside.withState(Inside.signalHandler(behavior), isolation::forCallback)
                : null;
        this.commandHandler = isEntity ? null : Inside.commandHandler(behavior); // Followers never need an entity's.
        this.isEntity = isEntity;
        this.sendsImmediately = sendsImmediately;
    }

    /** Returns the runner of an entity. {@code behavior} must not be used elsewhere. */
    public static <Command, Event, State> HandlerRunner<Command, Event, State> ofEntity(
            ReplicatedBehavior<Command, Event, State> behavior, MutableStateCopier copier) {
        return new HandlerRunner<>(behavior, copier, true, false);
    }

    /** Returns the runner of an entity that is only inspected. */
    public static <Command, Event, State> HandlerRunner<Command, Event, State> ofEntity(
            ReplicatedBehavior<Command, Event, State> behavior) {
        return ofEntity(behavior, MutableStateCopier.exact(null));
    }

    /**
     * Returns the runner of a single actor, which has no adapters or sequence numbers, and is never deleted.
     *
     * @param sendsImmediately whether the messages of a command handler's {@code tell} leave at once, for a caller that runs no steps
     */
    public static <Command, Event, State> HandlerRunner<Command, Event, State> ofActor(
            ReplicatedBehavior<Command, Event, State> behavior, MutableStateCopier copier, boolean sendsImmediately) {
        return new HandlerRunner<>(behavior, copier, false, sendsImmediately);
    }

    /**
     * Handles a command. Throws what its command handler or event handler throws.
     *
     * @param defaultPersistenceId the persistence id that need not be stored with the events
     * @param readBack returns a stored event as it will be read from the log, or a {@link SerializedEvent} with that
     * @return a decision whose state is that after the last event, even if it is a deleted one
     */
    public Decision<AppliedEvent<State>, State> handle(
            Life<State> life, Command command, String defaultPersistenceId, UnaryOperator<Object> readBack) {
        return handle(life, command, defaultPersistenceId, readBack, Function.identity(), DeterminismCheck.NONE);
    }

    /** Handles a command, and keeps only what {@code kept} selects from each event. The state after each may be a large copy. */
    public <Kept> Decision<Kept, State> handle(
            Life<State> life,
            Command command,
            String defaultPersistenceId,
            UnaryOperator<Object> readBack,
            Function<AppliedEvent<State>, Kept> kept,
            DeterminismCheck determinism) {
        Call<Event, State> call = callCommandHandler(life, command);

        List<Kept> events = new ArrayList<>(call.events.size());
        List<NumberedEvent> eventsOfFirstLife = new ArrayList<>();
        boolean updatesCaptured = call.given != life.state() && hasCallback(call.parts);
        Life<State> current = life;
        Life<State> last = life;
        for (Event event : call.events) {
            NumberedEvent stored = toStored(event, current.sequenceNr() + 1, defaultPersistenceId);
            AppliedEvent<State> applied =
                    !isolation.declared.logsStates() && event != null && determinism.isDue(event.getClass())
                            ? applyTwice(current, stored, readBack, event.getClass(), determinism)
                            : apply(current, stored, readBack);
            events.add(kept.apply(applied));
            if (isolation.hasNewView(applied.state(), event)) {
                requireNoStaleView(applied.state(), call.events.subList(events.size(), call.events.size()));
            }
            if (updatesCaptured) {
                eventsOfFirstLife.add(applied.readBack());
                updatesCaptured = !applied.endsLife();
            }
            last = new Life<>(applied.state(), applied.event().sequenceNr());
            current = applied.endsLife() ? newLife() : last;
        }
        if (isolation.copier.isChangedInPlace()) {
            updateCapturedState(call.given, eventsOfFirstLife);
        }
        call.freezer.uncopied.forEach(detector -> requireUnchanged(detector, command));
        return decide(events, last, call.parts, call.freezer);
    }

    /** Applies a new event to a copy of the state first, and requires the same result of both. */
    private AppliedEvent<State> applyTwice(
            Life<State> life,
            NumberedEvent event,
            UnaryOperator<Object> readBack,
            Class<?> type,
            DeterminismCheck check) {
        State given = isolation.owns(life.state())
                ? isolation.copier.copy(life.state(), isolation.declared.state())
                : life.state();
        State first =
                apply(new Life<>(given, life.sequenceNr()), event, readBack).state();
        check.awaitLaterTime(behavior.getClass(), type);
        AppliedEvent<State> applied = apply(life, event, readBack);
        check.requireSame(
                behavior.getClass(),
                type,
                first,
                applied.state(),
                MutationCheck.withoutCaches(isolation.copier, first));
        return applied;
    }

    private void requireUnchanged(ChangeDetector uncopied, Command command) {
        uncopied.firstChange().ifPresent(change -> {
            throw isolation.copier.refusal(
                    "The event handler of " + behavior.getClass().getName() + " changes "
                            + change.name() + ", to which an event or a message of "
                            + command.getClass().getName()
                            + " refers, and whose class cannot be copied; nothing was persisted. Pass a copy in the command handler.");
        });
    }

    private void requireNoStaleView(State state, List<Event> events) {
        if (!isolation.copier.viewsOfParts().isEmpty()) {
            new MutationCheck<>(behavior.getClass(), isolation, this::isDeleted)
                    .requireNoChangeOfSharedObjects(state, events);
        }
    }

    private Call<Event, State> callCommandHandler(Life<State> life, Command command) {
        State state = life.state();
        setSequenceNr(life.sequenceNr());
        isolation.copier.views.update(behavior.getClass(), isolation.emptyState, isolation.declared.state());
        Optional<Call<Event, State>> unchanged = isolation.withoutCopy(state, () -> call(state, command, true));
        if (unchanged.isPresent()) {
            requireNoStaleView(state, unchanged.get().events);
            return unchanged.get();
        }
        State given = isolation.forCall(state);
        if (given == state) {
            return call(state, command, false);
        }
        ChangeDetector changes = new ChangeDetector(given, isolation.declared.state());
        Call<Event, State> call = call(given, command, true);
        new MutationCheck<>(behavior.getClass(), isolation, this::isDeleted)
                .require(state, given, changes, command, call.events);
        return call;
    }

    /** Passes the group's restores to a behavior that asks for them. */
    public void giveRestores(List<Integer> ids) {
        if (behavior instanceof RestoreAware aware) {
            aware.onRestores(ids);
        }
    }

    /** Calls the command handler, and freezes what leaves it. */
    private Call<Event, State> call(State given, Command command, boolean isMutable) {
        if (commandHandler == null) {
            commandHandler = Inside.commandHandler(behavior);
        }
        Effect<Event, State> effect = HeldReplies.handle(commandHandler, given, command, sendsImmediately);
        EffectFreezer<Event, State> freezer = new EffectFreezer<>(isolation, given, isMutable);
        return new Call<>(freezer.events(Inside.events(effect)), freezer.parts(Inside.steps(effect)), given, freezer);
    }

    private static boolean hasCallback(List<? extends PostCommitSideEffect<?>> parts) {
        for (PostCommitSideEffect<?> part : parts) {
            if (part instanceof PostCommitSideEffect.Run || part instanceof PostCommitSideEffect.Reply) {
                return true;
            }
        }
        return false;
    }

    /** Applies the events to the copy that the command handler got. In Pekko, a callback that has captured it sees their changes. */
    private void updateCapturedState(State captured, List<NumberedEvent> events) {
        State state = captured;
        for (NumberedEvent event : events) {
            state = callEventHandler(state, event, true);
        }
    }

    /**
     * Computes the replies from the state {@code after} the events, and binds the callbacks to it. A reply that follows a callback may use
     * its results, so it is computed when it is needed. A state that is changed in place stays as it is until then, because the next
     * command of its entity waits for the callback.
     */
    private <Kept> Decision<Kept, State> decide(
            List<Kept> events,
            Life<State> after,
            List<PostCommitSideEffect<State>> parts,
            EffectFreezer<Event, State> freezer) {
        List<Send<?>> messages = List.of();
        List<Step> steps = new ArrayList<>(parts.size());
        boolean isConsumed = true;
        boolean followsCallback = false;
        for (PostCommitSideEffect<State> part : parts) {
            switch (part) {
                case PostCommitSideEffect.Reply<State> reply -> {
                    Supplier<Object> message = () -> {
                        setSequenceNr(after.sequenceNr());
                        return freezer.reply(isolation.compute(after.state(), reply::messageFor));
                    };
                    ActorRef<Object> target = HeldReplies.unwrap(reply.replyTo());
                    steps.add(followsCallback ? Step.Reply.deferred(target, message) : Step.Reply.of(target, message));
                }
                case PostCommitSideEffect.Run<State> run -> {
                    followsCallback = true;
                    steps.add(new Step.Callback(
                            () -> {
                                setSequenceNr(after.sequenceNr());
                                HeldReplies.runFreezing(
                                        isolation.owns(after.state()) ? freezer::reply : UnaryOperator.identity(),
                                        () -> isolation.run(after.state(), run.callback()));
                            },
                            false));
                }
                case Send<State> send -> {
                    messages = messages.isEmpty() ? new ArrayList<>() : messages;
                    messages.add(send);
                }
                case PostCommitSideEffect.Constant<State> constant -> {
                    Step step = constant.step();
                    steps.add(step);
                    isConsumed &= step != Step.Control.STASH && !(step instanceof Step.Unhandled);
                }
            }
        }
        return new Decision<>(
                events, after.state(), messages, steps, isConsumed, Decision.EXEMPT, null, Long.MAX_VALUE, false);
    }

    /** Returns the life of an entity that has no events, or has been deleted. */
    public Life<State> newLife() {
        return new Life<>(emptyState(), 0);
    }

    /** Returns the life that continues from {@code state}, whose events are not known. */
    public Life<State> lifeFrom(State state) {
        return isDeleted(state) ? newLife() : new Life<>(state, 0);
    }

    /** Returns the life that the next event belongs to. */
    public Life<State> lifeAfter(AppliedEvent<State> applied) {
        return applied.endsLife()
                ? newLife()
                : new Life<>(applied.state(), applied.event().sequenceNr());
    }

    /** Applies a stored event, which keeps its number. Throws what the event handler throws. */
    public AppliedEvent<State> apply(Life<State> life, NumberedEvent event) {
        return apply(life.state(), event, event);
    }

    /** Like {@link #apply(Life, NumberedEvent)}, for an event that is not in the log yet. */
    public AppliedEvent<State> apply(Life<State> life, NumberedEvent event, UnaryOperator<Object> readBack) {
        Object read = readBack.apply(event.event());
        if (read instanceof SerializedEvent serialized) {
            return apply(life.state(), event.withBytes(serialized.bytes()), event.withEvent(serialized.readBack()));
        }
        return apply(life.state(), event, read == event.event() ? event : event.withEvent(read));
    }

    @SuppressWarnings("unchecked") // An import has checked the class of the state.
    private AppliedEvent<State> apply(State state, NumberedEvent event, NumberedEvent readBack) {
        if (readBack.event() instanceof StateReplacement replacement) {
            State replaced = (State) replacement.state();
            return new AppliedEvent<>(event, readBack, replaced, isDeleted(replaced), false);
        }
        boolean isInPlace = isolation.owns(state);
        ownedSequenceNr = isInPlace ? UNKNOWN : ownedSequenceNr;
        State after = callEventHandler(state, readBack, false);
        if (after == null && isEntity && !isPersistentBehavior()) { // It could be written, but not read back.
            throw new IllegalStateException(
                    "The event handler of " + behavior.getClass().getName()
                            + " returned null for " + event.event().getClass().getName()
                            + ". An entity always has a state; to delete it, let its behavior implement Deletable.");
        }
        ownedSequenceNr = isInPlace ? event.sequenceNr() : ownedSequenceNr;
        return new AppliedEvent<>(event, readBack, after, isDeleted(after), isInPlace);
    }

    private State callEventHandler(State state, NumberedEvent stored, boolean isPrivate) {
        setSequenceNr(stored.sequenceNr());
        isApplying = true;
        try {
            State after = state;
            for (Event event : eventsOf(stored)) {
                // An event handler may have returned the constant empty state, which is never private.
                after = isPrivate && after != emptyState()
                        ? isolation.applyInPlace(after, event)
                        : isolation.apply(after, event);
            }
            return after;
        } finally {
            isApplying = false;
        }
    }

    /** Applies events of a single actor that were just read from the log. */
    public State applyAll(State state, List<Event> events) {
        return isolation.applyAll(state, events);
    }

    /** Calls a pure function with a state, which it cannot change. */
    public Object compute(State state, Function<State, Object> function) {
        return isolation.compute(state, function);
    }

    /** Returns true if no function can change {@code state}, so that several may share it. */
    public static boolean isImmutable(@Nullable Object state) {
        return state == null || Immutability.isImmutable(state);
    }

    /** Returns whether its event handler is running. */
    public boolean isApplying() {
        return isApplying;
    }

    /** Returns the state before the first event. */
    public State emptyState() {
        return isolation.emptyState;
    }

    /** Returns whether an entity in {@code state} is deleted. */
    @SuppressWarnings("unchecked") // A behavior implements it for its own state.
    public boolean isDeleted(@Nullable State state) {
        return isDeletable
                && (state == null
                        ? ((FinalStateAware<State>) behavior).isDeletedWhenNull()
                        : ((FinalStateAware<State>) behavior).isDeleted(state));
    }

    /** Returns whether nothing looks at a state once the next event has been applied to it. */
    public boolean mayChangeInPlace() {
        return isPersistentBehavior() && !isDurableState() && !hasTimers() && !isDeletable;
    }

    /** Returns a copy of the state of {@code life}, which the handlers change in place from now on. */
    public State own(Life<State> life) {
        ownedSequenceNr = life.sequenceNr();
        return isolation.own(life.state());
    }

    /** Returns whether there is an owned state that differs from the one after event {@code sequenceNr}, as after a failed handler. */
    public boolean hasChangesAfter(long sequenceNr) {
        return ownedSequenceNr != NOT_OWNED && ownedSequenceNr != sequenceNr;
    }

    /** Abandons the owned state. */
    public void disown() {
        ownedSequenceNr = NOT_OWNED;
        isolation.disown();
    }

    /** Returns whether the behavior ever has timers. */
    public boolean hasTimers() {
        return isolation.declared.hasTimers();
    }

    /** Returns the timers that are active in {@code state}. An entity has none in a null state or a deleted one. */
    public Timers<Command> timers(State state) {
        if (isEntity && (state == null || isDeleted(state))) {
            return Timers.none();
        }
        return Inside.timers(behavior, hasTimers() ? isolation.forCallback(state) : state);
    }

    /** Returns whether it is a {@link PersistentBehavior}, which relies on the metadata of its events. */
    public boolean isPersistentBehavior() {
        return storedForm != null;
    }

    /** Returns whether its events are its states. */
    public boolean isDurableState() {
        return DurableStateBehavior.class.isAssignableFrom(behavior.getClass());
    }

    /** Returns whether each event of a class of behaviors replaces the whole state. Records are named, because they are in a later module. */
    public static boolean logsStates(Class<?> type) {
        Class<?> parent = type.getSuperclass();
        return DurableStateBehavior.class.isAssignableFrom(type)
                || (parent != null && parent.getName().equals("org.uitto.entity.records.RecordBehavior"));
    }

    /** Sets the sequence number that the next call of a handler sees. */
    public void setSequenceNr(long sequenceNr) {
        if (storedForm != null) {
            storedForm.setSequenceNr(sequenceNr);
        }
    }

    /** Returns the stored form of {@code event}. */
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

    public boolean hasSnapshotAdapter() {
        return storedForm != null && storedForm.adaptsSnapshots();
    }

    /** Returns the state whose stored form is {@code stored}. */
    @SuppressWarnings({"unchecked", "NullAway"}) // A behavior's state may be null, like its empty state.
    public State fromSnapshot(Object stored) {
        return storedForm == null ? (State) stored : storedForm.fromSnapshot(stored);
    }

    /** Returns the declared class of the state, or {@code Object} if the behavior's class does not name one. */
    public Class<?> stateClass() {
        return behavior instanceof StateClassProvider provider
                ? provider.declaredStateClass()
                : BehaviorSerializabilityCheck.stateClass(behavior.getClass());
    }

    /** See {@link PersistentBehavior#stashCapacity()}. */
    public Optional<Integer> stashCapacity() {
        return storedForm == null ? Optional.empty() : storedForm.stashCapacity();
    }

    /** Returns the signal types that it handles. */
    public List<Class<?>> signals() {
        return signalHandler == null ? List.of() : Inside.signals(signalHandler);
    }

    /** Delivers a signal with the committed {@code state}, and returns whether the behavior has a handler for it. */
    public boolean signal(State state, Signal signal) {
        return signalHandler != null && Inside.offer(signalHandler, state, signal);
    }
}
