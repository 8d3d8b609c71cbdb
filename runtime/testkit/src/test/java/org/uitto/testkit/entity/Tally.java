package org.uitto.testkit.entity;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.typed.javadsl.Recovery;
import org.jspecify.annotations.NullUnmarked;
import org.uitto.entity.Deletable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SignalHandler;
import org.uitto.replicated.Timers;
import org.uitto.replicated.state.DurableStateBehavior;

/** An entity whose value depends on all amounts of its life and on their order, with several kinds of state. */
@NullUnmarked
final class Tally {
    static final EntityTypeKey<Add> KEY = EntityTypeKey.create(Add.class, "Tally");
    static final Config CONFIG = ConfigFactory.parseString("""
            uitto.events.keep = all
            uitto.pieces.max-bytes = 128 KiB
            uitto.kryo.registrations {
              "org.uitto.testkit.entity.Tally$Add" = 7300
              "org.uitto.testkit.entity.Tally$Added" = 7301
              "org.uitto.testkit.entity.Tally$Seen" = 7302
              "org.uitto.testkit.entity.Tally$Fixed" = 7303
              "org.uitto.testkit.entity.Tally$Changing" = 7304
            }
            """);

    /** The amount that deletes the entity. */
    static final int CLOSE = 0;

    /** The amount that sets the state to null. */
    static final int CLEAR = -1;

    /** The amount whose event is too large for the log. */
    static final int OVERSIZED = -2;

    /** The amount whose command is stashed while the entity exists. */
    static final int RESERVE = -3;

    /** The first amount of a life is added to this. */
    static final long START = 1_000;

    /** A timer adds 1 to this value after a minute. */
    static final long DUE = START + 77;

    private static final Fixed NONE = new Fixed(0, false);
    private static final Changing SHARED = new Changing();

    enum Kind {
        /** The event handler recognizes the empty state with {@code ==}. */
        CONSTANT,
        NULL,

        /** The event handler changes its state, even the constant empty one. */
        MUTABLE,
        DURABLE,

        /** Like {@link #CONSTANT}, and replayed by each new leader. */
        RECOVERED
    }

    /** Persists one event per amount. */
    record Add(List<Integer> amounts, boolean stops, ActorRef<Seen> replyTo) implements KryoSerializable {}

    record Added(int amount, String padding) implements KryoSerializable {}

    record Seen(long value, long sequenceNr) implements KryoSerializable {}

    interface State extends KryoSerializable {
        long value();

        boolean isClosed();
    }

    record Fixed(long value, boolean isClosed) implements State {}

    static final class Changing implements State {
        private final List<Integer> amounts = new ArrayList<>();
        private long value;
        private boolean isClosed;

        @Override
        public long value() {
            return value;
        }

        @Override
        public boolean isClosed() {
            return isClosed;
        }
    }

    /** The ids of the entities that have received {@code RecoveryCompleted}. */
    final List<String> started = new ArrayList<>();

    /** The following fields stand for a new release of the application. */
    boolean hasTimers = true;

    int closingAmount = CLOSE;
    boolean isFailing;

    private final Kind kind;

    Tally(Kind kind) {
        this.kind = kind;
    }

    static long next(boolean isEmpty, long value, int amount) {
        return isEmpty ? START + amount : 1 + (3 * value + amount) % 1_000_003;
    }

    ReplicatedBehavior<Add, ?, State> behavior(String id) {
        return kind == Kind.DURABLE ? new Durable(id) : new EventSourced(id);
    }

    private final class EventSourced extends EventSourcedBehavior<Add, Added, State> implements Deletable<State> {
        private final String id;

        EventSourced(String id) {
            super(PersistenceId.of("Tally", id));
            this.id = id;
        }

        @Override
        public State emptyState() {
            return kind == Kind.NULL ? null : kind == Kind.MUTABLE ? SHARED : NONE;
        }

        @Override
        public boolean isDeleted(State state) {
            return state.isClosed();
        }

        @Override
        public Recovery recovery() {
            return kind == Kind.RECOVERED
                    ? Recovery.withSnapshotSelectionCriteria(SnapshotSelectionCriteria.none())
                    : super.recovery();
        }

        @Override
        public CommandHandler<Add, Added, State> commandHandler() {
            return (_, add) -> {
                if (add.amounts().contains(RESERVE) && lastSequenceNumber() > 0) {
                    return Effect().stash();
                }
                var effect = Effect()
                        .persist(add.amounts().stream()
                                .map(amount -> new Added(amount, amount == OVERSIZED ? "!".repeat(200_000) : ""))
                                .toList());
                var last = add.stops() ? effect.thenStop() : effect;
                return add.replyTo() == null
                        ? last
                        : last.thenReply(
                                add.replyTo(),
                                after -> new Seen(after == null ? 0 : after.value(), lastSequenceNumber()));
            };
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // As applications do.
        public EventHandler<State, Added> eventHandler() {
            return (state, added) -> {
                if (isFailing) {
                    throw new IllegalStateException("a faulty release");
                }
                boolean closes = added.amount() == closingAmount;
                if (state instanceof Changing changing) {
                    changing.value = next(changing.value == 0, changing.value, added.amount());
                    changing.isClosed = closes;
                    changing.amounts.add(added.amount());
                    return changing;
                }
                boolean isEmpty = state == null || state == NONE;
                return added.amount() == CLEAR
                        ? null
                        : new Fixed(next(isEmpty, isEmpty ? 0 : state.value(), added.amount()), closes);
            };
        }

        @Override
        protected Timers<Add> timers(State state) {
            return hasTimers && state.value() == DUE
                    ? Timers.<Add>none().every("due", Duration.ofMinutes(1), new Add(List.of(1), false, null))
                    : Timers.none();
        }

        @Override
        public SignalHandler<State> signalHandler() {
            return newSignalHandlerBuilder()
                    .onSignal(RecoveryCompleted.instance(), _ -> started.add(id))
                    .build();
        }
    }

    /** Accepts at most one amount per command. */
    private static final class Durable extends DurableStateBehavior<Add, State> implements Deletable<State> {
        Durable(String id) {
            super(PersistenceId.of("Tally", id));
        }

        @Override
        public State emptyState() {
            return NONE;
        }

        @Override
        public boolean isDeleted(State state) {
            return state.isClosed();
        }

        @Override
        protected org.uitto.replicated.state.CommandHandler<Add, State> commandHandler() {
            return (state, add) -> (add.amounts().isEmpty()
                            ? Effect().none()
                            : Effect().persist(after(state, add.amounts().getFirst())))
                    .thenReply(add.replyTo(), after -> new Seen(after.value(), lastSequenceNumber()));
        }

        private static State after(State state, int amount) {
            return new Fixed(next(state.equals(NONE), state.value(), amount), amount == CLOSE);
        }
    }
}
