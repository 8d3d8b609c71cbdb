package org.uitto.replicated.internal.messaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.replicated.internal.messaging.PeerCluster.TIMEOUT;

import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.uitto.log.NodeId;
import org.uitto.testkit.Faults;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.RunPlan;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.World;

/**
 * Adds a type, splits it, removes it, retires it and adds it again, each during faults. Every node must be ready after each release, and the new
 * type must start empty. {@code -Duitto.releases.seeds} sets the number of seeds.
 */
@Tag("thorough")
class ReleaseSimulationTest {
    private static final SimulationConfig CONFIG = PeerCluster.config("");
    private static final Faults FAULTS =
            Faults.of(Faults.Kind.CRASH, Faults.Kind.PAUSE, Faults.Kind.PARTITION, Faults.Kind.STALLED_DISK);
    private static final String B = "entities-B";

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("uitto.releases.seeds", 3));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyNodeIsReadyAfterEachRelease(long seed) {
        World world = World.ofSeed(seed);
        SeededRandom random = world.random("releases");
        PeerCluster cluster = new PeerCluster(world, CONFIG, 3);
        cluster.settings().diskStoreChance((seed % 3) / 2.0);
        cluster.hosted.remove("B");
        cluster.startAll();

        cluster.hosted.add("B");
        duringFaults(cluster, random, () -> update(cluster, random));
        send(cluster, "old");
        cluster.join(cluster.type("B").split((int) random.between(1, 511), PeerCluster.LIMIT));

        cluster.hosted.remove("B");
        duringFaults(cluster, random, () -> update(cluster, random));
        duringFaults(cluster, random, () -> {
            for (int attempt = 0; attempt < 10; attempt++) {
                cluster.client().operations().retire(B, Duration.ofMillis(500));
                world.runFor(Duration.ofMillis(random.between(0, 1_000)));
            }
        });
        cluster.retry(() -> cluster.client().operations().retire(B, TIMEOUT));
        for (NodeId node : cluster.nodes()) {
            assertTrue(world.disks().of(node).storeFiles().byPath().keySet().stream()
                    .noneMatch(path -> path.contains("-B-")));
        }

        cluster.hosted.add("B");
        duringFaults(cluster, random, () -> update(cluster, random));
        cluster.restartClient();
        send(cluster, "new");

        assertEquals(List.of("new"), cluster.linesOf("B/r").texts("received", "A/s"));
        cluster.groups()
                .forEach(group -> assertEquals(0, cluster.statusOf(group).gapCount()));
    }

    private static void send(PeerCluster cluster, String text) {
        cluster.<Integer>join(
                cluster.ask("A/s", replyTo -> new Peer.Emit(List.of("B/r", "solo"), List.of(text), replyTo)));
        cluster.awaitDelivery();
    }

    private static void update(PeerCluster cluster, SeededRandom random) {
        for (NodeId node : cluster.nodes()) {
            cluster.faults.crash(node);
            cluster.faults.start(node);
            cluster.world().runFor(Duration.ofMillis(random.between(0, 3_000)));
        }
    }

    private static void duringFaults(PeerCluster cluster, SeededRandom random, Runnable step) {
        cluster.faults.activate(false, UnaryOperator.identity());
        long endNanos = cluster.world().nowNanos();
        for (var fault : RunPlan.generate(random.nextLong(), 3, 0, 0, FAULTS).faults()) {
            cluster.world().after(fault.atNanos(), () -> cluster.faults.inject(fault));
            endNanos = Math.max(endNanos, cluster.world().nowNanos() + fault.atNanos());
        }
        step.run();
        cluster.world()
                .runFor(Duration.ofNanos(Math.max(0, endNanos - cluster.world().nowNanos()) + 1));
        cluster.faults.healAll();
        cluster.nodes().forEach(cluster::awaitReady);
    }
}
