package org.uitto.testkit.persistence;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Signal;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.entity.ViewRow;
import org.uitto.entity.internal.actor.EntityActor;
import org.uitto.entity.internal.actor.EntityActorContext;
import org.uitto.entity.internal.view.ViewFunctions;
import org.uitto.kryo.KryoCodec;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SentMessage;

/**
 * Runs a replicated behavior one command at a time, with the methods of Pekko's class of the same name. Handlers and side effects
 * run on the calling thread, and their exceptions propagate to the test. Timers do not fire. Not thread-safe.
 *
 * <p>The results of {@code pipeToSelf} and {@code ask} are handled before the next command or {@link #getState()}, and while the kit waits for a reply.
 *
 * <p>Commands, events, states and replies must pass the serialization checks of a node, with the configuration of the actor
 * system. Otherwise the method that encounters them throws an {@link IllegalArgumentException}. Unlike in Pekko's kit, they are compared
 * with their copies field by field.
 *
 * <p>Send the commands of {@code timers(state)} with {@code runCommand}. {@code stop()} has no effect, and a deletion keeps the behavior's
 * instance; call {@link #restart} for their signals.
 */
public final class EventSourcedBehaviorTestKit<Command, Event, State> {
    private final Behavior<Command> behavior;
    private final SerializationVerifier verifier;
    private InMemoryJournal journal = new InMemoryJournal(null);
    private InMemoryEntity<Command, Event, State> entity;

    /** The commands that the current activation has piped to itself. Other threads add to it. */
    private Queue<Object> piped = new ConcurrentLinkedQueue<>();

    private EntityActor<Command> actor;

    private EventSourcedBehaviorTestKit(Behavior<Command> behavior, SerializationVerifier verifier) {
        this.behavior = behavior;
        this.verifier = verifier;
        this.actor = newActor(verifier.system(), piped);
        ReplicatedBehavior<Command, Event, State> first = setUp();
        verifier.verifyDeclaredClasses(first);
        this.entity = new InMemoryEntity<>(first, verifier, journal);
    }

    /**
     * Returns the configuration for a test's actor system. It selects an in-memory journal, so a test can also spawn the behavior. That
     * needs a behavior without {@code timers(state)}, and a persistence id for each test, because Pekko's {@code PersistenceTestKit} cannot
     * clear its events. It accepts calls that a node would refuse.
     */
    public static Config config() {
        return ConfigFactory.parseMap(Map.of(InMemorySpawner.JOURNAL_PLUGIN, InMemorySpawner.IN_MEMORY_JOURNAL));
    }

    /** Returns the default settings: all checks except equality. */
    public static SerializationSettings enabledSerializationSettings() {
        return new SerializationSettings(true, false, true, true, true);
    }

    /** Returns settings with which nothing is serialized. */
    public static SerializationSettings disabledSerializationSettings() {
        return new SerializationSettings(false, false, false, false, false);
    }

    /** Creates a test kit with the {@link #enabledSerializationSettings()}. */
    public static <Command, Event, State> EventSourcedBehaviorTestKit<Command, Event, State> create(
            ActorSystem<?> system, Behavior<Command> behavior) {
        return create(system, behavior, enabledSerializationSettings());
    }

    /**
     * Creates a test kit in the empty state.
     *
     * @param behavior anything that the factory of an entity may return
     * @throws IllegalArgumentException if it cannot run as an entity, or its declared classes cannot be serialized
     */
    public static <Command, Event, State> EventSourcedBehaviorTestKit<Command, Event, State> create(
            ActorSystem<?> system, Behavior<Command> behavior, SerializationSettings settings) {
        return new EventSourcedBehaviorTestKit<>(
                behavior,
                new SerializationVerifier(
                        system,
                        settings.enabled && settings.verifyCommands,
                        settings.enabled && settings.verifyEvents,
                        settings.enabled && settings.verifyState,
                        settings.verifyEquality));
    }

    /** Calls {@link #create(ActorSystem, Behavior)}; for Scala. */
    public static <Command, Event, State> EventSourcedBehaviorTestKit<Command, Event, State> apply(
            ActorSystem<?> system, Behavior<Command> behavior) {
        return create(system, behavior);
    }

    /** Calls {@link #create(ActorSystem, Behavior, SerializationSettings)}; for Scala. */
    public static <Command, Event, State> EventSourcedBehaviorTestKit<Command, Event, State> apply(
            ActorSystem<?> system, Behavior<Command> behavior, SerializationSettings settings) {
        return create(system, behavior, settings);
    }

    @SuppressWarnings("unchecked") // A Behavior does not declare its events and states.
    private ReplicatedBehavior<Command, Event, State> setUp() {

        return (ReplicatedBehavior<Command, Event, State>) EntityActorContext.unwrap(behavior, actor);
    }

    private static <Command> EntityActor<Command> newActor(ActorSystem<?> system, Queue<Object> mailbox) {
        return new EntityActor<>(
                system, "test", EntityActor.Home.standalone(system, (_, message) -> mailbox.add(message)));
    }

    /** Runs one command. */
    public CommandResult<Command, Event, State> runCommand(Command command) {
        runPiped();
        InMemoryEntity.Outcome<Event, State> outcome = run(command);
        return new CommandResult<>(command, outcome.sent(), outcome.events(), outcome.state());
    }

    private InMemoryEntity.Outcome<Event, State> run(Command command) {
        verifier.command(command);
        actor.onMessage(command);
        return entity.handle(command);
    }

    /** Runs the piped commands that have arrived, but not those that they cause. */
    @SuppressWarnings("unchecked") // Its reference accepts only commands.
    private List<InMemoryEntity.Outcome<Event, State>> runPiped() {
        List<InMemoryEntity.Outcome<Event, State>> outcomes = new ArrayList<>();
        for (int count = piped.size(); count > 0; count--) {
            Object message = actor.resolve(piped.remove());
            if (message instanceof Signal signal) {
                entity.signal(signal);
            } else if (message != null) {
                actor.onMessage(message);
                outcomes.add(entity.handle((Command) message));
            }
        }
        return outcomes;
    }

    /**
     * Runs one command and waits for its reply, for at most {@code pekko.actor.testkit.typed.single-expect-default}.
     *
     * @param creator creates the command from the reply-to reference
     * @throws AssertionError if no reply arrives
     */
    public <R> CommandResultWithReply<Command, Event, State, R> runCommand(Function<ActorRef<R>, Command> creator) {
        runPiped();
        try (ReplyProbe<R> probe = new ReplyProbe<>(verifier.system())) {
            Command command = creator.apply(probe.ref());
            InMemoryEntity.Outcome<Event, State> first = run(command);
            List<InMemoryEntity.Outcome<Event, State>> outcomes = new ArrayList<>(List.of(first));
            R reply = probe.receive(() -> outcomes.addAll(runPiped()))
                    .orElseThrow(() -> new AssertionError("Missing expected reply for command [" + command + "]."
                            + (first.isUnhandled() ? " It was unhandled in state [" + first.state() + "]." : "")));
            verifier.reply(reply); // A callback may have sent it.
            return new CommandResultWithReply<>(
                    command,
                    outcomes.stream()
                            .flatMap(outcome -> outcome.sent().stream())
                            .toList(),
                    outcomes.stream()
                            .flatMap(outcome -> outcome.events().stream())
                            .toList(),
                    outcomes.getLast().state(),
                    reply);
        }
    }

    /** Returns the current state. */
    public State getState() {
        runPiped();
        return entity.state();
    }

    /**
     * Returns the rows that an entity with this id and the current state has in {@code view}, ordered by key.
     *
     * @throws IllegalArgumentException if they exceed a limit, or a value cannot be serialized
     */
    public <Value> List<ViewRow<Value>> getRows(View<State, Value> view, String entityId) {
        runPiped();
        return ViewFunctions.inspect(
                view, entityId, entity.exists() ? entity.state() : null, KryoCodec.get(verifier.system()));
    }

    /** Returns the key that the entity has in a unique constraint. {@code EntityTestKit} also rejects duplicates. */
    public Optional<Key> getKey(Unique<State> constraint) {
        runPiped();
        return Optional.ofNullable(entity.exists() ? entity.state() : null).flatMap(constraint::keyOf);
    }

    /** Sets up the behavior again, and recovers its state from the deserialized events. */
    public RestartResult<State> restart() {
        entity.stop();
        actor.stop();
        piped = new ConcurrentLinkedQueue<>();
        actor = newActor(verifier.system(), piped);
        entity = new InMemoryEntity<>(setUp(), verifier, journal);
        return new RestartResult<>(entity.state());
    }

    /** Deletes all events and restarts the behavior. */
    public void clear() {
        restartFrom(null, List.of());
    }

    /** Replaces the stored data with {@code state} and the {@code events} after it, and restarts the behavior. */
    @SafeVarargs
    @SuppressWarnings("varargs") // The array is only read.
    public final void initialize(State state, Event... events) {
        restartFrom(state, List.of(events));
    }

    /** Replaces the stored data with {@code events}, and restarts the behavior. */
    @SafeVarargs
    @SuppressWarnings("varargs") // The array is only read.
    public final void initialize(Event... events) {
        restartFrom(null, List.of(events));
    }

    void restartFrom(@Nullable State state, List<Event> events) {
        journal = entity.journalOf(state, events);
        restart();
    }

    static <T> T ofType(String role, @Nullable Object value, Class<T> expected) {
        if (value == null || !expected.isInstance(value)) {
            throw new AssertionError("Expected " + role + " class [" + expected.getName() + "], but was ["
                    + (value == null ? null : value.getClass().getName()) + "]");
        }
        return expected.cast(value);
    }

    /** The selection of serialization checks. If {@code enabled} is false, the other components have no effect. */
    public record SerializationSettings(
            boolean enabled,
            boolean verifyEquality,
            boolean verifyCommands,
            boolean verifyEvents,
            boolean verifyState) {
        /** Returns a copy that enables or disables all checks. */
        public SerializationSettings withEnabled(boolean value) {
            return new SerializationSettings(value, verifyEquality, verifyCommands, verifyEvents, verifyState);
        }

        /** Returns a copy that enables or disables the check that each copy is equal to its original. */
        public SerializationSettings withVerifyEquality(boolean value) {
            return new SerializationSettings(enabled, value, verifyCommands, verifyEvents, verifyState);
        }

        /** Returns a copy that enables or disables the checks of commands and replies. */
        public SerializationSettings withVerifyCommands(boolean value) {
            return new SerializationSettings(enabled, verifyEquality, value, verifyEvents, verifyState);
        }

        /** Returns a copy that enables or disables the checks of events. */
        public SerializationSettings withVerifyEvents(boolean value) {
            return new SerializationSettings(enabled, verifyEquality, verifyCommands, value, verifyState);
        }

        /** Returns a copy that enables or disables the checks of states. */
        public SerializationSettings withVerifyState(boolean value) {
            return new SerializationSettings(enabled, verifyEquality, verifyCommands, verifyEvents, value);
        }
    }

    /** The result of a command. */
    public static class CommandResult<Command, Event, State> {
        private final Command command;
        private final List<SentMessage> sent;
        private final List<Event> events;
        private final State state;

        private CommandResult(Command command, List<SentMessage> sent, List<Event> events, State state) {
            this.command = command;
            this.sent = sent;
            this.events = events;
            this.state = state;
        }

        /** Returns the command. */
        public Command command() {
            return command;
        }

        /** Returns the durable messages that were sent, in order. They are not delivered. */
        public List<SentMessage> sent() {
            return sent;
        }

        /** Returns the events that the command persisted. */
        public List<Event> events() {
            return events;
        }

        /** Returns whether the command persisted nothing. */
        public boolean hasNoEvents() {
            return events().isEmpty();
        }

        /** Returns the first event, or throws an {@link AssertionError} if there is none. */
        public Event event() {
            if (hasNoEvents()) {
                throw new AssertionError("No events");
            }
            return events().getFirst();
        }

        /** Returns the first event, or throws an {@link AssertionError} if there is none or it has another type. */
        public <E extends Event> E eventOfType(Class<E> eventClass) {
            return ofType("event", event(), eventClass);
        }

        /** Returns the state after the events. Later commands do not change it, even if its class is mutable. */
        public State state() {
            return state;
        }

        /** Returns the state after the events, or throws an {@link AssertionError} if it has another type. */
        public <S extends State> S stateOfType(Class<S> stateClass) {
            return ofType("state", state(), stateClass);
        }
    }

    /** The result of a command with a reply. */
    public static final class CommandResultWithReply<Command, Event, State, Reply>
            extends CommandResult<Command, Event, State> {
        private final Reply reply;

        private CommandResultWithReply(
                Command command, List<SentMessage> sent, List<Event> events, State state, Reply reply) {
            super(command, sent, events, state);
            this.reply = reply;
        }

        /** Returns the reply. */
        public Reply reply() {
            return reply;
        }

        /** Returns the reply, or throws an {@link AssertionError} if it has another type. */
        public <R extends Reply> R replyOfType(Class<R> replyClass) {
            return ofType("reply", reply, replyClass);
        }

        /** Returns false, because {@code runCommand} throws if the reply is missing, as in Pekko. */
        public boolean hasNoReply() {
            return false;
        }
    }

    /**
     * The result of a restart.
     *
     * @param state the recovered state
     */
    public record RestartResult<State>(State state) {}
}
