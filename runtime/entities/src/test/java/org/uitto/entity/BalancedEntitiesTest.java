package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.balance.BalanceGoal;
import org.uitto.balance.BalancePlan;
import org.uitto.balance.BalancePlan.Share;
import org.uitto.balance.Balancing;
import org.uitto.balance.MoveOutcome;
import org.uitto.log.NodeId;
import org.uitto.replicated.Consistency;

/**
 * Tests an entity type in four groups, on more nodes than each group has replicas. Nodes are added and removed under
 * load.
 */
@Tag("long")
@Timeout(300)
class BalancedEntitiesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int GROUPS = 4;
    private static final int OWNERS = 32;

    @TempDir
    private Path folder = Path.of("");

    private final LoopbackCluster cluster = new LoopbackCluster(
                    ConfigFactory.parseString(LoopbackCluster.UNHURRIED + """
                                    uitto.log.snapshot-store = "uitto.snapshot-store"
                                    uitto.leaders.settle-after = 1 h
                                    """).withFallback(Purse.REGISTRATIONS),
                    "a",
                    "b",
                    "c",
                    "d",
                    "e")
            .withJoining("d", "e");

    private final AtomicIntegerArray puts = new AtomicIntegerArray(OWNERS);
    private final AtomicInteger inFlight = new AtomicInteger();
    private final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean isOver;

    @AfterEach
    void end() {
        isOver = true;
        cluster.close();
    }

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    private void start(String node) {
        ActorSystem<Void> system = cluster.startNode(
                node, """
                uitto.entities.groups = %s
                uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%s"
                """.formatted(GROUPS, folder.resolve(node + "/journal"), folder.resolve(node + "/snapshots")));
        ClusterSharding.get(system).init(Purse.entity());
    }

    /** Sends commands for {@code owner}, one at a time. */
    private void put(int owner) {
        inFlight.incrementAndGet();
        ClusterSharding.get(client())
                .entityRefFor(Purse.KEY, "owner-" + owner)
                .<Long>ask(replyTo -> new Purse.Put(1, replyTo), TIMEOUT)
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        failures.add(failure);
                    } else {
                        puts.incrementAndGet(owner);
                    }
                    if (!isOver) {
                        put(owner);
                    }
                    inFlight.decrementAndGet();
                });
    }

    private int hostedBy(String node) {
        return Raft.get(cluster.system(node)).groups().size();
    }

    private void balance(BalanceGoal goal) throws Exception {
        Balancing balancing = Raft.get(client()).operations().balancing();
        BalancePlan plan = joined(balancing.plan(goal, TIMEOUT));
        while (plan.obstacle().isPresent()
                || !plan.remarks().isEmpty()
                || !plan.moves().isEmpty()) { // Bounded by the test timeout.
            if (!plan.moves().isEmpty()) {
                joined(balancing.carryOut(plan.moves().getFirst(), TIMEOUT));
            }
            plan = joined(balancing.plan(goal, TIMEOUT));
        }
        BalancePlan next = plan;
        Set<Integer> replicas = new TreeSet<>();
        next.shares().values().stream().map(Share::replicas).forEach(replicas::add);
        assertTrue(replicas.size() <= 2, next::toString);
    }

    /** Otherwise two concurrent rebalancing runs could leave a group with fewer voters than either intends. */
    private void assertStalePlansAreRefused() throws Exception {
        NodeId voter = Stream.of("b", "c", "d", "e")
                .filter(this::isMemberOfTheFirst)
                .map(NodeId::new)
                .findFirst()
                .orElseThrow();
        BalancePlan.Move old = new BalancePlan.Move(
                Purse.KEY.group(),
                new TreeSet<>(Set.of(new NodeId("a"), new NodeId("b"), new NodeId("c"))),
                new TreeMap<>(),
                new TreeSet<>(Set.of(voter)),
                Optional.empty());
        MoveOutcome outcome = joined(Raft.get(client()).operations().balancing().carryOut(old, TIMEOUT));
        assertEquals(MoveOutcome.Result.REFUSED, outcome.result(), outcome::toString);
        assertTrue(isMemberOfTheFirst(voter.value()));
    }

    private boolean isMemberOfTheFirst(String node) {
        return Raft.get(client())
                .operations()
                .status(Purse.KEY.group(), cluster.contact(node), TIMEOUT)
                .toCompletableFuture()
                .join()
                .group()
                .configuration()
                .isMember(new NodeId(node));
    }

    private ActorSystem<Void> client() {
        return cluster.system("client");
    }

    private boolean isReady(String node) {
        return Raft.get(cluster.system(node))
                .operations()
                .readiness(Duration.ofSeconds(5))
                .toCompletableFuture()
                .join()
                .isReady();
    }

    @Test
    void rebalancesUnderLoadAndEveryNodeFindsAllGroups() throws Exception {
        List.of("a", "b", "c").forEach(this::start);
        cluster.startClient("client");
        IntStream.range(0, OWNERS).forEach(this::put);
        await().until(() -> IntStream.range(0, OWNERS).allMatch(owner -> puts.get(owner) > 0));

        List.of("d", "e").forEach(this::start);
        List.of("d", "e").forEach(node -> await().until(() -> hostedBy(node) == GROUPS));
        NodeId d = new NodeId("d");
        NodeId e = new NodeId("e");
        balance(BalanceGoal.ALL_GROUPS.with(d, cluster.contact("d")).with(e, cluster.contact("e")));
        List.of("a", "b", "c", "d", "e").forEach(node -> await().until(() -> isReady(node)));
        balance(BalanceGoal.ALL_GROUPS.without(new NodeId("a")));
        assertStalePlansAreRefused();
        cluster.stop("a");
        String outsider = Stream.of("b", "c", "d", "e")
                .filter(node -> !isMemberOfTheFirst(node))
                .findFirst()
                .orElseThrow();
        cluster.stop(outsider);
        start(outsider);
        await().until(() -> hostedBy(outsider) == GROUPS && isReady(outsider));
        isOver = true;
        await().until(() -> inFlight.get() == 0);

        assertEquals(List.of(), List.copyOf(failures));
        for (String node : List.of("b", "c", "d", "e")) {
            ClusterSharding sharding = ClusterSharding.get(cluster.system(node));
            for (int owner = 0; owner < OWNERS; owner++) {
                EntityRef<Purse.Command> purse = sharding.entityRefFor(Purse.KEY, "owner-" + owner);
                assertEquals(
                        puts.get(owner),
                        joined(purse.<Long>read(Consistency.linearizable(), Purse.Look::new, TIMEOUT)));
                assertTrue(joined(purse.<Long>read(Consistency.local(), Purse.Look::new, TIMEOUT)) > 0, node);
            }
        }
    }
}
