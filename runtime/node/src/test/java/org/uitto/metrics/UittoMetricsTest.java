package org.uitto.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.search.RequiredSearch;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.Counter;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;

/** Tests the meters of a single-node cluster. */
@Timeout(120)
class UittoMetricsTest {
    private static final LoopbackCluster CLUSTER = new LoopbackCluster(ConfigFactory.parseString("""
                    uitto.log.journal = "pekko.persistence.journal.inmem"
                    uitto.metrics { max-groups = 2, interval = 100 ms }
                    uitto.proxy.max-waiting-commands = 1"""), "a");

    private static ActorSystem<Void> node;
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    @BeforeAll
    static void start() {
        node = CLUSTER.startNode("a");
    }

    @AfterAll
    static void stop() {
        CLUSTER.close();
    }

    private RequiredSearch of(String name, String group) {
        return registry.get(name).tags("cluster", "uitto", "node", "a", "group", group);
    }

    private Set<String> groups() {
        return registry.getMeters().stream()
                .map(meter -> String.valueOf(meter.getId().getTag("group")))
                .filter(group -> !group.equals("null"))
                .collect(Collectors.toSet());
    }

    private static CompletionStage<Long> increment(ActorRef<Counter.Command> counter) {
        return AskPattern.ask(
                counter, replyTo -> new Counter.Increment(1, replyTo), Duration.ofSeconds(30), node.scheduler());
    }

    @Test
    void reportsEachGroupWhileTheNodeRunsIt() {
        Raft raft = Raft.get(node);
        UittoMetrics metrics = UittoMetrics.bind(node, registry);
        ActorRef<Counter.Command> one = raft.start(ReplicatedActor.of("one", Counter::new));
        assertEquals(1, increment(one).toCompletableFuture().join());
        assertEquals(2, increment(one).toCompletableFuture().join());
        waitAtMost(Duration.ofMinutes(1))
                .alias("it leads")
                .until(() -> groups().contains("one")
                        && of("uitto.group.role", "one").gauge().value() == 6);

        assertTrue(of("uitto.group.term", "one").gauge().value() >= 1);
        assertTrue(of("uitto.group.elections", "one").functionCounter().count() >= 1);
        assertTrue(of("uitto.group.entries", "one").functionCounter().count() >= 2);
        assertTrue(of("uitto.group.commit", "one").timer().count() >= 1);
        double busySeconds = of("uitto.group.busy", "one").functionCounter().count();
        assertTrue(busySeconds > 0 && busySeconds <= node.uptime() + 1, busySeconds + " s");
        waitAtMost(Duration.ofMinutes(1))
                .alias("the log grows")
                .until(() -> of("uitto.group.log", "one").gauge().value() > 0);
        waitAtMost(Duration.ofMinutes(1))
                .alias("it is ready")
                .until(() -> registry.get("uitto.node.ready").gauge().value() == 1);
        assertEquals(1, registry.get("uitto.node.live").gauge().value());
        assertEquals(
                1,
                registry.get("uitto.node.groups").tags("role", "leader").gauge().value());

        raft.stop("one").toCompletableFuture().join();
        waitAtMost(Duration.ofMinutes(1))
                .alias("the meters of a stopped group are removed")
                .until(() -> groups().isEmpty());

        for (String name : new String[] {"two", "three", "four"}) {
            raft.start(ReplicatedActor.of(name, Counter::new));
        }
        waitAtMost(Duration.ofMinutes(1))
                .alias("the node's gauge counts all groups")
                .until(() -> registry.get("uitto.node.groups")
                                .tags("role", "leader")
                                .gauge()
                                .value()
                        == 3);
        waitAtMost(Duration.ofMinutes(1))
                .alias("the first by name: the same on all nodes")
                .until(() -> groups().equals(Set.of("four", "three")));
        raft.stop("four").toCompletableFuture().join();
        waitAtMost(Duration.ofMinutes(1))
                .alias("the next group replaces a stopped one")
                .until(() -> groups().equals(Set.of("three", "two")));
        raft.start(ReplicatedActor.of("four", Counter::new));
        raft.start(ReplicatedActor.of("five", Counter::new));
        raft.start(ReplicatedActor.of("shared-main", Counter::new));
        waitAtMost(Duration.ofMinutes(1))
                .alias("a shared log comes first")
                .until(() -> groups().equals(Set.of("shared-main", "five")));
        for (String name : new String[] {"four", "five", "shared-main"}) {
            raft.stop(name).toCompletableFuture().join();
        }

        metrics.close();
        assertEquals("", registry.getMetersAsString());
        UittoMetrics again = UittoMetrics.bind(node, registry);
        waitAtMost(Duration.ofMinutes(1))
                .alias("the meters are registered again")
                .until(() -> groups().equals(Set.of("three", "two")));
        assertEquals(1, registry.get("uitto.node.live").gauge().value());
        again.close();
        raft.stop("two").toCompletableFuture().join();
        raft.stop("three").toCompletableFuture().join();
    }

    @Test
    void aClientReportsOnlyOverloadsAndUndeliveredCommands() {
        ActorSystem<Void> client = CLUSTER.startClient("client");
        Raft.get(client).ref(Counter.Command.class, "elsewhere").tell(new Counter.Increment(1, client.ignoreRef()));

        UittoMetrics metrics = UittoMetrics.bind(client, registry);

        waitAtMost(Duration.ofMinutes(1))
                .alias("the client has a proxy for the group")
                .until(() -> groups().equals(Set.of("elsewhere")));
        assertEquals(
                Set.of("uitto.group.overloads", "uitto.node.undelivered.commands"),
                registry.getMeters().stream()
                        .map(meter -> meter.getId().getName())
                        .collect(Collectors.toSet()));
        metrics.close();
    }

    @Test
    void countsCommandsRefusedForOverload() {
        ActorRef<Counter.Command> busy = Raft.get(node).start(ReplicatedActor.of("busy", Counter::new));
        UittoMetrics metrics = UittoMetrics.bind(node, registry);
        for (int i = 0; i < 100; i++) {
            increment(busy);
        }
        waitAtMost(Duration.ofMinutes(1))
                .alias("some are refused")
                .until(() -> Raft.get(node).operations().overloads().getOrDefault("busy", 0L) > 0);
        waitAtMost(Duration.ofMinutes(1))
                .alias("they are counted")
                .until(() -> registry.find("uitto.group.overloads").meters().stream()
                        .map(Meter::getId)
                        .anyMatch(id -> "busy".equals(id.getTag("group"))));
        waitAtMost(Duration.ofMinutes(1))
                .alias("they are counted")
                .until(() ->
                        of("uitto.group.overloads", "busy").functionCounter().count() > 0);
        metrics.close();
        Raft.get(node).stop("busy").toCompletableFuture().join();
    }
}
