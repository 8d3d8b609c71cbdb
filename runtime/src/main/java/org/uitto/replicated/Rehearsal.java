package org.uitto.replicated;

import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.Nobody$;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.BehaviorClasses;
import org.uitto.replicated.internal.GuardedBehavior;
import org.uitto.replicated.internal.StateGuard;
import org.uitto.replicated.internal.Step;
import org.uitto.replicated.internal.StoredValueCodec;

/**
 * A replicated behavior run by hand, one command after the other on one state, with no group around it: for tests of
 * handlers, and as the sequential meaning of the behavior that a group has to keep up. Handlers get a private copy of a mutable state, as on a node;
 * nothing is sent, stored or run that an effect asks for.
 */
public final class Rehearsal<Command, Event, State> {
    private final ReplicatedBehavior<Command, Event, State> behavior;
    private final State emptyState;
    private final CommandHandler<Command, Event, State> commandHandler;
    private final EventHandler<State, Event> eventHandler;
    private final @Nullable StoredValueCodec serialization;

    private Rehearsal(ReplicatedBehavior<Command, Event, State> own, @Nullable ActorSystem<?> system) {
        this.serialization = system == null ? null : new StoredValueCodec(system);
        this.behavior = GuardedBehavior.withoutSteps(own, StateGuard.exact(system));
        this.emptyState = behavior.emptyState();
        this.commandHandler = behavior.commandHandler();
        this.eventHandler = behavior.eventHandler();
    }

    /**
     * What a command came to.
     *
     * @param events what it would have replicated
     * @param state the state after them
     * @param replies what it would have replied once they were committed, in order
     */
    public record Outcome<Event, State>(List<Event> events, State state, List<Reply> replies) {
        /** Copies the lists. */
        public Outcome {
            events = List.copyOf(events);
            replies = List.copyOf(replies);
        }

        /**
         * What the first reply says.
         *
         * @throws IllegalStateException if there is none
         */
        public Object reply() {
            if (replies.isEmpty()) {
                throw new IllegalStateException("The command was not replied to; its events are " + events);
            }
            return replies.get(0).message();
        }
    }

    /** A reply and whom it is for. */
    public record Reply(ActorRef<Object> replyTo, Object message) {}

    /** A rehearsal of {@code behavior}, which serves nothing else. */
    public static <Command, Event, State> Rehearsal<Command, Event, State> of(
            ReplicatedBehavior<Command, Event, State> behavior) {
        return new Rehearsal<>(behavior, null);
    }

    /**
     * A rehearsal of {@code behavior}, which serves nothing else, with real serialization: each command, event, state and reply is written as
     * bytes and read back, as the settings of {@code system} say.
     *
     * @throws IllegalArgumentException if they lack a class, with what to do; so does {@link #handle} where only a value shows it, and where an
     *     event, a state or a reply is not read back as it was
     */
    public static <Command, Event, State> Rehearsal<Command, Event, State> of(
            ReplicatedBehavior<Command, Event, State> behavior, ActorSystem<?> system) {
        BehaviorClasses.missingForLog(system, behavior)
                .or(() -> BehaviorClasses.missingForCommands(system, behavior))
                .ifPresent(missing -> {
                    throw new IllegalArgumentException(missing);
                });
        return new Rehearsal<>(behavior, system);
    }

    /** Whom a command may name as the one that waits for its reply: nobody, so that a test needs no actor system. */
    public static <R> ActorRef<R> asker() {
        return Adapter.toTyped(Nobody$.MODULE$);
    }

    /** The state before the first event. */
    public State emptyState() {
        return emptyState;
    }

    /** Handles {@code command} in {@code state}. What the handler throws comes out: the command would be rejected. */
    public Outcome<Event, State> handle(State state, Command command) {
        Effect<Event, State> effect = commandHandler.apply(state, readBack(command));
        List<Event> events =
                effect.events().stream().map(event -> checked("event", event)).toList();
        State after = state;
        for (Event event : events) {
            after = apply(after, event);
        }
        List<Reply> replies = new ArrayList<>();
        for (Step<State> step : effect.steps()) {
            if (step instanceof Step.Reply<State> reply) {
                replies.add(new Reply(
                        reply.replyTo(), checked("reply", reply.message().apply(after))));
            }
        }
        return new Outcome<>(events, after, replies);
    }

    /** What another node would have of {@code value}. */
    @SuppressWarnings("unchecked")
    private <T> T readBack(T value) {
        return serialization == null || value == null
                ? value
                : (T) serialization.read(serialization.write(value)).value();
    }

    /** Returns the deserialized copy of a value, or throws if a leader would reject it. */
    @SuppressWarnings("unchecked")
    private <T> T checked(String role, T value) {
        return serialization == null || value == null ? value : (T) serialization.checkedCopy(role, value);
    }

    /** The timers that run in {@code state}. */
    public Timers<Command> timers(State state) {
        return behavior.timers(state);
    }

    /** The state after {@code event}. */
    public State apply(State state, Event event) {
        return checked("state", eventHandler.apply(state, event));
    }
}
