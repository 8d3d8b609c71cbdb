package org.uitto.testkit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** A replicated list of numbers, and variants of it with typical user mistakes. */
class Tallies extends ReplicatedBehavior<Tallies.Command, Tallies.Noted, Tallies.Notes> {
    static final Config REGISTRATIONS = ConfigFactory.parseString("""
            uitto.kryo.registrations {
              "org.uitto.testkit.Tallies$Command" { Note = 1100, Read = 1101 }
              "org.uitto.testkit.Tallies$Noted" = 1102
              "org.uitto.testkit.Tallies$Notes" = 1103
              "org.uitto.testkit.Tallies$Sum" = 1104
            }
            """);

    sealed interface Command extends KryoSerializable {}

    record Note(long number, ActorRef<Sum> replyTo) implements Command {}

    record Read(ActorRef<Sum> replyTo) implements Command {}

    record Noted(long number) implements KryoSerializable {}

    record Notes(ArrayList<Long> numbers) implements KryoSerializable {
        Sum sum() {
            return new Sum(numbers.stream().mapToLong(Long::longValue).sum());
        }

        Notes with(long number) {
            ArrayList<Long> more = new ArrayList<>(numbers);
            more.add(number);
            return new Notes(more);
        }
    }

    record Sum(long value) implements KryoSerializable {}

    @Override
    protected Notes emptyState() {
        return new Notes(new ArrayList<>());
    }

    @Override
    protected CommandHandler<Command, Noted, Notes> commandHandler() {
        return (state, command) -> command instanceof Note note
                ? note(state, note)
                : Effect().reply(((Read) command).replyTo(), state.sum());
    }

    Effect<Noted, Notes> note(Notes state, Note note) {
        return Effect().persist(new Noted(note.number())).thenReply(note.replyTo(), Notes::sum);
    }

    @Override
    protected EventHandler<Notes, Noted> eventHandler() {
        return (state, event) -> state.with(event.number());
    }

    /** Its event handler reads the clock. */
    static final class LooksAtTheClock extends Tallies {
        @Override
        protected EventHandler<Notes, Noted> eventHandler() {
            return (state, event) -> state.with(event.number() + System.nanoTime() % 1000);
        }
    }

    /** Its event handler uses the time of its creation, which a leader cannot notice by applying an event twice. */
    static final class RemembersTheClock extends Tallies {
        private final long createdAt = System.nanoTime();

        @Override
        protected EventHandler<Notes, Noted> eventHandler() {
            return (state, event) -> state.with(event.number() + createdAt % 1_000_003);
        }
    }

    /** Its event handler reads a coarse clock. */
    static final class ReadsACoarseClock extends Tallies {
        @Override
        protected EventHandler<Notes, Noted> eventHandler() {
            return (state, _) -> state.with(System.currentTimeMillis() / 100);
        }
    }

    /** Its event handler uses random numbers. */
    static final class UsesRandomNumbers extends Tallies {
        @Override
        protected EventHandler<Notes, Noted> eventHandler() {
            return (state, _) ->
                    state.with(java.util.concurrent.ThreadLocalRandom.current().nextLong(1_000_000));
        }
    }

    /** Its event handler adds to the list in place. */
    static final class AddsInPlace extends Tallies {
        @Override
        protected EventHandler<Notes, Noted> eventHandler() {
            return (state, event) -> {
                state.numbers().add(event.number());
                return state;
            };
        }
    }

    /** Its command handler adds to the list, and the event handler has nothing left to do. */
    static final class AddsWhileItHandles extends Tallies {
        @Override
        Effect<Noted, Notes> note(Notes state, Note note) {
            state.numbers().add(note.number());
            return super.note(state, note);
        }
    }

    /** It keeps references to earlier states and mutates them later. */
    static final class KeepsTheStateToChangeIt extends Tallies {
        private final List<Notes> kept = new ArrayList<>();

        @Override
        protected EventHandler<Notes, Noted> eventHandler() {
            return (state, event) -> {
                Notes after = state.with(event.number());
                kept.add(after);
                return after;
            };
        }

        @Override
        Effect<Noted, Notes> note(Notes state, Note note) {
            return super.note(state, note)
                    .thenRun(_ -> kept.forEach(each -> each.numbers().add(0, 7L)));
        }
    }

    /** Its command handler replies with {@code tell}. */
    static final class RepliesByTell extends Tallies {
        @Override
        Effect<Noted, Notes> note(Notes state, Note note) {
            note.replyTo().tell(new Sum(state.sum().value() + note.number()));
            return Effect().persist(new Noted(note.number()));
        }
    }

    /** It rejects every note. */
    static final class RejectsAll extends Tallies {
        @Override
        protected CommandHandler<Command, Noted, Notes> commandHandler() {
            return (_, _) -> {
                throw new IllegalStateException("closed");
            };
        }
    }

    /** Its command handler replies before anything is committed, through a reference that cannot be intercepted. */
    static final class RepliesAtOnce extends Tallies {
        @Override
        Effect<Noted, Notes> note(Notes state, Note note) {
            Adapter.toTyped(Adapter.toClassic(note.replyTo()))
                    .tell(new Sum(state.sum().value() + note.number()));
            return Effect().persist(new Noted(note.number())).thenNoReply();
        }
    }

    /** It counts in a field, which is not replicated. */
    static final class CountsInAField extends Tallies {
        private long count;

        @Override
        Effect<Noted, Notes> note(Notes state, Note note) {
            count++;
            return Effect().persist(new Noted(note.number())).thenReply(note.replyTo(), _ -> new Sum(count));
        }
    }

    /** It forgets to reply. */
    static final class ForgetsToReply extends Tallies {
        @Override
        Effect<Noted, Notes> note(Notes state, Note note) {
            return Effect().persist(new Noted(note.number())).thenNoReply();
        }
    }

    /** An independent model of the expected behavior. */
    static final class Model implements SequentialModel<Long, Command, Object> {
        @Override
        public Long initial() {
            return 0L;
        }

        @Override
        public Step<Long, Object> apply(Long state, Command command) {
            long after = command instanceof Note note ? state + note.number() : state;
            return new Step<>(after, new Sum(after));
        }

        @Override
        public boolean isRead(Command command) {
            return command instanceof Read;
        }
    }
}
