package org.uitto.laboratory.simulate.chain;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Immutable;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.Timers;
import org.uitto.testkit.SeededRandom;

/**
 * The entity of the {@link ChainWorkload}. Each event names the version of the entity that it follows, so an event or a reply
 * identifies the whole history that led to it.
 */
final class HashChain extends ReplicatedBehavior<HashChain.Command, HashChain.Event, HashChain.State> {

    static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Chain");

    /** The entity with a periodic timer. It gets no commands after its first, because each one would reschedule the timer. */
    static final String TIMER_ID = "timer";

    /** The id in the events of that timer. */
    static final int TICK = -1;

    /** A note that stands for damage in the memory of one node. */
    static final String CORRUPT = "corrupt";

    /** The message of the exception of {@link Response#THROW}. */
    static final String REFUSAL = "refused by its rule";

    static final String REGISTRATIONS = """
            uitto.kryo.registrations {
              "org.uitto.laboratory.simulate.chain.HashChain$Command" { Append = 1300, Read = 1301, Expire = 1302, Note = 1310, Tick = 1311, Inspect = 1312 }
              "org.uitto.laboratory.simulate.chain.HashChain$Event" { Appended = 1303, Expired = 1304, Noted = 1313 }
              "org.uitto.laboratory.simulate.chain.HashChain$Receipt" = 1314
              "org.uitto.laboratory.simulate.chain.HashChain$State" = 1305
              "org.uitto.laboratory.simulate.chain.HashChain$Version" = 1306
              "org.uitto.laboratory.simulate.chain.HashChain$Deadline" = 1307
              "org.uitto.laboratory.simulate.chain.HashChain$Rule" = 1308
              "org.uitto.laboratory.simulate.chain.HashChain$Response" = 1309
            }
            """;

    /** The steps of a command's effect. */
    enum Response {
        REPLY,
        RUN_THEN_REPLY,
        REPLY_THEN_RUN,
        THROW,
        RUN,
        NOTHING
    }

    /**
     * Makes the effect of a command depend on all earlier events.
     *
     * @param acceptedPercent the share of the versions at which the command persists; at the others it is refused
     */
    record Rule(int acceptedPercent, Response ifAccepted, Response ifRefused) implements KryoSerializable {
        static final Rule ALWAYS = new Rule(100, Response.REPLY, Response.REPLY);

        /** Draws a rule. Only a tell may get no reply. */
        static Rule drawn(SeededRandom random, boolean isTell) {
            List<Response> choices = new ArrayList<>(List.of(
                    Response.REPLY, Response.REPLY, Response.REPLY, Response.RUN_THEN_REPLY, Response.REPLY_THEN_RUN));
            if (isTell) {
                choices.addAll(List.of(Response.RUN, Response.NOTHING, Response.NOTHING));
            }
            return new Rule(
                    random.chance(0.3) ? 100 : 40,
                    choices.get(random.below(choices.size())),
                    random.chance(0.15) ? Response.THROW : choices.get(random.below(choices.size())));
        }

        boolean accepts(int id, Version version) {
            return Math.floorMod(SeededRandom.mix(version.hash() - id), 100) < acceptedPercent;
        }
    }

    /** A command of the entity. */
    sealed interface Command extends KryoSerializable {

        /**
         * Appends an event, if its rule accepts the current version.
         *
         * @param id unique in the run; ascends in the order of sending
         * @param deadlineMillis the time of a timer to set; 0 for none
         */
        record Append(int id, long deadlineMillis, Rule rule, ActorRef<Version> replyTo) implements Command {}

        /** Reads the version. */
        record Read(ActorRef<Version> replyTo) implements Command {}

        /** Sent by the timer of command {@code id}. */
        record Expire(int id) implements Command {}

        /** Appends an event that adds {@code note} to the state; {@code id} is unique in the run. */
        record Note(int id, String note, ActorRef<Receipt> replyTo) implements Command {}

        /** Sent by the periodic timer. */
        record Tick() implements Command {}

        /** Reads the state. */
        record Inspect(ActorRef<State> replyTo) implements Command {}
    }

    /** An event of the entity. */
    sealed interface Event extends KryoSerializable {

        /** Returns the id of the command that caused it, or that set its timer. */
        int id();

        /** Returns the version that the command handler saw. */
        Version previous();

        /** Returns the hash of the entity after this event. */
        default long hash() {
            return SeededRandom.mix(SeededRandom.mix(previous().hash() + 1) + id());
        }

        /** The event of {@link Command.Note} and {@link Command.Tick}. */
        record Noted(int id, Version previous, String note) implements Event {}

        /** The event of {@link Command.Append}. */
        record Appended(int id, Version previous, long deadlineMillis) implements Event {}

        /** The event of {@link Command.Expire}. */
        record Expired(int id, Version previous) implements Event {}
    }

    /** The number and the hash of the events so far. */
    record Version(int count, long hash) implements KryoSerializable {}

    /** A reply: the command's event, and the number that {@code LogHistories} has for the history that handled it. */
    record Receipt(Event event, int history) implements KryoSerializable {}

    /** Observes the handlers on one node. */
    interface Observer {
        /** Returns the history in which {@code command} is being handled. */
        default int onCommand(Command command) {
            return 0;
        }

        /** Returns the state after {@code event}. */
        default State apply(State state, Event event) {
            return state.after(event);
        }
    }

    /** The pending timer of command {@code id}. */
    record Deadline(int id, long atMillis) implements KryoSerializable {}

    /** The state of the entity. */
    @Immutable
    record State(Version version, List<Deadline> deadlines, String notes) implements KryoSerializable {

        static final State EMPTY = new State(new Version(0, 0), List.of(), "");

        State after(Event event) {
            List<Deadline> next = new ArrayList<>(deadlines);
            if (event instanceof Event.Expired) {
                next.removeIf(deadline -> deadline.id() == event.id());
            } else if (event instanceof Event.Appended appended && appended.deadlineMillis() > 0) {
                next.add(new Deadline(event.id(), appended.deadlineMillis()));
            }
            return new State(
                    new Version(version.count() + 1, event.hash()),
                    List.copyOf(next),
                    event instanceof Event.Noted noted ? notes + noted.note() : notes);
        }
    }

    private final Observer observer;
    private final boolean ticks;

    HashChain() {
        this("", new Observer() {});
    }

    HashChain(String entityId, Observer observer) {
        this.observer = observer;
        this.ticks = entityId.equals(TIMER_ID);
    }

    @Override
    protected State emptyState() {
        return State.EMPTY;
    }

    @Override
    protected Timers<Command> timers(State state) {
        Timers<Command> timers = Timers.none();
        for (Deadline deadline : state.deadlines()) {
            timers = timers.at(
                    deadline.id(), Instant.ofEpochMilli(deadline.atMillis()), new Command.Expire(deadline.id()));
        }
        return ticks ? timers.every("tick", Duration.ofSeconds(1), new Command.Tick()) : timers;
    }

    @Override
    protected CommandHandler<Command, Event, State> commandHandler() {
        return (state, command) -> {
            int history = observer.onCommand(command);
            return switch (command) {
                case Command.Append append -> onAppend(state.version(), append);
                case Command.Read read -> Effect().reply(read.replyTo(), state.version());
                case Command.Inspect inspect -> Effect().reply(inspect.replyTo(), state);
                case Command.Note note -> {
                    Event event = new Event.Noted(note.id(), state.version(), note.note());
                    yield Effect().persist(event).thenReply(note.replyTo(), _ -> new Receipt(event, history));
                }
                case Command.Tick _ -> Effect().persist(new Event.Noted(TICK, state.version(), ""));
                case Command.Expire expire -> Effect().persist(new Event.Expired(expire.id(), state.version()));
            };
        };
    }

    private Effect<Event, State> onAppend(Version version, Command.Append append) {
        boolean isAccepted = append.rule().accepts(append.id(), version);
        Effect<Event, State> effect = isAccepted
                ? Effect().persist(new Event.Appended(append.id(), version, append.deadlineMillis()))
                : Effect().none();
        Runnable sideEffect = () -> {}; // CommandInvariants observes when it runs.
        return switch (isAccepted ? append.rule().ifAccepted() : append.rule().ifRefused()) {
            case REPLY -> effect.thenReply(append.replyTo(), State::version);
            case RUN_THEN_REPLY -> effect.thenRun(sideEffect).thenReply(append.replyTo(), State::version);
            case REPLY_THEN_RUN ->
                effect.thenReply(append.replyTo(), State::version).thenRun(sideEffect);
            case THROW -> throw new IllegalStateException(REFUSAL);
            case RUN -> effect.thenRun(sideEffect);
            case NOTHING -> effect;
        };
    }

    @Override
    protected EventHandler<State, Event> eventHandler() {
        return observer::apply;
    }
}
