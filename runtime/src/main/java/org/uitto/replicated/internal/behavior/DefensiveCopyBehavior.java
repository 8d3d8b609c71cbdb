package org.uitto.replicated.internal.behavior;

import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ClassFields;
import org.uitto.kryo.internal.ValueDiff;
import org.uitto.log.Lineage;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Inside;
import org.uitto.replicated.LineageAware;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SignalHandler;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.copy.ChangeDetector;
import org.uitto.replicated.internal.copy.ChangeDetector.Change;
import org.uitto.replicated.internal.copy.DeclaredType;
import org.uitto.replicated.internal.copy.Immutability;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;

/**
 * Adapts an application's behavior to what the engine assumes: states and events never change, and a command handler reveals nothing.
 * Each callback gets its state from a {@link MutableStateCopier}, and {@link HeldReplies} defers the messages of command handlers. Not
 * thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // A state that needs no copy is the identical object.
public final class DefensiveCopyBehavior<Command, Event, State> extends ReplicatedBehavior<Command, Event, State>
        implements LineageAware {
    /**
     * What is known about a behavior class.
     *
     * @param changedConstant the constant empty state that a handler has tried to change, in any group of this process
     */
    private record Declarations(
            DeclaredType event,
            DeclaredType state,
            boolean hasTimers,
            boolean hasSignalHandler,
            AtomicReference<Object> changedConstant) {}

    private static final ClassValue<Declarations> DECLARATIONS = new ClassValue<>() {
        @Override
        protected Declarations computeValue(Class<?> behavior) {
            boolean hasTimers = false;
            boolean hasSignalHandler = false;
            Map<Type, Type> arguments = new HashMap<>();
            for (Class<?> type = behavior; type != ReplicatedBehavior.class; type = type.getSuperclass()) {
                hasTimers |= declares(type, "timers", Timers.class);
                hasSignalHandler |= declares(type, "signalHandler", SignalHandler.class);
                bindArguments(type, arguments);
            }
            return new Declarations(
                    argument(arguments, 1),
                    argument(arguments, 2),
                    hasTimers,
                    hasSignalHandler,
                    new AtomicReference<>());
        }

        private boolean declares(Class<?> type, String name, Class<?> returned) {
            return Arrays.stream(type.getDeclaredMethods())
                    .anyMatch(method -> method.getName().equals(name) && method.getReturnType() == returned);
        }

        /** Adds the types that {@code type} passes to the type parameters of its superclass. */
        private void bindArguments(Class<?> type, Map<Type, Type> arguments) {
            if (type.getGenericSuperclass() instanceof ParameterizedType generic) {
                Type[] passed = generic.getActualTypeArguments();
                for (int i = 0; i < passed.length; i++) {
                    arguments.put(
                            type.getSuperclass().getTypeParameters()[i], arguments.getOrDefault(passed[i], passed[i]));
                }
            }
        }

        private DeclaredType argument(Map<Type, Type> arguments, int index) {
            Type argument = arguments.get(ReplicatedBehavior.class.getTypeParameters()[index]);
            return argument == null ? DeclaredType.UNKNOWN : DeclaredType.of(argument);
        }
    };

    /** Ignores a field that Jackson skips, and an empty collection that a getter has put in place of null. */
    private static final ValueDiff.Rules WITHOUT_CACHES = new ValueDiff.Rules() {
        @Override
        public boolean compares(Field field, Object replayed, Object live) {
            Object value = ClassFields.read(field, live);
            boolean isEmpty = (value instanceof Collection<?> collection && collection.isEmpty())
                    || (value instanceof Map<?, ?> map && map.isEmpty());
            return ClassFields.isSerialized(field)
                    && !(isEmpty && ClassFields.read(field, replayed) == null)
                    && Arrays.stream(field.getAnnotations())
                            .noneMatch(each ->
                                    each.annotationType().getSimpleName().equals("JsonIgnore"));
        }
    };

    private final ReplicatedBehavior<Command, Event, State> behavior;
    private final MutableStateCopier guard;
    private final Declarations declared;
    private final boolean sendsImmediately;
    private final EventHandler<State, Event> ownEventHandler;
    private Predicate<State> isLast = state -> false;
    private @Nullable State empty;

    /** The state that handlers may change in place, because nothing else refers to it. */
    private @Nullable State owned;

    /** An immutable state with long persistent collections, which saves scanning them in its successors. */
    private @Nullable State scanned;

    DefensiveCopyBehavior(
            ReplicatedBehavior<Command, Event, State> behavior, MutableStateCopier guard, boolean sendsImmediately) {
        this.behavior = behavior;
        this.guard = guard;
        this.declared = DECLARATIONS.get(behavior.getClass());
        this.sendsImmediately = sendsImmediately;
        this.ownEventHandler = Inside.eventHandler(behavior);
    }

    /** Guards {@code behavior}. */
    public static <Command, Event, State> DefensiveCopyBehavior<Command, Event, State> of(
            ReplicatedBehavior<Command, Event, State> behavior, MutableStateCopier guard) {
        return new DefensiveCopyBehavior<>(behavior, guard, false);
    }

    /**
     * Like {@link #of}, for a caller that runs no side effects: messages that a command handler sends with {@code tell}
     * are sent immediately.
     */
    public static <Command, Event, State> ReplicatedBehavior<Command, Event, State> withoutSteps(
            ReplicatedBehavior<Command, Event, State> behavior, MutableStateCopier guard) {
        return new DefensiveCopyBehavior<>(behavior, guard, true);
    }

    Class<?> guardedClass() {
        return behavior.getClass();
    }

    boolean hasTimers() {
        return declared.hasTimers;
    }

    boolean hasSignalHandler() {
        return declared.hasSignalHandler;
    }

    @Override
    public void onLineage(Lineage lineage) {
        if (behavior instanceof LineageAware aware) {
            aware.onLineage(lineage);
        }
    }

    @Override
    protected State emptyState() {
        State state = Inside.emptyState(behavior);
        empty = state;
        return state;
    }

    @Override
    protected CommandHandler<Command, Event, State> commandHandler() {
        CommandHandler<Command, Event, State> handler = Inside.commandHandler(behavior);
        return (state, command) -> handle(handler, state, command);
    }

    private Effect<Event, State> handle(CommandHandler<Command, Event, State> handler, State state, Command command) {
        if (isConstant(state)) {
            Optional<Effect<Event, State>> effect = ChangeDetector.unlessChanged(
                    state,
                    declared.state,
                    declared.changedConstant,
                    () -> HeldReplies.handle(handler, state, command, sendsImmediately));
            if (effect.isPresent()) {
                return withGuardedSteps(effect.get(), () -> {});
            }
        }
        State given = forCall(state, command);
        if (given == state) {
            return withGuardedSteps(HeldReplies.handle(handler, state, command, sendsImmediately), () -> {});
        }
        ChangeDetector detector = new ChangeDetector(given, declared.state);
        Effect<Event, State> effect = HeldReplies.handle(handler, given, command, sendsImmediately);
        Optional<Change> change = detector.firstChange();
        if (change.isPresent()) {
            guard.changed(true, command, state, given, change.get());
            requireEventsRepeat(change.get(), state, given, command, Inside.events(effect));
        }
        if (guard.hasSharedObjects()
                || guard.mayShareAndChange(command, Inside.events(effect).size())) {
            requireNoChangeOfSharedObjects(state, Inside.events(effect));
        }
        return withGuardedSteps(effect, new CapturedState(given, Inside.events(effect)));
    }

    /** A change by a command handler is harmless only if the events lead to the same state without it. */
    private void requireEventsRepeat(Change change, State state, State changed, Command command, List<Event> events) {
        State replayed = state;
        State live = changed;
        for (Event event : events) {
            replayed = apply(replayed, event);
            live = apply(live, event);
        }
        if (ValueDiff.find(replayed, live, WITHOUT_CACHES).isPresent()) {
            throw guard.refusal("The command handler of " + name() + " changes " + change.name() + " on "
                    + command.getClass().getName()
                    + ". Only events are replicated, so the change would be lost; nothing was persisted. Persist an event"
                    + " and make the change in the event handler, or declare the field transient if it is a cache.");
        }
    }

    /** Copies and snapshots split an object that a state holds twice, so a change would reach only one of the two places. */
    private void requireNoChangeOfSharedObjects(State state, List<Event> events) {
        State current = state;
        for (Event event : events) {
            current = isLast.test(current) ? Inside.emptyState(behavior) : current;
            if (current == null || isConstant(current)) {
                current = apply(current, event);
                continue;
            }
            State copy = guard.copy(current, declared.state);
            ChangeDetector detector = new ChangeDetector(copy, declared.state);
            current = ownEventHandler.apply(copy, guard.copyOfEvent(event, declared.event));
            Optional<Change> change = guard.changeOfSharedObject(detector);
            if (change.isPresent()) {
                throw guard.refusal("The event handler of " + name() + " changes "
                        + change.get().name() + " on " + event.getClass().getName()
                        + ", in an object that the state holds in several places: " + guard.sharedPlaces()
                        + ". A snapshot stores each place separately, so they would diverge; nothing was persisted. Keep the"
                        + " object in one place and refer to it by key.");
            }
        }
    }

    private String name() {
        return behavior.getClass().getName();
    }

    /** @param first is run before each callback of the effect */
    private Effect<Event, State> withGuardedSteps(Effect<Event, State> effect, Runnable first) {
        List<PostCommitSideEffect<State>> own = Inside.steps(effect);
        if (own.size() == 1) {
            return Inside.effect(Inside.events(effect), List.of(guarded(own.get(0), first)));
        }
        List<PostCommitSideEffect<State>> steps = new ArrayList<>(own.size());
        own.forEach(step -> steps.add(guarded(step, first)));
        return Inside.effect(Inside.events(effect), steps);
    }

    private PostCommitSideEffect<State> guarded(PostCommitSideEffect<State> step, Runnable first) {
        boolean needsNoCopy = declared.state.isImmutable() || HeldReplies.isHeldMessage(step);
        if (step instanceof PostCommitSideEffect.Reply<State> reply) {
            return new PostCommitSideEffect.Reply<>(
                    HeldReplies.unwrap(reply.replyTo()),
                    needsNoCopy
                            ? reply.message()
                            : state -> {
                                first.run();
                                return reply.message().apply(forCallback(state));
                            });
        } else if (step instanceof PostCommitSideEffect.Run<State> run && !needsNoCopy) {
            return new PostCommitSideEffect.Run<>(state -> {
                first.run();
                run.callback().accept(forCallback(state));
            });
        }
        return step;
    }

    /**
     * Applies the events of a command to the copy that its handler got. Callbacks may have captured that copy, and in Pekko they would
     * see it as the event handler has changed it.
     */
    private final class CapturedState implements Runnable {
        private final State captured;
        private List<Event> events;

        CapturedState(State captured, List<Event> events) {
            this.captured = captured;
            this.events = events;
        }

        @Override
        public void run() {
            List<Event> due = guard.isChangedInPlace() ? events : List.of();
            events = List.of();
            State current = captured;
            for (int i = 0; i < due.size() && (i == 0 || !isLast.test(current)); i++) {
                current = ownEventHandler.apply(current, guard.copyOfEvent(due.get(i), declared.event));
            }
        }
    }

    /** Declares the states after which the next event is applied to the empty state, as for a deleted entity. */
    void endAt(Predicate<State> isLastState) {
        isLast = isLastState;
    }

    /** Returns a copy of {@code state} that handlers get as it is, like the states that follow from it. */
    State own(State state) {
        State copy = state == null ? state : guard.copy(state, declared.state);
        owned = copy;
        return copy;
    }

    void disown() {
        owned = null;
    }

    boolean owns(State state) {
        return state != null && state == owned;
    }

    /** Returns a copy of an event or a reply, which may share mutable parts with an owned state. */
    <T> T detach(T value) {
        return guard.copyOfEvent(value, DeclaredType.UNKNOWN);
    }

    private State forCall(State state, @Nullable Object message) {
        if (owns(state)) {
            return state;
        }
        if (scanned != null && state != null && Immutability.follows(state, scanned)) {
            scanned = state;
            return state;
        }
        State given = guard.forCall(state, declared.state, message);
        scanned = guard.hasScannedAtLength(state) ? state : null;
        return given;
    }

    private State forCallback(State state) {
        return isConstant(state) ? state : forCall(state, null);
    }

    /** Handlers may recognize a constant empty state with {@code ==}, which a copy would defeat. Those that change it get copies. */
    private boolean isConstant(State state) {
        if (state == null
                || state != empty
                || declared.state.isImmutable()
                || state == declared.changedConstant.get()) {
            return false;
        }
        empty = Inside.emptyState(behavior) == state ? state : null;
        return empty != null;
    }

    @Override
    protected EventHandler<State, Event> eventHandler() {
        return isImmutable() ? ownEventHandler : this::apply;
    }

    private boolean isImmutable() {
        return declared.state.isImmutable() && declared.event.isImmutable();
    }

    private State apply(State state, Event event) {
        if (owns(state)) {
            State after = ownEventHandler.apply(state, guard.copyOfEvent(event, declared.event));
            owned = after == empty ? null : after;
            return after;
        }
        if (isConstant(state)) {
            Optional<State> after = ChangeDetector.unlessChanged(
                    state,
                    declared.state,
                    declared.changedConstant,
                    () -> ownEventHandler.apply(state, guard.copyOfEvent(event, declared.event)));
            if (after.isPresent()) {
                return after.get();
            }
        }
        Event ownEvent = guard.copyOfEvent(event, declared.event);
        State given = forCall(state, event);
        return given == state
                ? ownEventHandler.apply(state, ownEvent)
                : guard.applyEvent(state, given, declared.state, event, copy -> ownEventHandler.apply(copy, ownEvent));
    }

    /**
     * Applies events that were just read from the log. The states between them are never used, so one copy of a large state
     * serves all of them.
     */
    public State applyAll(State state, List<Event> events) {
        State current = state;
        boolean isPrivate = false;
        for (Event event : events) {
            current = isPrivate || isImmutable() ? ownEventHandler.apply(current, event) : apply(current, event);
            isPrivate = guard.copiesLargeState() && current != empty;
        }
        return current;
    }

    @Override
    protected Timers<Command> timers(State state) {
        return Inside.timers(behavior, declared.hasTimers ? forCallback(state) : state);
    }

    @Override
    protected SignalHandler<State> signalHandler() {
        return Inside.withState(Inside.signalHandler(behavior), this::forCallback);
    }
}
