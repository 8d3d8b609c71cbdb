package org.uitto.testkit.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.kryo.KryoSerializable;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.replicated.internal.proxy.ProxySettings;
import org.uitto.testkit.internal.cluster.EntityTypesCluster;
import org.uitto.testkit.internal.world.World;

/** Offers a log more than it can serve. Each request keeps its replica busy for 10 ms of virtual time. */
@Tag("thorough")
@Tag("acceptance")
class OverloadTest {
    private static final Duration COST = Duration.ofMillis(10);
    private static final int CAPACITY_PER_SECOND = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final GroupId LOG = new GroupId("shared-main");
    private static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Worker");
    private static final String SERVED = "served";
    private static final String REFUSED = "Overloaded";

    /** Those of {@code reference.conf}, instead of the small limits of the simulation. */
    private static final ProxySettings DEFAULTS = new ProxySettings(
            100_000,
            1_024,
            128 << 10,
            128 << 10,
            2,
            Duration.ofMillis(50),
            Duration.ofMillis(100),
            Duration.ofSeconds(1),
            Duration.ofSeconds(10));

    /** The simulation runs all nodes on the thread of its test. */
    private static final ThreadLocal<Load> LOAD = new ThreadLocal<>();

    sealed interface Command extends KryoSerializable {}

    record Work(int number, ActorRef<Long> replyTo) implements Command {}

    record Notify(int number) implements Command {}

    record Compute(int number, ActorRef<Long> replyTo) implements Command {}

    record GetCount(ActorRef<Long> replyTo) implements Command {}

    record Worked() implements KryoSerializable {}

    record Call(int number) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            var _ = tx.tell(tx.entityRefFor(KEY, "worker"), new Notify(number));
            return true;
        }
    }

    static final class Worker extends EventSourcedBehavior<Command, Worked, Long> {
        Worker(String id) {
            super(PersistenceId.of(KEY.name(), id));
        }

        @Override
        protected Long emptyState() {
            return 0L;
        }

        @Override
        protected CommandHandler<Command, Worked, Long> commandHandler() {
            return (count, command) -> switch (command) {
                case Work(int number, ActorRef<Long> replyTo) -> {
                    LOAD.get().spend(number);
                    yield Effect().persist(new Worked()).thenReply(replyTo, next -> next);
                }
                case Notify(int number) -> {
                    LOAD.get().spend(number);
                    yield Effect().persist(new Worked());
                }
                case Compute(int number, ActorRef<Long> replyTo) -> {
                    LOAD.get().spend(number);
                    yield Effect().reply(replyTo, count);
                }
                case GetCount(ActorRef<Long> replyTo) -> Effect().reply(replyTo, count);
            };
        }

        @Override
        protected EventHandler<Long, Worked> eventHandler() {
            return (count, _) -> count + 1;
        }
    }

    enum Kind {
        COMMAND,
        PROCEDURE,
        READ
    }

    private record Outcome(int number, String kind, long sentNanos, long endNanos) {
        long millis() {
            return (endNanos - sentNanos) / 1_000_000;
        }
    }

    /** The requests of one run, and their outcomes. */
    private static final class Load {
        final EntityRun run;
        final World world;
        final EntityRef<Command> worker;
        final List<Integer> handled = new ArrayList<>();
        final List<Outcome> outcomes = new ArrayList<>();
        int sentCount;
        boolean isRepeating = true;

        Load(EntityRun run) {
            this.run = run;
            this.world = run.cluster().world();
            this.worker = run.entityRefFor(KEY, "worker");
        }

        void spend(int number) {
            handled.add(number);
            world.spend(COST);
        }

        IntFunction<CompletionStage<?>> requests(Kind kind, Duration timeout) {
            return switch (kind) {
                case COMMAND -> number -> worker.<Long>ask(replyTo -> new Work(number, replyTo), timeout);
                case PROCEDURE ->
                    number -> run.transactions().withTimeout(timeout).call(new Call(number));
                case READ ->
                    number -> worker.<Long>read(
                            Consistency.linearizable(), replyTo -> new Compute(number, replyTo), timeout);
            };
        }

        /** Returns the kind of its outcome. */
        CompletionStage<String> send(IntFunction<CompletionStage<?>> requests) {
            int number = sentCount++;
            long sentNanos = world.nowNanos();
            return CompletionStageConverter.direct(requests.apply(number)).handle((_, failure) -> {
                String kind = failure == null
                        ? SERVED
                        : StageFailures.causeOf(failure).getClass().getSimpleName();
                outcomes.add(new Outcome(number, kind, sentNanos, world.nowNanos()));
                return kind;
            });
        }

        void offer(int factor, Duration time, IntFunction<CompletionStage<?>> requests) {
            for (long i = 0; i < time.dividedBy(COST); i++) {
                for (int j = 0; j < factor; j++) {
                    var _ = send(requests);
                }
                world.runFor(COST);
            }
        }

        /** Starts a caller that sends its next request when the last one is served. */
        void repeat(IntFunction<CompletionStage<?>> requests) {
            var _ = send(requests).thenAccept(kind -> {
                if (isRepeating && kind.equals(SERVED)) {
                    repeat(requests);
                }
            });
        }

        void awaitAll() {
            assertTrue(world.runUntil(() -> outcomes.size() == sentCount, Duration.ofMinutes(1)));
        }

        long count(Predicate<Outcome> chosen) {
            return outcomes.stream().filter(chosen).count();
        }

        Map<String, Long> counts() {
            return outcomes.stream().collect(Collectors.groupingBy(Outcome::kind, TreeMap::new, Collectors.counting()));
        }

        long effectCount() {
            return run.await(run.retry(() -> worker.<Long>ask(GetCount::new, TIMEOUT)));
        }

        /** Asserts that 0.8 of the capacity was served in the last seconds. */
        void assertThroughput(int seconds) {
            long sinceNanos = world.nowNanos() - Duration.ofSeconds(seconds).toNanos();
            long served = count(each -> each.kind.equals(SERVED) && each.endNanos > sinceNanos);
            assertTrue(served >= 0.8 * CAPACITY_PER_SECOND * seconds, served + " served in " + seconds + " s");
        }

        void assertRefusedHadNoEffect() {
            Set<Integer> ran = new HashSet<>(handled);
            assertEquals(0, count(each -> each.kind.equals(REFUSED) && ran.contains(each.number)));
        }
    }

    private static void check(Consumer<Load> script) {
        EntityTestKit.of(Entity.of(KEY, context -> new Worker(context.getEntityId())))
                .config(ConfigFactory.parseString("uitto.entities.shared-log = main"))
                .seeds(1, 1)
                .check(run -> {
                    run.cluster().settings().proxy(DEFAULTS);
                    run.cluster().nodes().forEach(run.cluster()::restart);
                    run.cluster().restart(EntityTypesCluster.CLIENT);
                    run.settle();
                    Load load = new Load(run);
                    LOAD.set(load);
                    assertEquals(0, load.effectCount());
                    script.accept(load);
                });
    }

    @ParameterizedTest
    @CsvSource({"COMMAND, 10", "PROCEDURE, 10", "READ, 10", "COMMAND, 2", "READ, 2"})
    void servesItsCapacityAndRefusesTheExcessAtOnce(Kind kind, int factor) {
        check(load -> {
            IntFunction<CompletionStage<?>> requests = load.requests(kind, TIMEOUT);

            load.offer(factor, Duration.ofSeconds(20), requests);
            load.assertThroughput(20);
            load.assertThroughput(5);
            load.world.runFor(Duration.ofSeconds(1));

            assertEquals(SERVED, load.run.await(load.send(requests)));
            load.awaitAll();
            assertEquals(Set.of(SERVED, REFUSED), load.counts().keySet(), load.counts()::toString);
            long refused = load.count(each -> each.kind.equals(REFUSED));
            long late = load.count(each -> each.kind.equals(REFUSED) && each.millis() > 100);
            assertTrue(late <= refused / 100, late + " of " + refused + " refusals were late");
            load.assertRefusedHadNoEffect();
            assertEquals(kind == Kind.READ ? 0 : load.count(each -> each.kind.equals(SERVED)), load.effectCount());
            if (kind == Kind.COMMAND) {
                assertEquals(load.handled.stream().sorted().toList(), load.handled);
            }
        });
    }

    @Test
    void lastingOverloadLeavesOnlyAShortQueue() {
        check(load -> {
            load.offer(3, Duration.ofSeconds(30), load.requests(Kind.COMMAND, TIMEOUT));
            load.outcomes.clear();
            load.offer(3, Duration.ofSeconds(3), load.requests(Kind.COMMAND, TIMEOUT));

            load.assertThroughput(3);
            assertEquals(0, load.count(each -> each.millis() > 2_000));
        });
    }

    @ParameterizedTest
    @EnumSource
    void servesABurstThatFitsItsTimeout(Kind kind) {
        check(load -> {
            load.offer(4, Duration.ofSeconds(2), load.requests(kind, TIMEOUT));
            load.awaitAll();
            assertEquals(Map.of(SERVED, 800L), load.counts());
            load.offer(900, COST, load.requests(kind, TIMEOUT));
            load.awaitAll();

            assertEquals(Map.of(SERVED, 1_700L), load.counts());
        });
    }

    @Test
    void refusesTheRestOfALargerBurstWithoutEffectAndServesASecondLater() {
        check(load -> {
            IntFunction<CompletionStage<?>> requests = load.requests(Kind.COMMAND, TIMEOUT);

            load.offer(50, Duration.ofSeconds(1), requests);
            load.world.runFor(Duration.ofSeconds(1));

            assertEquals(SERVED, load.run.await(load.send(requests)));
            load.awaitAll();
            assertEquals(Set.of(SERVED, REFUSED), load.counts().keySet(), load.counts()::toString);
            assertEquals(load.count(each -> each.kind.equals(SERVED)), load.effectCount());
        });
    }

    @ParameterizedTest
    @CsvSource({"COMMAND, 2", "PROCEDURE, 10", "READ, 2"})
    void adaptsToCallersWithAShortTimeout(Kind kind, int factor) {
        check(load -> {
            IntFunction<CompletionStage<?>> requests = load.requests(kind, Duration.ofSeconds(2));

            load.offer(factor, Duration.ofSeconds(8), requests);
            load.outcomes.clear();
            load.offer(factor, Duration.ofSeconds(7), requests);

            load.assertThroughput(7);
            assertEquals(Set.of(SERVED, REFUSED), load.counts().keySet(), load.counts()::toString);
        });
    }

    /** The batches shrink at first, as for costly requests, so their rate is far below the capacity. */
    @ParameterizedTest
    @CsvSource({
        "READ, 50, 600",
        "READ, 30, 1000",
        "READ, 50, 1500",
        "COMMAND, 150, 1000",
        "COMMAND, 10, 1500",
        "COMMAND, 50, 2500"
    })
    void aRoundTripThatBecomesSlowIsNoOverload(Kind kind, int callerCount, int delayMillis) {
        check(load -> {
            for (int i = 0; i < callerCount; i++) {
                load.repeat(load.requests(kind, TIMEOUT));
            }
            load.world.runFor(Duration.ofSeconds(3));

            for (NodeId node : load.run.cluster().nodes()) {
                load.run.cluster().faults().slowLink(EntityTypesCluster.CLIENT, node, Duration.ofMillis(delayMillis));
            }
            load.world.runFor(Duration.ofSeconds(30));
            load.isRepeating = false;
            load.awaitAll();

            assertEquals(Set.of(SERVED), load.counts().keySet(), load.counts()::toString);
        });
    }

    @Test
    void doesNotRunWhatItsCallerHasGivenUp() {
        check(load -> {
            load.offer(400, COST, load.requests(Kind.COMMAND, TIMEOUT));
            load.offer(100, COST, load.requests(Kind.COMMAND, Duration.ofSeconds(1)));
            load.awaitAll();

            assertEquals(Map.of(SERVED, 400L, "TimeoutException", 100L), load.counts());
            assertEquals(400, load.effectCount());
        });
    }

    @Test
    void neverRefusesTellsOrTheCommandsOfOperators() {
        check(load -> {
            ClusterSharding sharding =
                    ClusterSharding.get(load.run.cluster().system().system());
            IntFunction<CompletionStage<?>> requests = load.requests(Kind.COMMAND, TIMEOUT);
            List<CompletionStage<?>> erasures = new ArrayList<>();
            load.offer(10, Duration.ofSeconds(2), requests);

            for (int i = 0; i < 20; i++) {
                load.worker.tell(new Notify(-1));
                String id = "other-" + i;
                erasures.add(AskPattern.<EntityCommand<Command>, Boolean>ask(
                        sharding.groupsOf(KEY).host(),
                        replyTo -> new EntityCommand.Erase<>(id, replyTo),
                        TIMEOUT,
                        load.run.cluster().system().system().scheduler()));
                load.offer(10, Duration.ofMillis(100), requests);
            }
            erasures.forEach(load.run::await);
            load.awaitAll();

            assertEquals(load.count(each -> each.kind.equals(SERVED)) + 20, load.effectCount());
        });
    }

    @Test
    void clientsShareTheCapacityAndSurviveAFailover() {
        check(load -> {
            List<Transactions> clients = new ArrayList<>(List.of(load.run.transactions()));
            NodeId leader = load.run.cluster().leaderOf(LOG).orElseThrow();
            List<NodeId> followers = load.run.cluster().nodes().stream()
                    .filter(node -> !node.equals(leader))
                    .toList();
            followers.forEach(node -> clients.add(Transactions.simulated(
                    load.run.cluster().processOf(node).orElseThrow().raft(), (_, _) -> {})));
            IntFunction<CompletionStage<?>> requests = number -> {
                int client = number % clients.size();
                if (client == 0) {
                    return clients.getFirst().call(new Call(number));
                }
                CompletableFuture<CompletionStage<Boolean>> started = new CompletableFuture<>();
                load.world
                        .node(followers.get(client - 1))
                        .execute(() -> started.complete(clients.get(client).call(new Call(number))));
                return started.thenCompose(call -> call);
            };

            load.offer(9, Duration.ofSeconds(15), requests);
            load.assertThroughput(15);
            load.run.cluster().restart(leader);
            load.offer(9, Duration.ofSeconds(15), requests);
            load.assertThroughput(10);
            load.awaitAll();

            long served = load.count(each -> each.kind.equals(SERVED));
            for (int client = 0; client < clients.size(); client++) {
                int own = client;
                assertTrue(load.count(each -> each.kind.equals(SERVED) && each.number % 3 == own) > served / 6);
            }
            long unknown = load.count(each -> each.kind.equals("UnknownOutcome"));
            long effects = load.effectCount();
            assertTrue(unknown < served / 20, load.counts()::toString);
            assertTrue(served <= effects && effects <= served + unknown, effects + " effects of " + load.counts());
            load.assertRefusedHadNoEffect();
        });
    }
}
