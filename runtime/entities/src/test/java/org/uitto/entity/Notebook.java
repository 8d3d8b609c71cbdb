package org.uitto.entity;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.Thrown;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.Timers;

/** An entity that collects lines, in releases that fail for the line {@link #POISON} in different places. */
final class Notebook extends ReplicatedBehavior<Notebook.Command, Notebook.Written, Notebook.Lines>
        implements Deletable<Notebook.Lines> {
    static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Notebook");
    static final String POISON = "poison";

    /** The id for which {@link Fault#FACTORY} and {@link Fault#EMPTY_STATE} throw. */
    static final String VICTIM = "victim";

    /** After this line the notebook is deleted. */
    static final String END = "end";

    /** After this line the notebook has a timer. */
    static final String REMIND = "remind";

    /** With this line too, the interval of that timer is 30 s instead of a day. */
    static final String OFTEN = "often";

    /** The event of this line holds a {@link Bookmark}. */
    static final String BOOKMARK = "bookmark";

    static final Config REGISTRATIONS = ConfigFactory.parseString("""
            uitto.kryo.registrations {
              "org.uitto.entity.Notebook$Command" { Write = 1300, Show = 1301 }
              "org.uitto.entity.Notebook$Written" = 1302
              "org.uitto.entity.Notebook$Lines" = 1303
            }
            """);

    enum Fault {
        NONE,
        EVENT_HANDLER,
        NULL_STATE,
        IS_DELETED,
        FACTORY,
        EMPTY_STATE,
        EVENT_CONSTRUCTOR,
        STATE_CONSTRUCTOR;

        void raiseIf(Fault here, boolean condition) {
            if (this == here && condition) {
                Thrown.ASSERTION.raise();
            }
        }
    }

    /** The fault of the record classes, which all nodes of the process share. */
    static volatile Fault ofClasses = Fault.NONE;

    /** Counts the calls of the event handler in the whole process. */
    static final AtomicInteger APPLIED_COUNT = new AtomicInteger();

    sealed interface Command extends KryoSerializable {}

    record Write(String line, ActorRef<Integer> replyTo) implements Command {}

    /** Replies with the first 10 characters of each line. */
    record Show(ActorRef<String> replyTo) implements Command {}

    /** A class that only some releases register. */
    record Bookmark(int page) implements KryoSerializable {}

    static List<Object> attachmentsOf(String line) {
        return line.equals(BOOKMARK) ? List.of(new Bookmark(7)) : List.of();
    }

    record Written(String line, List<Object> attachments) implements KryoSerializable {
        Written(String line) {
            this(line, attachmentsOf(line));
        }

        Written {
            ofClasses.raiseIf(Fault.EVENT_CONSTRUCTOR, line.equals(POISON));
        }
    }

    record Lines(List<String> all) implements KryoSerializable {
        Lines {
            all = List.copyOf(all);
            ofClasses.raiseIf(Fault.STATE_CONSTRUCTOR, all.contains(POISON));
        }

        /** Ignores case, so that equal states can have different bytes. */
        @Override
        public boolean equals(Object other) {
            return other instanceof Lines lines
                    && all.size() == lines.all.size()
                    && all.toString().equalsIgnoreCase(lines.all.toString());
        }

        @Override
        public int hashCode() {
            return all.size();
        }
    }

    private final String id;
    private final Fault fault;
    private final ActorRef<Integer> ignore;

    Notebook(String id, Fault fault, ActorRef<Integer> ignore) {
        fault.raiseIf(Fault.FACTORY, id.equals(VICTIM));
        this.id = id;
        this.fault = fault;
        this.ignore = ignore;
    }

    @Override
    protected Lines emptyState() {
        fault.raiseIf(Fault.EMPTY_STATE, id.equals(VICTIM));
        return new Lines(List.of());
    }

    @Override
    protected CommandHandler<Command, Written, Lines> commandHandler() {
        return (state, command) -> command instanceof Write write
                ? Effect()
                        .persist(new Written(write.line()))
                        .thenReply(write.replyTo(), after -> after.all().size())
                : Effect()
                        .reply(
                                ((Show) command).replyTo(),
                                String.join(
                                        " ",
                                        state.all().stream()
                                                .map(line -> line.substring(0, Math.min(10, line.length())))
                                                .toList()));
    }

    @Override
    @SuppressWarnings("NullAway") // A null state is one of the faults.
    protected EventHandler<Lines, Written> eventHandler() {
        return (state, written) -> {
            APPLIED_COUNT.incrementAndGet();
            boolean isPoison = written.line().equals(POISON);
            fault.raiseIf(Fault.EVENT_HANDLER, isPoison);
            List<String> all = new ArrayList<>(state.all());
            all.add(written.line());
            return fault == Fault.NULL_STATE && isPoison ? null : new Lines(all);
        };
    }

    @Override
    public boolean isDeleted(Lines state) {
        fault.raiseIf(Fault.IS_DELETED, state.all().contains(POISON));
        return state.all().contains(END);
    }

    @Override
    protected Timers<Command> timers(Lines state) {
        return state.all().contains(REMIND)
                ? Timers.<Command>none()
                        .every(
                                "reminder",
                                state.all().contains(OFTEN) ? Duration.ofSeconds(30) : Duration.ofDays(1),
                                new Write("reminded", ignore))
                : Timers.none();
    }
}
