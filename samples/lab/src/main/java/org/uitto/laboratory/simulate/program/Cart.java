package org.uitto.laboratory.simulate.program;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.pattern.StatusReply;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.laboratory.simulate.cluster.Operation;
import org.uitto.laboratory.simulate.program.Program.Feature;
import org.uitto.laboratory.simulate.program.Program.StateKind;
import org.uitto.laboratory.simulate.program.Values.Action;
import org.uitto.laboratory.simulate.program.Values.Change;
import org.uitto.laboratory.simulate.program.Values.Changeable;
import org.uitto.laboratory.simulate.program.Values.Command;
import org.uitto.laboratory.simulate.program.Values.Entry;
import org.uitto.laboratory.simulate.program.Values.Kind;
import org.uitto.laboratory.simulate.program.Values.State;
import org.uitto.laboratory.simulate.program.Values.View;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EffectFactory;
import org.uitto.replicated.Timers;

/**
 * The handlers of the simulated entity, which all {@link CartBehaviors} share. They pass the state's own list to events, messages and replies.
 *
 * @param observer receives the replies to durable messages
 * @param isFailing whether the handler of messages throws now
 * @param scheduler null unless the program has actor timers
 */
record Cart(
        Program program,
        Release release,
        String id,
        ActorRef<StatusReply<View>> observer,
        BooleanSupplier isFailing,
        @Nullable TimerScheduler<Command> scheduler) {
    static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Cart");

    private static final State EMPTY = new Values.AdaptedState(List.of(), 0, 0, Entry.NONE);

    /** The reply if a stored value was lost. The model never has this state. */
    private static final State LOST = new Values.AdaptedState(List.of(), -1, 0, Entry.NONE);

    Cart with(TimerScheduler<Command> timers) {
        return new Cart(program, release, id, observer, isFailing, timers);
    }

    @SuppressWarnings("NullAway") // The ported behaviors allow it.
    State emptyState() {
        return switch (program.state()) {
            case NULL -> null;
            case CONSTANT -> release.emptyState();
            case IMMUTABLE, MUTABLE -> copyOf(EMPTY);
        };
    }

    /** Returns an equal state of the class that the program uses. */
    State copyOf(State state) {
        return program.state() == StateKind.MUTABLE
                ? release.mutableState().set(new ArrayList<>(state.items()), state.sum(), state.alarm(), state.last())
                : release.state(state.items(), state.sum(), state.alarm(), state.last());
    }

    private static State orEmpty(@Nullable State state) {
        return state == null ? EMPTY : state;
    }

    /**
     * The command handler.
     *
     * @param persist returns the effect that persists these changes
     */
    <E> Effect<E, State> handle(
            EffectFactory<E, State> effects,
            Function<List<Change>, Effect<E, State>> persist,
            LongSupplier sequenceNr,
            @Nullable State current,
            Command command) {
        State state = orEmpty(current);
        Action action = command.action();
        Kind kind = action.kind();
        Function<State, StatusReply<View>> reply = after -> StatusReply.success(viewOf(after, action, sequenceNr));
        if (state.lacksValue() && !program.has(Operation.UPGRADE)) {
            return effects.reply(command.replyTo(), StatusReply.success(viewOf(LOST, action, sequenceNr)));
        } else if (kind == Kind.GET) {
            return effects.reply(command.replyTo(), reply.apply(state));
        } else if (state.last().kind() == Kind.PAUSE && kind != Kind.RESUME) {
            return effects.stash();
        } else if (kind == Kind.FAIL || (kind == Kind.RECEIVE && isFailing.getAsBoolean())) {
            throw new IllegalStateException("The handler fails on purpose");
        } else if (kind == Kind.REFUSE) {
            return effects.reply(command.replyTo(), StatusReply.error(new Values.RefusedException("" + state.sum())));
        } else if (kind == Kind.DEFER && action.millis() > 0 && scheduler != null) {
            Command later = release.command(Action.of(kind, action.id()), command.replyTo());
            scheduler.startSingleTimer(action.id(), later, Duration.ofMillis(action.millis()));
            return effects.none();
        } else if (kind == Kind.RING && program.has(Feature.PERIODIC_TIMERS) && action.id() != state.alarm()) {
            return effects.none(); // A periodic timer may fire again while its command is stashed.
        }
        Effect<E, State> effect = persist.apply(changesOf(state, action));
        effect = switch (kind) {
            case SEND -> send(effect, action, Kind.RECEIVE, state.items(), action.padding());
            case RECEIVE -> send(effect, action, Kind.ACKNOWLEDGE, List.of(), "");
            case RESUME -> effect.thenUnstashAll();
            default -> action.stops() ? effect.thenStop() : effect;
        };
        return kind == Kind.RING || kind == Kind.ACKNOWLEDGE ? effect : effect.thenReply(command.replyTo(), reply);
    }

    static List<Change> changesOf(@Nullable State current, Action action) {
        State state = orEmpty(current);
        long seen = state.sum() + Values.digestOf(state.items());
        if (action.kind() == Kind.SEND) { // The first event changes the list that the second refers to.
            return List.of(
                    new Change(Kind.SEND, action.id(), seen, 0, state.items()),
                    new Change(Kind.SENT, action.id(), seen, 0, state.items()));
        }
        return List.of(new Change(action.kind(), action.id(), seen, action.millis(), List.copyOf(action.items())));
    }

    private <E> Effect<E, State> send(
            Effect<E, State> effect, Action cause, Kind kind, List<Long> items, String padding) {
        Action message = new Action(kind, cause.id(), 0, false, id, items, padding);
        return effect.thenSend(KEY, cause.peer(), release.message(message, observer));
    }

    private static View viewOf(State state, Action action, LongSupplier sequenceNr) {
        return new View(
                action.id(),
                state.sum(),
                state.items(),
                state.alarm(),
                state.last().kind() == Kind.PAUSE,
                sequenceNr.getAsLong(),
                action.kind() == Kind.ADD ? action.padding() : "");
    }

    /** The event handler. */
    @SuppressWarnings("ReferenceEquality") // The constant is never stored.
    State apply(@Nullable State current, Change change) {
        State state = orEmpty(current);
        boolean isEmpty = program.state() == StateKind.CONSTANT ? state == emptyState() : state.sum() == 0;
        Entry entry = change.entry();
        long sum = (isEmpty ? 17 : state.sum()) * 31 + entry.id() + entry.digest();
        List<Long> items = state instanceof Changeable ? state.items() : new ArrayList<>(state.items());
        long alarm = state.alarm();
        switch (change.kind()) {
            case ADD -> items.addAll(change.items());
            case SEND -> items.subList(0, Math.min(3, items.size())).clear();
            case RECEIVE -> items.add(entry.digest());
            case SET_ALARM -> alarm = change.millis();
            case RING -> alarm = alarm == change.id() ? 0 : alarm;
            default -> {}
        }
        return state instanceof Changeable mutable
                ? mutable.set(items, sum, alarm, entry)
                : release.state(items, sum, alarm, entry);
    }

    /** Returns the durable state after {@code changes}, and leaves {@code state} unchanged. */
    State applyToCopy(State state, List<Change> changes) {
        State next = state instanceof Changeable ? copyOf(state) : state;
        for (Change change : changes) {
            next = apply(next, change);
        }
        return next;
    }

    Timers<Command> timers(@Nullable State state) {
        long alarm = orEmpty(state).alarm();
        Timers<Command> none = Timers.none();
        if (alarm == 0) {
            return none;
        }
        Command ring = release.command(Action.of(Kind.RING, alarm), observer);
        if (alarm < 0) { // Only a repair sets it. The interval changes under one key.
            return none.every("repaired", Duration.ofMillis(-alarm), ring);
        }
        return program.has(Feature.PERIODIC_TIMERS)
                ? none.every(alarm, Duration.ofMillis(400), ring)
                : none.at("alarm", Instant.ofEpochMilli(alarm), ring);
    }

    static boolean isDeleted(@Nullable State state) {
        return orEmpty(state).last().kind() == Kind.CLOSE;
    }
}
