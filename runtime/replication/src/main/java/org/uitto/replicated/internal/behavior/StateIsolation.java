package org.uitto.replicated.internal.behavior;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Inside;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.copy.ChangeDetector;
import org.uitto.replicated.internal.copy.Immutability;

/**
 * Decides which object the code of one behavior gets for a state: the state itself, or a private copy. A replica holds several versions
 * of a state, and assumes that none of them changes. Not thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // A state that needs no copy is the identical object.
final class StateIsolation<Event, State> {
    final MutableStateCopier copier;
    final BehaviorDeclarations declared;
    final State emptyState;
    private final ReplicatedBehavior<?, Event, State> behavior;
    private final EventHandler<State, Event> eventHandler;

    /** The empty state, until the behavior turns out to create a new one each time. */
    private @Nullable State empty;

    /** The state that the event handler may change in place, because nothing else refers to it. */
    private @Nullable State owned;

    /** The owned state, once other code than the event handler has changed it. That code gets copies from then on. */
    private final AtomicReference<Object> changedOwned = new AtomicReference<>();

    /** An immutable state with long persistent collections, which saves scanning them in its successors. */
    private @Nullable State scanned;

    StateIsolation(ReplicatedBehavior<?, Event, State> behavior, MutableStateCopier copier) {
        this.behavior = behavior;
        this.copier = copier;
        this.declared = BehaviorDeclarations.of(behavior);
        this.eventHandler = Inside.eventHandler(behavior);
        this.emptyState = Inside.emptyState(behavior);
        this.empty = emptyState;
    }

    /** Applies a copy of {@code event} to a state that the caller may change. */
    State applyInPlace(State state, Event event) {
        return eventHandler.apply(state, copier.copyOfEvent(event, declared.event()));
    }

    /**
     * Calls {@code code}, which uses {@code state} itself, if that is the owned state or the constant empty one. Reverts any change.
     *
     * @return empty if the code must be called with a copy
     */
    <T> Optional<T> withoutCopy(State state, Supplier<T> code) {
        if (owns(state)) {
            return ChangeDetector.unlessChanged(state, declared.state(), changedOwned, code);
        }
        return isConstant(state)
                ? ChangeDetector.unlessChanged(state, declared.state(), declared.changedConstant(), code)
                : Optional.empty();
    }

    /** Returns the state after {@code event}; empty unless {@code state} is the constant empty state, and needs no copy. */
    Optional<State> applyToConstant(State state, Event event) {
        return isConstant(state) ? withoutCopy(state, () -> applyInPlace(state, event)) : Optional.empty();
    }

    /** Calls a pure function with a state, which it cannot change. */
    Object compute(State state, Function<State, Object> function) {
        if (declared.state().isImmutable()) {
            return function.apply(state);
        }
        Optional<Object> result = withoutCopy(state, () -> function.apply(state));
        return result.isPresent() ? result.get() : function.apply(forCall(state));
    }

    /** Calls a side effect exactly once with a state, which it cannot change. */
    void run(State state, Consumer<State> callback) {
        AtomicBoolean hasRun = new AtomicBoolean();
        var _ = withoutCopy(state, () -> {
            hasRun.set(true);
            callback.accept(state);
            return true;
        });
        if (!hasRun.get()) {
            callback.accept(forCall(state));
        }
    }

    State forCall(State state) {
        if (scanned != null && state != null && Immutability.follows(state, scanned)) {
            scanned = state;
            return state;
        }
        State given = copier.forCall(state, declared.state());
        scanned = copier.hasScannedAtLength(state) ? state : null;
        return given;
    }

    /** Returns whether {@code event} has given {@code state} a view of a collection in a field that had none so far. */
    boolean hasNewView(State state, Event event) {
        return state != null
                && state != emptyState
                && event != null
                && copier.views.search(
                        behavior.getClass(),
                        state,
                        declared.state(),
                        event,
                        owns(state) || scanned != null,
                        owns(state));
    }

    State forCallback(State state) {
        return isConstant(state) ? state : forCall(state);
    }

    /** Handlers may recognize a constant empty state with {@code ==}, which a copy would defeat. Those that change it get copies. */
    boolean isConstant(State state) {
        if (state == null
                || state != empty
                || declared.state().isImmutable()
                || state == declared.changedConstant().get()) {
            return false;
        }
        empty = Inside.emptyState(behavior) == state ? state : null;
        return empty != null;
    }

    private boolean isImmutable() {
        return declared.state().isImmutable() && declared.event().isImmutable();
    }

    /** Returns the state after {@code event}. Changes neither argument, unless the state is owned. */
    State apply(State state, Event event) {
        if (isImmutable()) {
            return eventHandler.apply(state, event);
        } else if (owns(state)) {
            State after = applyInPlace(state, event);
            owned = after == empty ? null : after;
            return after;
        }
        Optional<State> fromConstant = applyToConstant(state, event);
        if (fromConstant.isPresent()) {
            return fromConstant.get();
        }
        Event ownEvent = copier.copyOfEvent(event, declared.event());
        State given = forCall(state);
        return given == state
                ? eventHandler.apply(state, ownEvent)
                : copier.applyEvent(state, given, declared.state(), event, copy -> eventHandler.apply(copy, ownEvent));
    }

    /**
     * Applies events that were just read from the log. The states between them are never used, so one copy of a large state
     * serves all of them.
     */
    State applyAll(State state, List<Event> events) {
        State current = state;
        boolean isPrivate = false;
        for (Event event : events) {
            current = isPrivate ? eventHandler.apply(current, event) : apply(current, event);
            isPrivate = copier.copiesLargeState() && current != empty;
        }
        return current;
    }

    /** Returns a copy of {@code state} that the event handler changes in place, like the states that follow from it. */
    State own(State state) {
        State copy = state == null ? state : copier.copy(state, declared.state());
        owned = copy;
        changedOwned.set(null);
        return copy;
    }

    void disown() {
        owned = null;
    }

    boolean owns(State state) {
        return state != null && state == owned;
    }
}
