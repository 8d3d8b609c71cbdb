package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.NotebookCluster.CLIENT;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.ErasureStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput;

/** Erases entities in a shared log while nodes take snapshots, restart and lack the type, and searches all disks at each completion. */
@Tag("thorough")
class DeferredErasureSimulationTest {
    private static final GroupId LOG = new GroupId("shared-main");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int STEPS = 40;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("uitto.simulation.erasure-seeds", 6));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noDiskHasAnEntityWhoseErasureIsComplete(long seed) {
        NotebookCluster cluster = NotebookCluster.stopped(seed);
        var random = cluster.world().random("erasures");
        cluster.settings()
                .diskStoreChance(0.8)
                .initialVersion(seed % 6 == 0 ? ProtocolVersion.EIGHTH : ProtocolVersion.PRESENT);
        cluster.configure("uitto.entities.shared-log = main\nuitto.erasure.delay = 2 s");
        cluster.hostsNeighbor = true;
        cluster.restart(CLIENT);
        cluster.restartAll();
        List<String> erased = new ArrayList<>();
        NodeId faulty = cluster.nodes().getFirst();
        for (int step = 0; step < STEPS; step++) {
            String id = "id" + step;
            cluster.write(List.of(id), secretOf(id) + ".");
            snapshotSome(cluster, random.below(8));
            if (random.chance(0.5)) {
                cluster.join(cluster.client().erasure().erase(Notebook.KEY, id, TIMEOUT));
                erased.add(id);
                snapshotSome(cluster, random.below(8));
            }
            if (random.chance(0.3)) {
                cluster.hostsType = true;
                cluster.restart(faulty);
                faulty = cluster.nodes().get(random.below(cluster.nodes().size()));
                cluster.hostsType = random.chance(0.6);
                cluster.restart(faulty);
                if (cluster.hostsType && random.chance(0.5)) {
                    cluster.world().node(faulty).kill();
                }
            }
            cluster.world().runFor(Duration.ofMillis(random.between(0, 1_500)));
            erased.stream().filter(each -> isComplete(cluster, each)).forEach(each -> assertPurged(cluster, each));
        }

        cluster.hostsType = true;
        cluster.restart(faulty);
        for (String id : erased) {
            assertEquals(
                    new ErasureStatus(true, List.of()),
                    cluster.join(cluster.client().erasure().awaitCompletion(Notebook.KEY, id, Duration.ofMinutes(10))));
            assertPurged(cluster, id);
        }
        assertTrue(erased.size() > 1);
    }

    private static String secretOf(String id) {
        return "secret-of-" + id + "-";
    }

    /** Takes a snapshot on each node whose bit is set. */
    private static void snapshotSome(NotebookCluster cluster, int bits) {
        for (int i = 0; i < cluster.nodes().size(); i++) {
            NodeId node = cluster.nodes().get(i);
            if ((bits >> i & 1) == 1 && cluster.world().node(node).isUp()) {
                cluster.tell(
                        node,
                        LOG,
                        new ReplicaInput.TakeSnapshot(cluster.system().system().ignoreRef()));
            }
        }
        cluster.world().runFor(Duration.ofMillis(200));
    }

    private static boolean isComplete(NotebookCluster cluster, String id) {
        return cluster.nodes().stream()
                        .allMatch(node -> cluster.world().node(node).isUp())
                && cluster.join(cluster.client()
                        .erasure()
                        .status(Notebook.KEY, id, Duration.ofSeconds(2))
                        .handle((status, failure) -> failure == null && status.isComplete()));
    }

    private static void assertPurged(NotebookCluster cluster, String id) {
        for (NodeId node : cluster.nodes()) {
            String disk =
                    cluster.world().disks().of(node).contents(cluster.system().system());
            assertFalse(disk.contains(secretOf(id)), () -> node + " still has " + id);
        }
    }
}
