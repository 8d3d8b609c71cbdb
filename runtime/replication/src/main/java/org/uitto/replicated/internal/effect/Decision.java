package org.uitto.replicated.internal.effect;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.IntSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.effect.PostCommitSideEffect.Send;

/**
 * The complete result of one command. Nothing in it changes afterwards, and nothing has been stored or sent yet. Each layer between
 * the handler and the leader returns the decision of the layer below, with its own events added.
 *
 * @param state the state after {@code events}
 * @param messages the durable messages that are not among the events yet
 * @param steps run in order after the commit
 * @param isConsumed whether the application's handler has taken the command, and has neither stashed it nor left it unhandled
 * @param growth computes the sign of the change in the size of the state; -1 if the memory limit must not reject the command
 * @param barrier if not null, the next command of the same actor or entity waits until the steps and then this action have run
 * @param maxPendingCount how many decisions like this one may wait for their commit, because each holds a copy of a mutable state
 * @param endsLife whether one of the events of an entity has deleted it, even if a later one creates it again
 */
public record Decision<Event, State>(
        List<Event> events,
        State state,
        List<Send<?>> messages,
        List<Step> steps,
        boolean isConsumed,
        IntSupplier growth,
        @Nullable Runnable barrier,
        long maxPendingCount,
        boolean endsLife) {
    /** The growth of a command that the memory limit does not reject. */
    public static final IntSupplier EXEMPT = () -> -1;

    /** Returns the decision that changes nothing, and runs {@code steps}. */
    public static <Event, State> Decision<Event, State> of(State state, List<Step> steps) {
        return new Decision<>(List.of(), state, List.of(), steps, false, EXEMPT, null, Long.MAX_VALUE, false);
    }

    /** Returns the decision of a handler that has taken its command. */
    public static <Event, State> Decision<Event, State> ofConsumed(
            List<Event> events, State state, List<Step> steps, boolean endsLife) {
        return new Decision<>(events, state, List.of(), steps, true, EXEMPT, null, Long.MAX_VALUE, endsLife);
    }

    public static <Event, State> Decision<Event, State> none(State state) {
        return of(state, List.of());
    }

    /** Replaces the events and the state after them. */
    public <E, S> Decision<E, S> withEvents(List<E> others, S after) {
        return new Decision<>(others, after, messages, steps, isConsumed, growth, barrier, maxPendingCount, endsLife);
    }

    /** Appends events, which {@code handler} applies. */
    public Decision<Event, State> andEvents(List<? extends Event> more, BiFunction<State, Event, State> handler) {
        if (more.isEmpty()) {
            return this;
        }
        List<Event> all = new ArrayList<>(events.size() + more.size());
        all.addAll(events);
        State after = state;
        for (Event event : more) {
            all.add(event);
            after = handler.apply(after, event);
        }
        return withEvents(all, after);
    }

    public Decision<Event, State> withoutMessages() {
        return new Decision<>(events, state, List.of(), steps, isConsumed, growth, barrier, maxPendingCount, endsLife);
    }

    public Decision<Event, State> withSteps(List<Step> others) {
        return new Decision<>(events, state, messages, others, isConsumed, growth, barrier, maxPendingCount, endsLife);
    }

    /** Adds a step before all others. */
    public Decision<Event, State> withFirstStep(Step first) {
        List<Step> all = new ArrayList<>(steps);
        all.add(0, first);
        return withSteps(all);
    }

    public Decision<Event, State> withGrowth(IntSupplier sign) {
        return new Decision<>(events, state, messages, steps, isConsumed, sign, barrier, maxPendingCount, endsLife);
    }

    public Decision<Event, State> withBarrier(Runnable onComplete) {
        return new Decision<>(
                events, state, messages, steps, isConsumed, growth, onComplete, maxPendingCount, endsLife);
    }

    public Decision<Event, State> withMaxPendingCount(long count) {
        return new Decision<>(events, state, messages, steps, isConsumed, growth, barrier, count, endsLife);
    }

    public Decision<Event, State> consumed() {
        return new Decision<>(events, state, messages, steps, true, growth, barrier, maxPendingCount, endsLife);
    }

    public Decision<Event, State> withEndOfLife() {
        return new Decision<>(events, state, messages, steps, isConsumed, growth, barrier, maxPendingCount, true);
    }

    public boolean hasBarrier() {
        return barrier != null;
    }

    /** Returns whether it has nothing to commit. */
    public boolean isReadOnly() {
        return events.isEmpty() && messages.isEmpty();
    }

    public boolean has(Step.Control request) {
        for (int i = 0; i < steps.size(); i++) { // List.contains would call equals on the other steps.
            if (steps.get(i) == request) {
                return true;
            }
        }
        return false;
    }

    /** Returns the first reply to {@code target}; null if there is none. */
    public Step.@Nullable Reply replyTo(@Nullable ActorRef<?> target) {
        for (int i = 0; i < steps.size(); i++) {
            if (steps.get(i) instanceof Step.Reply reply && Objects.equals(reply.replyTo(), target)) {
                return reply;
            }
        }
        return null;
    }

    /** Returns why the command is unhandled; null if it is not. */
    public @Nullable String unhandledReason() {
        for (int i = 0; i < steps.size(); i++) {
            if (steps.get(i) instanceof Step.Unhandled unhandled) {
                return unhandled.reason();
            }
        }
        return null;
    }
}
