package org.uitto.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.LoopbackCluster;

/** Tests where the instances of a process run, over Artery. Every test also checks that no instance ever runs twice. */
@Timeout(180)
class ShardedDaemonProcessTest {
    private record Running(String node, ActorRef<String> actor) {}

    private final Map<Integer, Running> running = new ConcurrentHashMap<>();
    private final List<String> overlaps = new CopyOnWriteArrayList<>();
    private final List<String> stopRequests = new CopyOnWriteArrayList<>();
    private LoopbackCluster cluster = cluster("a");

    private static LoopbackCluster cluster(String... nodes) {
        return new LoopbackCluster(ConfigFactory.parseString("""
                uitto.log.journal = "pekko.persistence.journal.inmem"
                uitto.sharded-daemon-process { keep-alive-interval = 50 ms, stop-timeout = 300 ms }
                """), nodes);
    }

    @AfterEach
    void end() {
        cluster.close();
        assertEquals(List.of(), overlaps);
    }

    private Behavior<String> instance(String node, int number) {
        return Behaviors.setup(context -> {
            Running own = new Running(node, context.getSelf());
            Running other = running.put(number, own);
            if (other != null) {
                overlaps.add(number + " on " + other.node() + " and " + node);
            }
            return Behaviors.receive(String.class)
                    .onMessageEquals("stop", () -> {
                        stopRequests.add(node);
                        return Behaviors.stopped();
                    })
                    .onMessageEquals("fail", () -> {
                        throw new IllegalStateException("expected");
                    })
                    .onSignal(PostStop.class, _ -> {
                        running.remove(number, own);
                        return Behaviors.same();
                    })
                    .build();
        });
    }

    private void init(String node, ActorSystem<?> system, int count, String stopMessage) {
        ShardedDaemonProcess.get(system)
                .init(String.class, "views: all", count, number -> instance(node, number), stopMessage);
    }

    private long countOn(String node) {
        return running.values().stream().filter(one -> one.node().equals(node)).count();
    }

    private ConditionFactory awaitDaemons() {
        return waitAtMost(Duration.ofMinutes(1)).timeoutMessage(running::toString);
    }

    private void awaitShares(List<Long> sorted, String... nodes) {
        awaitDaemons()
                .until(() ->
                        Stream.of(nodes).map(this::countOn).sorted().toList().equals(sorted));
    }

    private void crash(String node) {
        ActorSystem<Void> system = cluster.system(node);
        CoordinatedShutdown.get(system)
                .run(CoordinatedShutdown.unknownReason(), Optional.of(CoordinatedShutdown.PhaseActorSystemTerminate()));
        system.getWhenTerminated().toCompletableFuture().join();
    }

    @Tag("thorough")
    @Test
    void rebalancesWhenANodeJoinsAndWhenItLeaves() {
        init("a", cluster.startNode("a"), 5, "stop");
        awaitShares(List.of(5L), "a");

        init("x", cluster.startClient("x"), 5, "stop");
        awaitShares(List.of(2L, 3L), "a", "x");
        assertTrue(stopRequests.contains("a"));

        cluster.stop("x");
        assertTrue(stopRequests.contains("x"));
        awaitShares(List.of(5L), "a");
    }

    @Test
    void restartsAnInstanceThatStopsOrFailsOrCannotBeCreated() {
        AtomicInteger attempts = new AtomicInteger();
        ShardedDaemonProcess.get(cluster.startNode("a")).init(String.class, "one", 1, number -> {
            if (attempts.incrementAndGet() == 1) {
                throw new ExceptionInInitializerError("expected");
            }
            return instance("a", number);
        });

        for (String message : List.of("stop", "fail")) {
            awaitDaemons().until(() -> running.containsKey(0));
            Running before = Objects.requireNonNull(running.get(0));
            before.actor().tell(message);
            awaitDaemons().until(() -> !running.getOrDefault(0, before).equals(before));
        }
    }

    @Test
    void rejectsInvalidArguments() {
        ActorSystem<Void> system = cluster.startNode("a");
        init("a", system, 0, "stop");

        assertThrows(IllegalArgumentException.class, () -> init("a", system, 1, "stop"));
        assertThrows(
                IllegalArgumentException.class,
                () -> ShardedDaemonProcess.get(system).init(String.class, "other", -1, _ -> Behaviors.empty()));
    }

    @Test
    @Tag("thorough")
    void runsOnlyOnNodesWithTheRole() {
        Map.of("a", cluster.startNode("a", "pekko.cluster.roles = [write]"), "x", cluster.startClient("x"))
                .forEach((node, system) -> ShardedDaemonProcess.get(system)
                        .init(
                                String.class,
                                "by-role",
                                4,
                                number -> instance(node, number),
                                ShardedDaemonProcessSettings.create(system).withRole("write"),
                                Optional.empty()));

        awaitShares(List.of(4L), "a");
        cluster.stop("a");
        assertEquals(Map.of(), running);
    }

    @Test
    @Tag("thorough")
    void movesAnInstanceThatIgnoresItsStopMessage() {
        init("a", cluster.startNode("a"), 2, "ignored");
        awaitShares(List.of(2L), "a");

        init("x", cluster.startClient("x"), 2, "ignored");

        awaitShares(List.of(1L, 1L), "a", "x");
    }

    @Test
    @Tag("long")
    void takesOverFromACrashedNodeAndStopsWithoutAQuorum() {
        cluster = cluster("a", "b", "c");
        Stream.of("a", "b", "c").forEach(node -> init(node, cluster.startNode(node), 7, "stop"));
        awaitShares(List.of(2L, 2L, 3L), "a", "b", "c");

        crash("a");
        awaitShares(List.of(3L, 4L), "b", "c");

        stopRequests.clear();
        crash("b");
        awaitDaemons().until(running::isEmpty);
        assertFalse(stopRequests.isEmpty());
    }
}
