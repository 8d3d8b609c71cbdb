package org.uitto.replicated;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.apache.pekko.actor.Nobody$;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.effect.Decider;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;

/**
 * A synchronous test kit that runs a behavior's handlers one command at a time, without a Raft group. It also defines
 * the sequential semantics that a group must preserve. Handlers get a private copy of a mutable state, as on a node.
 * Effects are returned, not executed: nothing is sent, stored or run.
 *
 * <p>As for an entity, a command or an event after a deleted state finds the empty state. A state carries no sequence number, so
 * each call numbers its events from 1.
 *
 * @deprecated use {@code org.uitto.testkit.ReplicatedBehaviorTestKit}. It has the same methods, with {@code replyTo()} for {@link #asker}
 */
@Deprecated(since = "0.6.0")
@InternalApi
public final class Rehearsal<Command, Event, State> {
    private final ReplicatedBehavior<Command, Event, State> behavior;
    private final State emptyState;
    private final Decider<Command, Event, State> decider;
    private final EventHandler<State, Event> eventHandler;
    private final @Nullable BiFunction<String, Object, Object> roundTrip;

    @SuppressWarnings("unchecked") // The guarded behavior decides with its own type arguments.
    private Rehearsal(ReplicatedBehavior<Command, Event, State> own, @Nullable ActorSystem<?> system) {
        this.roundTrip = system == null ? null : ImplementationLoader.get().roundTrip(own, system);
        this.behavior = ImplementationLoader.get().guard(own, system);
        this.emptyState = behavior.emptyState();
        this.decider = (Decider<Command, Event, State>) behavior;
        this.eventHandler = behavior.eventHandler();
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

    /** Creates a test kit for {@code behavior}. The instance must not be used elsewhere. */
    public static <Command, Event, State> Rehearsal<Command, Event, State> of(
            ReplicatedBehavior<Command, Event, State> behavior) {
        return new Rehearsal<>(behavior, null);
    }

    /**
     * Creates a test kit for {@code behavior} that uses real serialization: each command, event, state and reply is
     * serialized and deserialized with the configuration of {@code system}. The behavior instance must not be used
     * elsewhere.
     *
     * @throws IllegalArgumentException if a class is not registered for serialization; the message gives the fix.
     *     {@link #handle} throws it too, if only an actual value reveals the missing class, or if an event, state or
     *     reply does not survive the round trip
     */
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
        return behavior.timers(state);
    }

    /** Returns the state after {@code event}. */
    public State apply(State state, Event event) {
        return checked("state", eventHandler.apply(state, event));
    }
}
