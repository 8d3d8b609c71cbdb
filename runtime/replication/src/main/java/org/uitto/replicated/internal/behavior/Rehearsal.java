package org.uitto.replicated.internal.behavior;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.apache.pekko.actor.Nobody$;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Inside;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SentMessage;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.codec.StoredValueCodec;
import org.uitto.replicated.internal.effect.Decider;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;

/**
 * Runs a behavior's handlers one command at a time, without a Raft group. It implements {@code ReplicatedBehaviorTestKit},
 * which documents it, and serves the tests of the modules below the test kit. Not thread-safe.
 */
public final class Rehearsal<Command, Event, State> {
    private final ReplicatedBehavior<Command, Event, State> behavior;
    private final State emptyState;
    private final Decider<Command, Event, State> decider;
    private final EventHandler<State, Event> eventHandler;
    private final @Nullable BiFunction<String, Object, Object> roundTrip;

    @SuppressWarnings("unchecked") // The guarded behavior decides with its own type arguments.
    private Rehearsal(ReplicatedBehavior<Command, Event, State> own, @Nullable ActorSystem<?> system) {
        this.roundTrip = system == null ? null : roundTrip(own, system);
        this.behavior =
                RehearsedBehavior.of(own, MutableStateCopier.exact(system).forUnitTest());
        this.emptyState = Inside.emptyState(behavior);
        this.decider = (Decider<Command, Event, State>) behavior;
        this.eventHandler = Inside.eventHandler(behavior);
    }

    /**
     * The result of handling a command.
     *
     * @param events the events that would have been replicated
     * @param state the state after these events
     * @param replies the replies that would have been sent after the commit, in order
     */
    public record Outcome<Event, State>(List<Event> events, State state, List<Reply> replies) {
        /** Copies the lists. */
        public Outcome {
            events = List.copyOf(events);
            replies = List.copyOf(replies);
        }

        /**
         * Returns the message of the first reply.
         *
         * @throws IllegalStateException if there is no reply
         */
        public Object reply() {
            if (replies.isEmpty()) {
                throw new IllegalStateException("The command produced no reply; its events are " + events);
            }
            return replies.getFirst().message();
        }
    }

    /** A reply and its recipient. */
    public record Reply(ActorRef<Object> replyTo, Object message) {}

    /** Wraps {@code behavior}, which must not be used elsewhere. */
    public static <Command, Event, State> Rehearsal<Command, Event, State> of(
            ReplicatedBehavior<Command, Event, State> behavior) {
        return new Rehearsal<>(behavior, null);
    }

    /** Like {@link #of(ReplicatedBehavior)}, but each value makes a round trip through the serialization of {@code system}. */
    public static <Command, Event, State> Rehearsal<Command, Event, State> of(
            ReplicatedBehavior<Command, Event, State> behavior, ActorSystem<?> system) {
        return new Rehearsal<>(behavior, system);
    }

    /** Returns a placeholder reply-to reference for commands, so that a test needs no actor system. */
    public static <R> ActorRef<R> asker() {
        return Adapter.toTyped(Nobody$.MODULE$);
    }

    /** Returns the state before the first event. */
    public State emptyState() {
        return emptyState;
    }

    /**
     * Handles {@code command} in {@code state}. An exception from the handler is rethrown; on a node it would reject
     * the command.
     */
    public Outcome<Event, State> handle(State state, Command command) {
        Decision<Event, State> decision = decide(state, command);
        List<Event> events =
                decision.events().stream().map(event -> checked("event", event)).toList();
        State after = events.isEmpty() ? decision.state() : checked("state", decision.state());
        List<Reply> replies = new ArrayList<>();
        for (Step step : decision.steps()) {
            if (step instanceof Step.Reply reply) {
                replies.add(new Reply(reply.replyTo(), checked("reply", reply.message())));
            }
        }
        return new Outcome<>(events, after, replies);
    }

    /** Handles {@code command} in {@code state}, and returns the durable messages that it sends, in order. */
    public List<SentMessage> sentBy(State state, Command command) {
        return decide(state, command).messages().stream()
                .map(send -> new SentMessage(send.group(), send.entityId(), send.message()))
                .toList();
    }

    /** Returns a function from a value's role and the value to the copy that another node would have. */
    private static BiFunction<String, Object, Object> roundTrip(
            ReplicatedBehavior<?, ?, ?> behavior, ActorSystem<?> system) {
        BehaviorSerializabilityCheck.missingForLog(system, behavior)
                .or(() -> BehaviorSerializabilityCheck.missingForCommands(system, behavior))
                .ifPresent(missing -> {
                    throw new IllegalArgumentException(missing);
                });
        StoredValueCodec codec = new StoredValueCodec(system);
        return (role, value) ->
                role.equals("command") ? codec.read(codec.write(value)) : codec.checkedCopy(role, value);
    }

    private Decision<Event, State> decide(State state, Command command) {
        Decision<Event, State> decision =
                decider.decide(state, checked("command", command), event -> checked("event", event));
        decision.messages().forEach(send -> checked("message", send.message()));
        return decision;
    }

    /** Returns the deserialized copy of a value, or throws if a leader would reject it. */
    @SuppressWarnings("unchecked")
    private <T> T checked(String role, T value) {
        return roundTrip == null || value == null ? value : (T) roundTrip.apply(role, value);
    }

    /** Returns the timers that are active in {@code state}. */
    public Timers<Command> timers(State state) {
        return Inside.timers(behavior, state);
    }

    /** Returns the state after {@code event}. */
    public State apply(State state, Event event) {
        return checked("state", eventHandler.apply(state, event));
    }
}
