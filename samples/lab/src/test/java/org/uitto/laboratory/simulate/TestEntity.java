package org.uitto.laboratory.simulate;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.Deletable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.Timers;

/**
 * An entity for the simulation. It stores unique numbers and sets timers for some of them. Its event handler checks the
 * guarantees of entities on every replica; an {@link AssertionError} ends the run.
 */
class TestEntity extends ReplicatedBehavior<TestEntity.Command, TestEntity.Event, TestEntity.Pages>
        implements Deletable<TestEntity.Pages> {
    static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Diary");

    static final Config REGISTRATIONS = ConfigFactory.parseString("""
            uitto.kryo.registrations {
              "org.uitto.laboratory.simulate.TestEntity$Command" { Write = 1300, Read = 1301, Tear = 1302, Remind = 1303, Finish = 1304 }
              "org.uitto.laboratory.simulate.TestEntity$Event" { Written = 1305, Reminded = 1306, Torn = 1307 }
              "org.uitto.laboratory.simulate.TestEntity$Note" = 1308
              "org.uitto.laboratory.simulate.TestEntity$Pages" = 1309
              "org.uitto.laboratory.simulate.TestEntity$Contents" = 1310
            }
            """);

    /** The commands of the entity. */
    sealed interface Command extends KryoSerializable {}

    /** @param remindAtMillis 0 for no reminder */
    record Write(long number, long remindAtMillis, ActorRef<Contents> replyTo) implements Command {}

    record Read(ActorRef<Contents> replyTo) implements Command {}

    /** Deletes the entity and returns its contents. The next write creates a new one. */
    record Tear(ActorRef<Contents> replyTo) implements Command {}

    /** Sent by a timer. */
    record Remind(long number) implements Command {}

    /** Rejected while a reminder is pending. */
    record Finish(ActorRef<Boolean> replyTo) implements Command {}

    /** The events of the entity. */
    sealed interface Event extends KryoSerializable {
        /** Returns the number of events that preceded this one when its command was handled. */
        long page();
    }

    record Written(long page, long number, long remindAtMillis) implements Event {}

    record Reminded(long page, long number) implements Event {}

    record Torn(long page) implements Event {}

    /** @param remindAtMillis 0 if no reminder is pending */
    record Note(long number, long remindAtMillis) implements KryoSerializable {}

    /** @param page the number of events so far */
    record Pages(long page, List<Note> notes, boolean isTorn) implements KryoSerializable {
        Contents contents() {
            return new Contents(notes.stream().map(Note::number).toList());
        }

        private boolean waitsFor(long number) {
            return notes.stream().anyMatch(note -> note.number() == number && note.remindAtMillis() > 0);
        }
    }

    /** The stored numbers, oldest first. */
    record Contents(List<Long> numbers) implements KryoSerializable {}

    /** Returns the position of the next event. */
    long nextPage(Pages pages) {
        return pages.page();
    }

    @Override
    protected Pages emptyState() {
        return new Pages(0, List.of(), false);
    }

    @Override
    public boolean isDeleted(Pages pages) {
        return pages.isTorn();
    }

    @Override
    protected Timers<Command> timers(Pages pages) {
        Timers<Command> timers = Timers.none();
        for (Note note : pages.notes()) {
            if (note.remindAtMillis() > 0) {
                timers = timers.at(
                        note.number(), Instant.ofEpochMilli(note.remindAtMillis()), new Remind(note.number()));
            }
        }
        return timers;
    }

    @Override
    protected CommandHandler<Command, Event, Pages> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(
                        Write.class,
                        (pages, write) -> Effect()
                                .persist(new Written(nextPage(pages), write.number(), write.remindAtMillis()))
                                .thenReply(write.replyTo(), Pages::contents))
                .onCommand(Read.class, (pages, read) -> Effect().reply(read.replyTo(), pages.contents()))
                .onCommand(
                        Tear.class,
                        (pages, tear) ->
                                Effect().persist(new Torn(nextPage(pages))).thenReply(tear.replyTo(), Pages::contents))
                .onCommand(
                        Remind.class,
                        (pages, remind) -> Effect().persist(new Reminded(nextPage(pages), remind.number())))
                .onCommand(Finish.class, this::finish)
                .build();
    }

    private Effect<Event, Pages> finish(Pages pages, Finish finish) {
        if (pages.notes().stream().anyMatch(note -> note.remindAtMillis() > 0)) {
            throw new IllegalStateException(
                    "The entity cannot finish yet, because some of its timers have not fired: " + pages.notes());
        }
        return Effect().reply(finish.replyTo(), true);
    }

    @Override
    protected EventHandler<Pages, Event> eventHandler() {
        return (pages, event) -> {
            // With two instances of one entity, the second would handle a command without the first one's event.
            require(event.page() == pages.page(), "Two instances of one entity handled commands", event, pages);
            if (event instanceof Written written) {
                boolean isNew = pages.notes().stream().noneMatch(note -> note.number() == written.number());
                require(isNew, "A command took effect twice", event, pages);
                List<Note> notes = new ArrayList<>(pages.notes());
                notes.add(new Note(written.number(), written.remindAtMillis()));
                return new Pages(pages.page() + 1, List.copyOf(notes), false);
            } else if (event instanceof Reminded reminded) {
                require(pages.waitsFor(reminded.number()), "A timer fired that was not pending", event, pages);
                List<Note> notes = pages.notes().stream()
                        .map(note -> note.number() == reminded.number() ? new Note(note.number(), 0) : note)
                        .toList();
                return new Pages(pages.page() + 1, notes, false);
            }
            return new Pages(pages.page() + 1, pages.notes(), true);
        };
    }

    private static void require(boolean holds, String guarantee, Event event, Pages pages) {
        if (!holds) {
            throw new AssertionError("Invariant violated: " + guarantee + ": " + event + " was applied to " + pages);
        }
    }
}
