package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Immutable;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.ReplicationException;
import org.uitto.testkit.Faults;
import org.uitto.testkit.Models;
import org.uitto.testkit.ReplicatedBehaviorTestKit;
import org.uitto.testkit.ReplicatedTestKit;
import org.uitto.testkit.TestKitFailure;

/** A behavior in the style of Pekko's samples: it changes its state in place and replies with {@code tell}. */
class PortedBehaviorTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Wallet");
    private static final Config REGISTRATIONS = ConfigFactory.parseString("""
            uitto.kryo.registrations {
              "org.uitto.PortedBehaviorTest$Command" { Pay = 1100, Get = 1101, Subscribe = 1102, Forward = 1103, Wrapped = 1107, Take = 1108, Attach = 1109 }
              "org.uitto.PortedBehaviorTest$Event" { Paid = 1104, Subscribed = 1105, Attached = 1110 }
              "org.uitto.PortedBehaviorTest$Balance" = 1106
            }
            """);

    sealed interface Command extends KryoSerializable {}

    record Pay(List<Integer> amounts, ActorRef<Integer> replyTo) implements Command {}

    @Immutable
    static final class Get implements Command {
        final ActorRef<Integer> replyTo;

        Get(ActorRef<Integer> replyTo) {
            this.replyTo = replyTo;
        }
    }

    record Subscribe(Optional<ActorRef<Integer>> subscriber) implements Command {}

    record Wrapped(Object command) implements Command {}

    record Forward(ActorRef<Integer> replyTo) implements Command {}

    record Take(ActorRef<Object> replyTo) implements Command {}

    record Attach(ActorRef<Integer> replyTo) implements Command {}

    record Unregistered() {}

    sealed interface Event extends KryoSerializable {}

    record Attached(Object attachment) implements Event {}

    record Paid(int amount) implements Event {}

    record Subscribed(ActorRef<Integer> subscriber) implements Event {}

    static final class Balance implements KryoSerializable {
        int total;
        final List<ActorRef<Integer>> subscribers = new ArrayList<>();
    }

    private final BlockingQueue<Integer> seenAfterCommit = new LinkedBlockingQueue<>();

    private final class Wallet extends ReplicatedBehavior<Command, Event, Balance> {
        @Override
        protected Balance emptyState() {
            return new Balance();
        }

        @Override
        protected CommandHandler<Command, Event, Balance> commandHandler() {
            return newCommandHandlerBuilder()
                    .forAnyState()
                    .onCommand(
                            Pay.class,
                            (_, pay) -> Effect()
                                    .persist(pay.amounts.stream()
                                            .<Event>map(Paid::new)
                                            .toList())
                                    .thenRun((Balance after) -> {
                                        seenAfterCommit.add(after.total);
                                        after.subscribers.forEach(subscriber -> subscriber.tell(after.total));
                                    })
                                    .thenReply(pay.replyTo, after -> after.total))
                    .onCommand(Get.class, (balance, get) -> {
                        get.replyTo.tell(balance.total);
                        return Effect().none();
                    })
                    .onCommand(Subscribe.class, (balance, subscribe) -> {
                        ActorRef<Integer> subscriber = subscribe.subscriber.orElseThrow();
                        subscriber.tell(-1);
                        subscriber.tell(balance.total);
                        return Effect().persist(new Subscribed(subscriber));
                    })
                    .onCommand(
                            Wrapped.class,
                            (balance, wrapped) -> commandHandler().apply(balance, (Command) wrapped.command))
                    .onCommand(Take.class, (balance, take) -> {
                        take.replyTo.tell(balance.subscribers);
                        return Effect().persist(new Subscribed(take.replyTo.narrow()));
                    })
                    .onCommand(
                            Attach.class,
                            (_, attach) -> Effect()
                                    .persist(new Attached(new Unregistered()))
                                    .thenReply(attach.replyTo, after -> after.total))
                    .onCommand(Forward.class, (_, _) -> Effect().none())
                    .build();
        }

        @Override
        protected EventHandler<Balance, Event> eventHandler() {
            return (balance, event) -> {
                if (event instanceof Subscribed subscribed) {
                    balance.subscribers.add(subscribed.subscriber);
                    return balance;
                }
                balance.total += event instanceof Paid paid ? paid.amount : 0;
                if (balance.total < 0) {
                    throw new IllegalStateException("overdrawn");
                }
                return balance;
            };
        }
    }

    /** The wallet on one node, as an entity or as a single actor. */
    private final class Node {
        final ActorSystem<Void> system;
        final boolean isEntity;

        Node(ActorSystem<Void> system, boolean isEntity) {
            this.system = system;
            this.isEntity = isEntity;
            if (isEntity) {
                ClusterSharding.get(system).init(Entity.of(KEY, _ -> new Wallet()));
            } else {
                Raft.get(system).start(ReplicatedActor.of("wallet", Wallet::new));
            }
        }

        CompletionStage<Integer> ask(Function<ActorRef<Integer>, Command> command) {
            return isEntity
                    ? ClusterSharding.get(system).entityRefFor(KEY, "w").ask(command, TIMEOUT)
                    : AskPattern.ask(
                            Raft.get(system).ref(Command.class, "wallet"), command::apply, TIMEOUT, system.scheduler());
        }

        CompletionStage<Integer> pay(Integer... amounts) {
            return ask(replyTo -> new Pay(List.of(amounts), replyTo));
        }
    }

    private static int await(CompletionStage<Integer> reply) throws Exception {
        return reply.toCompletableFuture().get();
    }

    private static LoopbackCluster cluster(Path data) {
        return new LoopbackCluster(
                ConfigFactory.parseString(
                                "uitto { journal.directory = \"%1$s/j\", snapshot-store.directory = \"%1$s/s\" }"
                                        .formatted(data))
                        .withFallback(REGISTRATIONS),
                "a");
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMutableStateHasPekkosSemantics(boolean isEntity, @TempDir Path data) throws Exception {
        try (LoopbackCluster cluster = cluster(data)) {
            Node node = new Node(cluster.startNode("a"), isEntity);
            assertEquals(100, await(node.pay(100)));
            assertEquals(110, await(node.pay(10)));

            Throwable rejection = assertThrows(ExecutionException.class, () -> await(node.pay(50, -1_000)));
            assertInstanceOf(ReplicationException.Rejected.class, rejection.getCause());
            assertEquals(110, await(node.ask(Get::new)));

            seenAfterCommit.clear();
            IntStream.range(0, 8).forEach(_ -> node.pay(1));
            for (int total = 111; total <= 118; total++) {
                assertEquals(total, seenAfterCommit.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            }

            cluster.stop("a");
            assertEquals(118, await(new Node(cluster.startNode("a"), isEntity).ask(Get::new)));
        }
    }

    @Tag("thorough")
    @Test
    void referencesThatDeferRepliesWorkLikeTheOriginals(@TempDir Path data) throws Exception {
        try (LoopbackCluster cluster = cluster(data);
                LoggedLines log =
                        new LoggedLines(Class.forName("org.uitto.replicated.internal.behavior.HeldReplies"))) {
            Node node = new Node(cluster.startNode("a"), false);
            ActorSystem<Void> client = cluster.startClient("client");
            ActorRef<Command> wallet = Raft.get(client).ref(Command.class, "wallet");
            TestProbe<Integer> subscriber = TestProbe.create(client);

            wallet.tell(new Subscribe(Optional.of(subscriber.ref())));
            assertEquals(List.of(-1, 0), subscriber.receiveSeveralMessages(2, TIMEOUT));
            assertEquals(5, await(node.pay(5)));
            subscriber.expectMessage(TIMEOUT, 5);
            assertEquals(
                    5,
                    await(Raft.get(client).<Command, Integer>read("wallet", Consistency.local(), Get::new, TIMEOUT)));
            assertEquals(List.of(), log.all());

            wallet.tell(new Forward(subscriber.ref()));
            wallet.tell(new Forward(subscriber.ref()));
            wallet.tell(new Get(subscriber.ref()));
            subscriber.expectMessage(TIMEOUT, 5);
            assertEquals(1, log.all().size());
            assertTrue(
                    log.all().getFirst().contains("Forward returned an effect without a reply"), log.all()::toString);
        }
    }

    @Test
    void aReplyByTellRevealsNothingUncommitted() {
        ReplicatedTestKit.of("wallet", Wallet::new)
                .config(REGISTRATIONS)
                .allowingMutableState()
                .script(run -> {
                    assertEquals(1, run.<Integer>done("writer", replyTo -> new Pay(List.of(1), replyTo)));
                    assertEquals(1, run.<Integer>done("reader", Get::new));
                    var leader = run.leader();
                    run.nodes().stream().filter(node -> !node.equals(leader)).forEach(run::pause);
                    run.<Integer>ask("writer", replyTo -> new Pay(List.of(100), replyTo));
                    run.runFor(Duration.ofMillis(50));
                    var read = run.<Integer>ask("reader", Get::new);
                    run.runFor(Duration.ofSeconds(1));

                    assertTrue(!read.isDone() || read.hasFailed(), "replied without a quorum");
                })
                .seeds(1, 2)
                .check(Models.sequential());
    }

    @Test
    void aRehearsalPreservesStatesAndCapturesAReplyByTell() {
        ReplicatedBehaviorTestKit<Command, Event, Balance> wallet = ReplicatedBehaviorTestKit.of(new Wallet());

        Balance after = wallet.handle(wallet.emptyState(), new Pay(List.of(3), ReplicatedBehaviorTestKit.replyTo()))
                .state();

        assertEquals(0, wallet.emptyState().total);
        assertEquals(
                3,
                wallet.handle(after, new Get(ReplicatedBehaviorTestKit.replyTo()))
                        .reply());
        assertEquals(
                3,
                wallet.handle(after, new Wrapped(new Get(ReplicatedBehaviorTestKit.replyTo())))
                        .reply());
    }

    @Test
    void aReplyByTellShowsTheStateBeforeTheEvents() {
        ReplicatedBehaviorTestKit<Command, Event, Balance> wallet = ReplicatedBehaviorTestKit.of(new Wallet());

        var outcome = wallet.handle(wallet.emptyState(), new Take(ReplicatedBehaviorTestKit.replyTo()));

        assertEquals(List.of(), outcome.reply());
        assertEquals(1, outcome.state().subscribers.size());
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theTestKitFailsOnOneValueThatCannotBeSerialized(boolean isEntity) {
        TestKitFailure failure = assertThrows(TestKitFailure.class, () -> {
            if (isEntity) {
                ReplicatedTestKit.in(
                                "wallets",
                                system -> Entity.of(KEY, _ -> new Wallet()).hostBehavior(system))
                        .config(REGISTRATIONS)
                        .allowingMutableState()
                        .commands((random, replyTo) -> new ShardingEnvelope<Command>(
                                "w", random.chance(0.2) ? new Attach(replyTo.narrow()) : new Get(replyTo.narrow())))
                        .seeds(1, 2)
                        .check(Models.none());
            } else {
                ReplicatedTestKit.of("wallet", Wallet::new)
                        .config(REGISTRATIONS)
                        .allowingMutableState()
                        .commands((random, replyTo) ->
                                random.chance(0.2) ? new Attach(replyTo.narrow()) : new Get(replyTo.narrow()))
                        .seeds(1, 2)
                        .check(Models.none());
            }
        });

        assertTrue(failure.what().contains("PortedBehaviorTest$Unregistered"), failure.what());
    }

    @Tag("thorough")
    @Test
    void theTestKitNamesTheEntityClassAndChecksMutableEntities() {
        var kit = ReplicatedTestKit.in(
                        "wallets", system -> Entity.of(KEY, _ -> new Wallet()).hostBehavior(system))
                .config(REGISTRATIONS)
                .commands((random, replyTo) -> new ShardingEnvelope<Command>(
                        "w" + random.between(1, 2),
                        random.chance(0.7)
                                ? new Pay(List.of(5, (int) random.between(-30, 30)), replyTo.narrow())
                                : new Get(replyTo.narrow())))
                .faults(Faults.random())
                .seeds(1, 6);

        String finding = assertThrows(TestKitFailure.class, () -> kit.check(Models.none()))
                .what();

        assertTrue(finding.startsWith("The event handler of Wallet changes the state"), finding);
        assertTrue(finding.contains("Balance.total") && finding.contains("allowingMutableState()"), finding);
        assertTrue(kit.allowingMutableState().check(Models.sequential()).answeredCount() > 100);
    }
}
