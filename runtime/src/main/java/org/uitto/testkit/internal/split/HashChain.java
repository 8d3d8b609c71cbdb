package org.uitto.testkit.internal.split;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Immutable;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.Timers;
import org.uitto.testkit.SeededRandom;

/**
 * The entity of the {@link SplitSimulation}. Each event names the version of the entity that it follows, so an event or a reply
 * identifies the whole history that led to it.
 */
final class HashChain extends ReplicatedBehavior<HashChain.Command, HashChain.Event, HashChain.State> {

    static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Chain");

    static final String REGISTRATIONS = """
            uitto.kryo.registrations {
              "org.uitto.testkit.internal.split.HashChain$Command" { Append = 1300, Read = 1301, Expire = 1302 }
              "org.uitto.testkit.internal.split.HashChain$Event" { Appended = 1303, Expired = 1304 }
              "org.uitto.testkit.internal.split.HashChain$State" = 1305
              "org.uitto.testkit.internal.split.HashChain$Version" = 1306
              "org.uitto.testkit.internal.split.HashChain$Deadline" = 1307
            }
            """;

    /** A command of the entity. */
    sealed interface Command extends KryoSerializable {

        /**
         * Appends an event.
         *
         * @param id unique in the run; ascends in the order of sending
         * @param deadlineMillis the time of a timer to set; 0 for none
         */
        record Append(int id, long deadlineMillis, ActorRef<Version> replyTo) implements Command {}

        /** Reads the version. */
        record Read(ActorRef<Version> replyTo) implements Command {}

        /** Sent by the timer of command {@code id}. */
        record Expire(int id) implements Command {}
    }

    /** An event of the entity. */
    sealed interface Event extends KryoSerializable {

        /** Returns the id of the command that caused it, or that set its timer. */
        int id();

        /** Returns the version that the command handler saw. */
        Version previous();

        /** The event of {@link Command.Append}. */
        record Appended(int id, Version previous, long deadlineMillis) implements Event {}

        /** The event of {@link Command.Expire}. */
        record Expired(int id, Version previous) implements Event {}
    }

    /** The number and the hash of the events so far. */
    record Version(int count, long hash) implements KryoSerializable {}

    /** The pending timer of command {@code id}. */
    record Deadline(int id, long atMillis) implements KryoSerializable {}

    /** The state of the entity. */
    @Immutable
    record State(Version version, List<Deadline> deadlines) implements KryoSerializable {

        static final State EMPTY = new State(new Version(0, 0), List.of());

        State after(Event event) {
            List<Deadline> next = new ArrayList<>(deadlines);
            if (event instanceof Event.Expired) {
                next.removeIf(deadline -> deadline.id() == event.id());
            } else if (event instanceof Event.Appended appended && appended.deadlineMillis() > 0) {
                next.add(new Deadline(event.id(), appended.deadlineMillis()));
            }
            return new State(
                    new Version(version.count() + 1, SeededRandom.mix(version.hash() + event.id())), List.copyOf(next));
        }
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
        return timers;
    }

    @Override
    protected CommandHandler<Command, Event, State> commandHandler() {
        return (state, command) -> {
            if (command instanceof Command.Append append) {
                return Effect()
                        .persist(new Event.Appended(append.id(), state.version(), append.deadlineMillis()))
                        .thenReply(append.replyTo(), State::version);
            } else if (command instanceof Command.Read read) {
                return Effect().reply(read.replyTo(), state.version());
            }
            return Effect().persist(new Event.Expired(((Command.Expire) command).id(), state.version()));
        };
    }

    @Override
    protected EventHandler<State, Event> eventHandler() {
        return State::after;
    }
}
