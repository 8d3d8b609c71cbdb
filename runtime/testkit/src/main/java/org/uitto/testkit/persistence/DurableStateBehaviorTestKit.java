package org.uitto.testkit.persistence;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.entity.ViewRow;
import org.uitto.replicated.SentMessage;
import org.uitto.testkit.persistence.EventSourcedBehaviorTestKit.RestartResult;
import org.uitto.testkit.persistence.EventSourcedBehaviorTestKit.SerializationSettings;

/** The counterpart of {@link EventSourcedBehaviorTestKit} for a {@code DurableStateBehavior}, with the same rules. Not thread-safe. */
public final class DurableStateBehaviorTestKit<Command, State> {
    /** Each event is a persisted state. */
    private final EventSourcedBehaviorTestKit<Command, State, State> kit;

    private DurableStateBehaviorTestKit(EventSourcedBehaviorTestKit<Command, State, State> kit) {
        this.kit = kit;
    }

    /** Returns {@link EventSourcedBehaviorTestKit#config()}. */
    public static Config config() {
        return EventSourcedBehaviorTestKit.config();
    }

    /** Creates a test kit with the {@link EventSourcedBehaviorTestKit#enabledSerializationSettings()}. */
    public static <Command, State> DurableStateBehaviorTestKit<Command, State> create(
            ActorSystem<?> system, Behavior<Command> behavior) {
        return new DurableStateBehaviorTestKit<>(EventSourcedBehaviorTestKit.create(system, behavior));
    }

    /**
     * Creates a test kit in the empty state.
     *
     * @throws IllegalArgumentException if the behavior cannot run as an entity, or its declared classes cannot be serialized
     */
    public static <Command, State> DurableStateBehaviorTestKit<Command, State> create(
            ActorSystem<?> system, Behavior<Command> behavior, SerializationSettings settings) {
        return new DurableStateBehaviorTestKit<>(EventSourcedBehaviorTestKit.create(
                system, behavior, settings.withVerifyEvents(settings.verifyState())));
    }

    /** Calls {@link #create(ActorSystem, Behavior)}; for Scala. */
    public static <Command, State> DurableStateBehaviorTestKit<Command, State> apply(
            ActorSystem<?> system, Behavior<Command> behavior) {
        return create(system, behavior);
    }

    /** Calls {@link #create(ActorSystem, Behavior, SerializationSettings)}; for Scala. */
    public static <Command, State> DurableStateBehaviorTestKit<Command, State> apply(
            ActorSystem<?> system, Behavior<Command> behavior, SerializationSettings settings) {
        return create(system, behavior, settings);
    }

    /** Runs one command. */
    public CommandResult<Command, State> runCommand(Command command) {
        return new CommandResult<>(kit.runCommand(command));
    }

    /**
     * Runs one command and waits for its reply.
     *
     * @param creator creates the command from the reply-to reference
     * @throws AssertionError if no reply arrives
     */
    public <R> CommandResultWithReply<Command, State, R> runCommand(Function<ActorRef<R>, Command> creator) {
        return new CommandResultWithReply<>(kit.runCommand(creator));
    }

    /** Returns the current state. */
    public State getState() {
        return kit.getState();
    }

    /** See {@link EventSourcedBehaviorTestKit#getRows}. */
    public <Value> List<ViewRow<Value>> getRows(View<State, Value> view, String entityId) {
        return kit.getRows(view, entityId);
    }

    /** See {@link EventSourcedBehaviorTestKit#getKey}. */
    public Optional<Key> getKey(Unique<State> constraint) {
        return kit.getKey(constraint);
    }

    /** Sets up the behavior again, with the deserialized copy of the last persisted state. */
    public RestartResult<State> restart() {
        return kit.restart();
    }

    /** Deletes the persisted state and restarts the behavior. */
    public void clear() {
        kit.clear();
    }

    /** Stores {@code state} as the first revision, and restarts the behavior. */
    public void initialize(State state) {
        kit.restartFrom(null, List.of(state));
    }

    /** The result of a command. */
    public static class CommandResult<Command, State> {
        private final EventSourcedBehaviorTestKit.CommandResult<Command, State, State> result;

        private CommandResult(EventSourcedBehaviorTestKit.CommandResult<Command, State, State> result) {
            this.result = result;
        }

        /** Returns the command. */
        public Command command() {
            return result.command();
        }

        /** Returns the durable messages that were sent, in order. They are not delivered. */
        public List<SentMessage> sent() {
            return result.sent();
        }

        /** Returns the state after the command. */
        public State state() {
            return result.state();
        }

        /** Returns the state after the command, or throws an {@link AssertionError} if it has another type. */
        public <S extends State> S stateOfType(Class<S> stateClass) {
            return result.stateOfType(stateClass);
        }
    }

    /** The result of a command with a reply. */
    public static final class CommandResultWithReply<Command, State, Reply> extends CommandResult<Command, State> {
        private final Reply reply;

        private CommandResultWithReply(
                EventSourcedBehaviorTestKit.CommandResultWithReply<Command, State, State, Reply> result) {
            super(result);
            this.reply = result.reply();
        }

        /** Returns the reply. */
        public Reply reply() {
            return reply;
        }

        /** Returns the reply, or throws an {@link AssertionError} if it has another type. */
        public <R extends Reply> R replyOfType(Class<R> replyClass) {
            return EventSourcedBehaviorTestKit.ofType("reply", reply, replyClass);
        }

        /** Returns false, because {@code runCommand} throws if the reply is missing. */
        public boolean hasNoReply() {
            return false;
        }
    }
}
