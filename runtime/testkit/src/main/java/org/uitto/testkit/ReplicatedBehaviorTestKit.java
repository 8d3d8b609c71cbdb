package org.uitto.testkit;

import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SentMessage;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.behavior.Rehearsal;

/**
 * Runs the handlers of a replicated behavior synchronously, without a cluster, for unit tests. Handlers get a private copy
 * of a mutable state, as on a node. Effects are returned, not executed.
 *
 * <p>As for an entity, a command or an event after a deleted state finds the empty state. A state carries no sequence number, so
 * each call numbers its events from 1.
 */
public final class ReplicatedBehaviorTestKit<Command, Event, State> {
    private final Rehearsal<Command, Event, State> handlers;

    private ReplicatedBehaviorTestKit(Rehearsal<Command, Event, State> handlers) {
        this.handlers = handlers;
    }

    /** Creates a test kit for {@code behavior}. The instance must not be used elsewhere. */
    public static <Command, Event, State> ReplicatedBehaviorTestKit<Command, Event, State> of(
            ReplicatedBehavior<Command, Event, State> behavior) {
        return new ReplicatedBehaviorTestKit<>(Rehearsal.of(behavior));
    }

    /**
     * Creates a test kit that also serializes and deserializes each command, event, state and reply with the configuration
     * of {@code system}.
     *
     * @throws IllegalArgumentException if a class is not registered for serialization. {@link #handle} throws it too, if a
     *     value does not survive the round trip
     */
    public static <Command, Event, State> ReplicatedBehaviorTestKit<Command, Event, State> of(
            ReplicatedBehavior<Command, Event, State> behavior, ActorSystem<?> system) {
        return new ReplicatedBehaviorTestKit<>(Rehearsal.of(behavior, system));
    }

    /** Returns a reference to use as the {@code replyTo} of a command, so that a test needs no actor system. */
    public static <R> ActorRef<R> replyTo() {
        return Rehearsal.asker();
    }

    /** Returns the state before the first event. */
    public State emptyState() {
        return handlers.emptyState();
    }

    /** Handles {@code command} in {@code state}. An exception of the handler is rethrown; a node would reject the command. */
    public Outcome<Event, State> handle(State state, Command command) {
        Rehearsal.Outcome<Event, State> outcome = handlers.handle(state, command);
        return new Outcome<>(
                outcome.events(),
                outcome.state(),
                outcome.replies().stream()
                        .map(reply -> new Reply(reply.replyTo(), reply.message()))
                        .toList());
    }

    /** Handles {@code command} in {@code state}, and returns the durable messages that it sends, in order. */
    public List<SentMessage> sentBy(State state, Command command) {
        return handlers.sentBy(state, command);
    }

    /** Returns the state after {@code event}. */
    public State apply(State state, Event event) {
        return handlers.apply(state, event);
    }

    /** Returns the timers that run in {@code state}. */
    public Timers<Command> timers(State state) {
        return handlers.timers(state);
    }

    /**
     * The result of handling a command.
     *
     * @param events the events that would have been replicated
     * @param state the state after these events
     * @param replies the replies that would have been sent after the commit, in order
     */
    public record Outcome<Event, State>(List<Event> events, State state, List<Reply> replies) {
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
}
