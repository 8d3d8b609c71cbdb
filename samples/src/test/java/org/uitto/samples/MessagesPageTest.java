package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.waitAtMost;
import static org.uitto.samples.ErasurePageTest.assertRuns;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.internal.testing.OneNode;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SentMessage;
import org.uitto.replicated.Timers;
import org.uitto.samples.docs.Block;
import org.uitto.testkit.ReplicatedBehaviorTestKit;
import org.uitto.tools.server.LoopbackPorts;

/** Runs the saga and the commands of docs/guide/messages.md. */
@Timeout(300)
@Tag("acceptance")
class MessagesPageTest {
    private static final String PAGE = "docs/guide/messages.md";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String SETTINGS = "uitto.messages.max-attempts = 2\n";

    static final class Order extends ReplicatedBehavior<Order.Command, Order.Event, Order.State> {
        static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Order");

        sealed interface Command extends KryoSerializable {}

        record Place(String item, Instant deadline) implements Command {}

        record Reserved() implements Command {}

        record TimedOut() implements Command {}

        record GetPhase(ActorRef<Phase> replyTo) implements Command {}

        sealed interface Event extends KryoSerializable {}

        record Placed(String item, Instant deadline) implements Event {}

        record Confirmed() implements Event {}

        record Cancelled() implements Event {}

        enum Phase implements KryoSerializable {
            NEW,
            RESERVING,
            CONFIRMED,
            CANCELLED
        }

        record State(Phase phase, String item, Instant deadline) implements KryoSerializable {
            State in(Phase next) {
                return new State(next, item, deadline);
            }
        }

        private final String id;

        Order(String id) {
            this.id = id;
        }

        @Override
        protected State emptyState() {
            return new State(Phase.NEW, "", Instant.EPOCH);
        }

        @Override
        protected CommandHandler<Command, Event, State> commandHandler() {
            return (order, command) -> {
                if (command instanceof Place place && order.phase() == Phase.NEW) {
                    return Effect()
                            .persist(new Placed(place.item(), place.deadline()))
                            .thenSend(Stock.KEY, place.item(), new Stock.Reserve(id));
                } else if (command instanceof Reserved && order.phase() == Phase.RESERVING) {
                    return Effect().persist(new Confirmed());
                } else if (command instanceof TimedOut && order.phase() == Phase.RESERVING) {
                    return Effect().persist(new Cancelled()).thenSend(Stock.KEY, order.item(), new Stock.Release(id));
                }
                if (command instanceof GetPhase get) {
                    return Effect().reply(get.replyTo(), order.phase());
                }
                return Effect().none(); // For example, Reserved after the timeout.
            };
        }

        @Override
        protected Timers<Command> timers(State order) {
            Timers<Command> none = Timers.none();
            return order.phase() == Phase.RESERVING ? none.at("deadline", order.deadline(), new TimedOut()) : none;
        }

        @Override
        protected EventHandler<State, Event> eventHandler() {
            return (order, event) -> event instanceof Placed placed
                    ? new State(Phase.RESERVING, placed.item(), placed.deadline())
                    : order.in(event instanceof Confirmed ? Phase.CONFIRMED : Phase.CANCELLED);
        }
    }

    /** Counts the reservations of an item. */
    static final class Stock extends ReplicatedBehavior<Stock.Request, Integer, Integer> {
        static final EntityTypeKey<Request> KEY = EntityTypeKey.create(Request.class, "Stock");

        sealed interface Request extends KryoSerializable {}

        record Reserve(String order) implements Request {}

        record Release(String order) implements Request {}

        record Count(ActorRef<Integer> replyTo) implements Request {}

        private final AtomicBoolean isBroken;

        Stock(AtomicBoolean isBroken) {
            this.isBroken = isBroken;
        }

        @Override
        protected Integer emptyState() {
            return 0;
        }

        @Override
        protected CommandHandler<Request, Integer, Integer> commandHandler() {
            return (reserved, command) -> {
                if (isBroken.get()) {
                    throw new IllegalStateException("A bug");
                } else if (command instanceof Reserve reserve) {
                    return Effect().persist(1).thenSend(Order.KEY, reserve.order(), new Order.Reserved());
                }
                return command instanceof Count count
                        ? Effect().reply(count.replyTo(), reserved)
                        : Effect().persist(-1);
            };
        }

        @Override
        protected EventHandler<Integer, Integer> eventHandler() {
            return Integer::sum;
        }
    }

    @Test
    void theUnitTestKitShowsWhatWasSent() {
        var kit = ReplicatedBehaviorTestKit.of(new Order("order-1"));
        var sent = kit.sentBy(kit.emptyState(), new Order.Place("tea", Instant.EPOCH));
        assertEquals(List.of(SentMessage.to(Stock.KEY, "tea", new Stock.Reserve("order-1"))), sent);
    }

    @Test
    @Tag("thorough")
    void anOrderThatTimesOutReleasesItsReservation(@TempDir Path folder) throws IOException {
        Config settings =
                ConfigFactory.parseString(SETTINGS).withFallback(OneNode.settings(folder, LoopbackPorts.one()));
        try (NodeInThisProcess node = NodeInThisProcess.start(folder, settings)) {
            AtomicBoolean isBroken = new AtomicBoolean();
            ClusterSharding sharding = ClusterSharding.get(node.system());
            sharding.init(Entity.of(Order.KEY, context -> new Order(context.getEntityId())));
            sharding.init(Entity.of(Stock.KEY, _ -> new Stock(isBroken)));
            var messages = Raft.get(node.system()).operations().messages();
            place(sharding.entityRefFor(Order.KEY, "order-1"), TIMEOUT, Order.Phase.CONFIRMED);

            isBroken.set(true);
            place(sharding.entityRefFor(Order.KEY, "order-2"), Duration.ofMillis(100), Order.Phase.CANCELLED);
            waitAtMost(TIMEOUT)
                    .until(() ->
                            join(messages.status("entities-Stock", TIMEOUT)).parkedCount() == 1);
            assertRuns(
                    node,
                    0,
                    "in-2 parked " + Stock.Reserve.class.getName() + " from entities-Order/order-2",
                    "messages");
            assertRuns(node, 1, "add --yes", "messages", "discard", "entities-Stock");
            assertRuns(node, 1, "nothing to discard", "messages", "discard", "entities-Stock", "in-7", "--yes");
            isBroken.set(false);
            assertRuns(node, 0, "\"count\":1", "messages", "retry", "entities-Stock", "--json");

            waitAtMost(TIMEOUT)
                    .until(() ->
                            join(messages.status("entities-Stock", TIMEOUT)).inboxCount() == 0);
            assertEquals(1, join(sharding.entityRefFor(Stock.KEY, "tea").ask(Stock.Count::new, TIMEOUT)));
        }
    }

    @Test
    @Tag("thorough")
    void theCommandsRetryOrDiscardAParkedMessage(@TempDir Path folder) throws IOException {
        Config settings =
                ConfigFactory.parseString(SETTINGS).withFallback(OneNode.patientSettings(folder, LoopbackPorts.one()));
        try (NodeInThisProcess node = NodeInThisProcess.start(folder, settings)) {
            AtomicBoolean isBroken = new AtomicBoolean(true);
            ClusterSharding sharding = ClusterSharding.get(node.system());
            sharding.init(Entity.of(Order.KEY, context -> new Order(context.getEntityId())));
            sharding.init(Entity.of(Stock.KEY, _ -> new Stock(isBroken)));
            var first = sharding.entityRefFor(Order.KEY, "order-1");

            park(node, first);
            node.runAsShown(Block.with(PAGE, "messages --config"));
            isBroken.set(false);
            node.runAsShown(Block.with(PAGE, "messages retry"));
            waitAtMost(TIMEOUT).until(() -> join(first.ask(Order.GetPhase::new, TIMEOUT)) == Order.Phase.CONFIRMED);

            isBroken.set(true);
            park(node, sharding.entityRefFor(Order.KEY, "order-2"));
            node.runAsShown(Block.with(PAGE, "messages discard"));
            isBroken.set(false);
            var messages = Raft.get(node.system()).operations().messages();
            assertEquals(0, join(messages.status("entities-Stock", TIMEOUT)).inboxCount());
            assertEquals(1, join(sharding.entityRefFor(Stock.KEY, "tea").ask(Stock.Count::new, TIMEOUT)));
        }
    }

    private static void park(NodeInThisProcess node, EntityRef<Order.Command> order) {
        var messages = Raft.get(node.system()).operations().messages();
        place(order, Duration.ofHours(1), Order.Phase.RESERVING);
        waitAtMost(TIMEOUT)
                .until(() -> join(messages.status("entities-Stock", TIMEOUT)).parkedCount() == 1
                        && join(messages.status("entities-Order", TIMEOUT)).outboxCount() == 0);
    }

    private static void place(EntityRef<Order.Command> order, Duration limit, Order.Phase expected) {
        order.tell(new Order.Place("tea", Instant.now().plus(limit)));
        waitAtMost(TIMEOUT).until(() -> join(order.ask(Order.GetPhase::new, TIMEOUT)) == expected);
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
