package org.uitto.testkit.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.testkit.entity.DelayedFirstCallTest.assertFails;
import static org.uitto.testkit.entity.DelayedFirstCallTest.on;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.AskableRef;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.ReplicationException;
import org.uitto.testkit.internal.cluster.EntityTypesCluster;
import org.uitto.testkit.internal.world.SimulatedNetwork;

/** Once the repeat of a single command has been rejected, the first one, whose ask has timed out, must have no effect. */
@Tag("thorough")
class DelayedFirstCommandTest {
    private static final Duration SHORT = Duration.ofMillis(300);
    private static final Duration LONG = Duration.ofSeconds(20);
    private static final EntityTypeKey<Order> KEY = EntityTypeKey.create(Order.class, "Shop");

    /** What a shop does with an order. */
    enum Mode {
        ACCEPT,
        THROW,
        UNHANDLED,
        STASH,
        THROW_FOR_EVERY_SECOND
    }

    /** Orders an item, or changes the mode if it has none. The reply is the items so far. */
    record Order(String item, Mode mode, ActorRef<String> replyTo) implements KryoSerializable {}

    record Stock(String items, Mode mode) implements KryoSerializable {}

    static final class Shop extends ReplicatedBehavior<Order, Stock, Stock> {
        private int count;

        @Override
        protected Stock emptyState() {
            return new Stock("", Mode.ACCEPT);
        }

        @Override
        protected CommandHandler<Order, Stock, Stock> commandHandler() {
            return (stock, order) -> {
                if (order.item.isEmpty()) {
                    var changed =
                            Effect().persist(new Stock(stock.items, order.mode)).thenReply(order.replyTo, Stock::items);
                    return order.mode == Mode.THROW || order.mode == Mode.UNHANDLED
                            ? changed
                            : changed.thenUnstashAll();
                } else if (stock.mode == Mode.UNHANDLED) {
                    return Effect().unhandled();
                } else if (stock.mode == Mode.THROW
                        || (stock.mode == Mode.THROW_FOR_EVERY_SECOND && ++count % 2 == 0)) {
                    throw new IllegalStateException("closed");
                }
                return stock.mode == Mode.ACCEPT
                        ? Effect()
                                .persist(new Stock(stock.items + order.item, stock.mode))
                                .thenReply(order.replyTo, Stock::items)
                        : Effect().stash();
            };
        }

        @Override
        protected EventHandler<Stock, Stock> eventHandler() {
            return (_, after) -> after;
        }
    }

    @ParameterizedTest
    @CsvSource({
        "none,false,false",
        "none,true,false",
        "none,false,true",
        "main,false,false",
        "main,true,false",
        "main,true,true"
    })
    void aCommandInTheNetworkOrInItsProxyHasNoEffect(String log, boolean isLost, boolean hasFailover) {
        simulate(log, (run, leader) -> {
            change(run, Mode.THROW);
            SimulatedNetwork network = run.cluster().world().network();
            if (isLost) {
                network.isolate(EntityTypesCluster.CLIENT);
            } else {
                network.slow(new SimulatedNetwork.Link(EntityTypesCluster.CLIENT, leader), Duration.ofSeconds(2));
            }
            assertFails(TimeoutException.class, run, orderOnce(run, SHORT));
            CompletionStage<String> next = order(run.entityRefFor(KEY, "a"), "-next", LONG);

            assertFails(ReplicationException.Rejected.class, run, on(run, leader, () -> orderOnce(run, LONG)));
            run.await(on(run, leader, () -> ask(run, Mode.ACCEPT)));
            if (hasFailover) {
                run.cluster().restart(leader);
            }
            network.healAll();
            run.runFor(Duration.ofSeconds(15));

            assertEquals("-next", run.await(next));
            assertEquals("-next-once", run.await(orderOnce(run, LONG)));
        });
    }

    /** No later command tells the leader that the proxy has given the first one up. */
    @ParameterizedTest
    @ValueSource(strings = {"none", "main"})
    void theLastCommandOfAProxyIsFencedOut(String log) {
        simulate(log, (run, leader) -> {
            change(run, Mode.THROW);
            SimulatedNetwork network = run.cluster().world().network();
            network.slow(new SimulatedNetwork.Link(EntityTypesCluster.CLIENT, leader), Duration.ofSeconds(2));
            assertFails(TimeoutException.class, run, orderOnce(run, SHORT));

            assertFails(ReplicationException.Rejected.class, run, on(run, leader, () -> orderOnce(run, LONG)));
            run.await(on(run, leader, () -> ask(run, Mode.ACCEPT)));
            network.healAll();
            run.runFor(Duration.ofSeconds(15));

            assertEquals("", run.await(ask(run, Mode.ACCEPT)));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "main"})
    void aLaterRepeatKeepsItsPlaceAmongTheCommandsOfItsSender(String log) {
        simulate(log, (run, leader) -> {
            change(run, Mode.THROW);
            assertFails(ReplicationException.Rejected.class, run, on(run, leader, () -> orderOnce(run, LONG)));
            change(run, Mode.ACCEPT);

            order(run.entityRefFor(KEY, "a"), "-before", LONG);
            orderOnce(run, LONG);

            assertEquals("-before-once-after", run.await(order(run.entityRefFor(KEY, "a"), "-after", LONG)));
        });
    }

    @ParameterizedTest
    @CsvSource({"none,false,THROW", "main,true,THROW", "none,true,UNHANDLED", "main,false,UNHANDLED"})
    void theRejectedRepeatOfAStashedCommandHasAnUnknownOutcome(String log, boolean hasFailover, Mode refusal) {
        simulate(log, (run, leader) -> {
            change(run, Mode.STASH);
            assertFails(TimeoutException.class, run, orderOnce(run, SHORT));
            if (hasFailover) {
                run.cluster().restart(leader);
                run.settle();
            }
            change(run, refusal);

            assertFails(ReplicationException.UnknownOutcome.class, run, orderOnce(run, LONG));
            assertFails(
                    ReplicationException.Rejected.class,
                    run,
                    order(run.entityRefFor(KEY, "a").withIdempotencyKey("other"), "-other", LONG));
            change(run, Mode.ACCEPT);
            assertEquals("-once", run.await(orderOnce(run, LONG)));
        });
    }

    @Test
    void aRepeatThatIsDroppedFromTheStashBehindTheFirstCommandHasAnUnknownOutcome() {
        simulate("none", (run, _) -> {
            change(run, Mode.STASH);
            assertFails(TimeoutException.class, run, orderOnce(run, SHORT));
            CompletionStage<String> repeat = orderOnce(run, LONG);

            change(run, Mode.THROW_FOR_EVERY_SECOND);

            assertFails(ReplicationException.UnknownOutcome.class, run, repeat);
            change(run, Mode.ACCEPT);
            assertEquals("-once", run.await(orderOnce(run, LONG)));
        });
    }

    private static String groupOf(String log) {
        return log.equals("none") ? KEY.group() : "shared-" + log;
    }

    private static void simulate(String log, BiConsumer<EntityRun, NodeId> script) {
        EntityTestKit.in(_ -> List.of(Entity.of(KEY, _ -> new Shop())))
                .config(ConfigFactory.parseString("uitto.entities.shared-log = " + log))
                .replay("1", run -> {
                    change(run, Mode.ACCEPT);
                    script.accept(
                            run,
                            run.cluster().leaderOf(new GroupId(groupOf(log))).orElseThrow());
                });
    }

    private static CompletionStage<String> order(AskableRef<Order> shop, String item, Duration timeout) {
        return shop.ask(replyTo -> new Order(item, Mode.ACCEPT, replyTo), timeout);
    }

    private static CompletionStage<String> orderOnce(EntityRun run, Duration timeout) {
        return order(run.entityRefFor(KEY, "a").withIdempotencyKey("key"), "-once", timeout);
    }

    private static CompletionStage<String> ask(EntityRun run, Mode mode) {
        return run.entityRefFor(KEY, "a").ask(replyTo -> new Order("", mode, replyTo), LONG);
    }

    private static void change(EntityRun run, Mode mode) {
        run.await(ask(run, mode));
    }
}
