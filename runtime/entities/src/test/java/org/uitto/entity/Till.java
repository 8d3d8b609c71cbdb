package org.uitto.entity;

import java.time.Instant;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.typed.EventAdapter;
import org.apache.pekko.persistence.typed.EventSeq;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.SnapshotAdapter;
import org.apache.pekko.persistence.typed.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.typed.javadsl.Recovery;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.replicated.Timers;

/** An entity that sums payments, in several releases. It has a mutable state, both adapters and a timer, and deletes itself at a negative sum. */
final class Till extends EventSourcedBehavior<Till.Pay, Long, long[]> implements Deletable<long[]> {
    static final EntityTypeKey<Pay> KEY = EntityTypeKey.create(Pay.class, "Till");
    static final String REGISTRATIONS = """
            uitto.kryo.registrations {
              "org.uitto.entity.Till$Pay" = 1290
              "org.uitto.entity.Till$Paid" = 1291
              "org.uitto.entity.Till$Sum" = 1292
            }
            """;

    /** A timer adds 1 to this sum. */
    static final long DUE = 777_777;

    /** The payment that {@link Release#THROWING} cannot apply. */
    static final long POISON = 13;

    private static final long[] EMPTY = {0};

    enum Release {
        /** Counts each payment twice. */
        FAULTY,
        FIXED,
        THROWING,
        /** Subtracts each payment. */
        NEGATING,
        IGNORING_SNAPSHOTS,
        /** Cannot read the states of {@link #FAULTY}. */
        INCOMPATIBLE
    }

    /** An amount of 0 only asks for the sum. */
    record Pay(long amount, ActorRef<Long> replyTo) implements KryoSerializable {}

    record Paid(String amount) implements KryoSerializable {}

    record Sum(long amount, boolean isOld) implements KryoSerializable {}

    private final Release release;
    private final ActorRef<Long> ignoreRef;

    Till(String id, Release release, ActorRef<Long> ignoreRef) {
        super(PersistenceId.of("Till", id));
        this.release = release;
        this.ignoreRef = ignoreRef;
    }

    @Override
    public long[] emptyState() {
        return EMPTY;
    }

    @Override
    public Recovery recovery() {
        return release == Release.IGNORING_SNAPSHOTS
                ? Recovery.withSnapshotSelectionCriteria(SnapshotSelectionCriteria.none())
                : super.recovery();
    }

    @Override
    public CommandHandler<Pay, Long, long[]> commandHandler() {
        return (sum, pay) -> pay.amount() == 0
                ? Effect().reply(pay.replyTo(), sum[0])
                : Effect().persist(pay.amount()).thenReply(pay.replyTo(), after -> after[0]);
    }

    @Override
    public EventHandler<long[], Long> eventHandler() {
        return (sum, amount) -> {
            if (release == Release.THROWING && amount == POISON) {
                throw new IllegalStateException("unlucky");
            }
            sum[0] += release == Release.FAULTY ? 2 * amount : release == Release.NEGATING ? -amount : amount;
            return sum;
        };
    }

    @Override
    protected Timers<Pay> timers(long[] sum) {
        return sum[0] == DUE ? Timers.<Pay>none().at("due", Instant.EPOCH, new Pay(1, ignoreRef)) : Timers.none();
    }

    @Override
    public boolean isDeleted(long[] sum) {
        return sum[0] < 0;
    }

    @Override
    public EventAdapter<Long, Paid> eventAdapter() {
        return new EventAdapter<>() {
            @Override
            public Paid toJournal(Long amount) {
                return new Paid(amount.toString());
            }

            @Override
            public String manifest(Long amount) {
                return "rebuilt"; // Must not be mistaken for a rebuilt state.
            }

            @Override
            public EventSeq<Long> fromJournal(Paid paid, String manifest) {
                return EventSeq.single(Long.valueOf(paid.amount()));
            }
        };
    }

    @Override
    public SnapshotAdapter<long[]> snapshotAdapter() {
        return new SnapshotAdapter<>() {
            @Override
            public Object toJournal(long[] sum) {
                return new Sum(sum[0], release == Release.FAULTY);
            }

            @Override
            public long[] fromJournal(Object stored) {
                if (release == Release.INCOMPATIBLE && ((Sum) stored).isOld()) {
                    throw new IllegalArgumentException("old format");
                }
                return new long[] {((Sum) stored).amount()};
            }
        };
    }
}
