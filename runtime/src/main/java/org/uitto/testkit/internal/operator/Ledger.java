package org.uitto.testkit.internal.operator;

import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.log.NodeId;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.Timers;
import org.uitto.testkit.SeededRandom;

/**
 * The entity of the {@link OperatorSimulation}: a hash chain. Each event contains the hash of all events before it, so one event or reply
 * identifies the whole history that led to it.
 */
final class Ledger extends ReplicatedBehavior<Ledger.Command, Ledger.Appended, Ledger.Head> {
    static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Ledger");
    static final String ID = "ledger";

    /** The only entity with a timer. It gets no commands after its first, because each one would reschedule the timer. */
    static final String TIMER_ID = "timer";

    static final String REGISTRATIONS = """
            uitto.kryo.registrations {
              "org.uitto.testkit.internal.operator.Ledger$Command" { Append = 1300, Tick = 1301, Inspect = 1305 }
              "org.uitto.testkit.internal.operator.Ledger$Appended" = 1302
              "org.uitto.testkit.internal.operator.Ledger$Head" = 1303
              "org.uitto.testkit.internal.operator.Ledger$Receipt" = 1304
            }
            """;

    /** The hash of a ledger without events. */
    static final long EMPTY = 0;

    /** The command id in the events that the timer causes. */
    static final long TIMER = 0;

    /** A command of the ledger. */
    sealed interface Command extends KryoSerializable {
        /** Appends an event; {@code id} is positive and unique in the run. */
        record Append(long id, ActorRef<Receipt> replyTo) implements Command {}

        /** Sent by the timer. */
        record Tick() implements Command {}

        /** Reads the state. */
        record Inspect(ActorRef<Head> replyTo) implements Command {}
    }

    /** The event of command {@code id}, handled when the ledger had the hash {@code previous}. */
    record Appended(long id, long previous) implements KryoSerializable {
        /** Returns the hash of the ledger after this event. */
        long hash() {
            return SeededRandom.mix(SeededRandom.mix(previous) + id + 1);
        }
    }

    /** The state; {@code isCorrupt} stands for damage in the memory of one node, and no event clears it. */
    record Head(long hash, boolean isCorrupt) implements KryoSerializable {}

    /** The reply to a command: its event, and the number that {@link OperatorInvariants} has for the history that handled it. */
    record Receipt(Appended event, int history) implements KryoSerializable {}

    private final OperatorInvariants invariants;
    private final NodeId node;
    private final boolean hasTimer;

    Ledger(OperatorInvariants invariants, NodeId node, String id) {
        this.invariants = invariants;
        this.node = node;
        this.hasTimer = id.equals(TIMER_ID);
    }

    @Override
    protected Head emptyState() {
        return new Head(EMPTY, false);
    }

    @Override
    protected Timers<Command> timers(Head head) {
        Timers<Command> none = Timers.none();
        return hasTimer ? none.every("tick", Duration.ofSeconds(1), new Command.Tick()) : none;
    }

    @Override
    protected CommandHandler<Command, Appended, Head> commandHandler() {
        return (head, command) -> {
            if (command instanceof Command.Append append) {
                Receipt receipt = new Receipt(new Appended(append.id(), head.hash()), invariants.historyOf(node));
                return Effect().persist(receipt.event()).thenReply(append.replyTo(), after -> receipt);
            } else if (command instanceof Command.Inspect inspect) {
                return Effect().reply(inspect.replyTo(), head);
            }
            invariants.timerFired(node);
            return Effect().persist(new Appended(TIMER, head.hash()));
        };
    }

    @Override
    protected EventHandler<Head, Appended> eventHandler() {
        return (head, event) -> {
            invariants.applied(node, head.hash(), event);
            return new Head(event.hash(), invariants.takeCorruption(node) || head.isCorrupt());
        };
    }
}
