package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.ReplicationException;
import org.uitto.role.GroupStatus.Role;
import org.uitto.testkit.Models;
import org.uitto.testkit.ReplicatedTestKit;

/** A behavior written as in Pekko's manual: plain classes with public fields, and no state before the first event. */
@Tag("thorough")
class PlainClassesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> NODES = List.of("a", "b", "c");

    private static final Config REGISTRATIONS = ConfigFactory.parseString("""
            uitto.kryo.registrations {
              "org.uitto.PlainClassesTest$Buy" = 1101
              "org.uitto.PlainClassesTest$GetTotal" = 1102
              "org.uitto.PlainClassesTest$Pay" = 1103
              "org.uitto.PlainClassesTest$Cash" = 1104
              "org.uitto.PlainClassesTest$Bought" = 1105
              "org.uitto.PlainClassesTest$Bill" = 1106
            }
            """);

    private static LoopbackCluster cluster;

    interface Command extends KryoSerializable {}

    static final class Buy implements Command {
        final BigDecimal price;
        final ActorRef<StatusReply<BigDecimal>> replyTo;

        Buy(BigDecimal price, ActorRef<StatusReply<BigDecimal>> replyTo) {
            this.price = price;
            this.replyTo = replyTo;
        }
    }

    static final class GetTotal implements Command {
        final ActorRef<Optional<BigDecimal>> replyTo;

        GetTotal(ActorRef<Optional<BigDecimal>> replyTo) {
            this.replyTo = replyTo;
        }
    }

    static final class Pay implements Command {
        final How how;
        final ActorRef<Done> replyTo;

        Pay(How how, ActorRef<Done> replyTo) {
            this.how = how;
            this.replyTo = replyTo;
        }
    }

    interface How extends KryoSerializable {}

    static final class Cash implements How {
        static final Cash INSTANCE = new Cash();

        private Cash() {}
    }

    static final class Bought implements KryoSerializable {
        final BigDecimal price;

        Bought(BigDecimal price) {
            this.price = price;
        }
    }

    static final class Bill implements KryoSerializable {
        final BigDecimal total;

        Bill(BigDecimal total) {
            this.total = total;
        }
    }

    static final class Tab extends ReplicatedBehavior<Command, Bought, Bill> {
        @Override
        @SuppressWarnings("NullAway") // As written by users who have no null checker.
        protected Bill emptyState() {
            return null;
        }

        @Override
        protected CommandHandler<Command, Bought, Bill> commandHandler() {
            return this::handle;
        }

        private Effect<Bought, Bill> handle(Bill bill, Command command) {
            if (command instanceof Buy buy) {
                if (buy.price.signum() < 0) {
                    throw new IllegalArgumentException("too cheap");
                }
                return Effect()
                        .persist(new Bought(buy.price))
                        .thenReply(buy.replyTo, after -> StatusReply.success(after.total));
            } else if (command instanceof GetTotal get) {
                return Effect().reply(get.replyTo, Optional.ofNullable(bill).map(known -> known.total));
            }
            Pay pay = (Pay) command;
            if (pay.how != Cash.INSTANCE) {
                throw new IllegalArgumentException("no cash");
            }
            return Effect().reply(pay.replyTo, Done.getInstance());
        }

        @Override
        protected EventHandler<Bill, Bought> eventHandler() {
            return (bill, bought) -> new Bill(bill == null ? bought.price : bill.total.add(bought.price));
        }
    }

    @BeforeAll
    static void start() {
        cluster = new LoopbackCluster(
                ConfigFactory.parseString(
                                LoopbackCluster.UNHURRIED + "uitto.log.journal = \"pekko.persistence.journal.inmem\"")
                        .withFallback(REGISTRATIONS),
                NODES.toArray(String[]::new));
        NODES.forEach(node -> Raft.get(cluster.startNode(node)).start(ReplicatedActor.of("tab", Tab::new)));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static <T> T ask(String node, Function<ActorRef<T>, Command> command) throws Exception {
        ActorRef<Command> tab = Raft.get(cluster.system(node)).ref(Command.class, "tab");
        return AskPattern.<Command, T>ask(
                        tab, command::apply, TIMEOUT, cluster.system(node).scheduler())
                .toCompletableFuture()
                .get(90, TimeUnit.SECONDS);
    }

    private static ReplicaStatus statusOf(String node) throws Exception {
        return Raft.get(cluster.system(node))
                .operations()
                .status("tab", cluster.contact(node), TIMEOUT)
                .toCompletableFuture()
                .get(90, TimeUnit.SECONDS);
    }

    @Test
    void plainClassesWorkLikeRecords() throws Exception {
        TestProbe.create(cluster.system("a")).awaitAssert(TIMEOUT, Duration.ofMillis(200), () -> {
            for (String node : NODES) {
                try {
                    ReplicaStatus status = statusOf(node);
                    assertNotEquals(Role.HALTED, status.group().role(), status::toString);
                    assertTrue(status.appliedIndex() >= 3, status::toString);
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
            }
            return null;
        });
        for (String node : NODES) {
            assertEquals(Optional.empty(), PlainClassesTest.<Optional<BigDecimal>>ask(node, GetTotal::new));
        }

        for (String node : NODES) { // From the leader's node and from the followers' nodes.
            StatusReply<BigDecimal> total = ask(node, replyTo -> new Buy(new BigDecimal("1.50"), replyTo));
            assertEquals(
                    Optional.of(total.getValue()), PlainClassesTest.<Optional<BigDecimal>>ask(node, GetTotal::new));
            assertEquals(
                    Done.getInstance(), PlainClassesTest.<Done>ask(node, replyTo -> new Pay(Cash.INSTANCE, replyTo)));

            ExecutionException refused = assertThrows(
                    ExecutionException.class,
                    () -> PlainClassesTest.<StatusReply<BigDecimal>>ask(
                            node, replyTo -> new Buy(new BigDecimal("-1"), replyTo)));
            assertInstanceOf(ReplicationException.Rejected.class, refused.getCause());
        }
        Optional<BigDecimal> read = Raft.get(cluster.system("b"))
                .<Command, Optional<BigDecimal>>read("tab", Consistency.linearizable(), GetTotal::new, TIMEOUT)
                .toCompletableFuture()
                .get(90, TimeUnit.SECONDS);
        assertEquals(Optional.of(new BigDecimal("4.50")), read);
    }

    @Test
    void theTestKitAcceptsANullEmptyState() {
        ReplicatedTestKit.of("tab", Tab::new)
                .config(REGISTRATIONS)
                .script(run -> {
                    StatusReply<BigDecimal> total =
                            run.done("anna", replyTo -> new Buy(new BigDecimal("1.50"), replyTo));
                    assertEquals(new BigDecimal("1.50"), total.getValue());
                })
                .seeds(1, 3)
                .check(Models.none());
    }
}
