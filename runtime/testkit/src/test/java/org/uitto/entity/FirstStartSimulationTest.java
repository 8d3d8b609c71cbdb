package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.Raft;
import org.uitto.internal.testing.Seeds;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.testkit.internal.cluster.SimulatedCluster;

/** The first start of a cluster, from empty disks to the first write. */
@Tag(Seeds.TAG)
@Tag("thorough")
class FirstStartSimulationTest {
    private static final Duration START_TIME = Duration.ofSeconds(15);

    private static NotebookCluster newCluster(long seed, int nodeCount, String log) {
        NotebookCluster cluster = NotebookCluster.stopped(seed, nodeCount);
        cluster.configure("uitto.entities.shared-log = " + log);
        cluster.settings().bootstrapDelay(Duration.ofSeconds(1));
        cluster.hostsNeighbor = true;
        return cluster;
    }

    @Test
    void aSingleNodeSurvivesAKillAtEachWrite() {
        killAtEachWrite(1, "main", false);
    }

    @ParameterizedTest
    @CsvSource({"1, none, false", "3, main, false", "3, main, true", "3, none, true"})
    void aClusterSurvivesAKillAtEachWrite(int nodeCount, String log, boolean killsAll) {
        killAtEachWrite(nodeCount, log, killsAll);
    }

    /** The seed decides how many of the unacknowledged writes survive. */
    private static void killAtEachWrite(int nodeCount, String log, boolean killsAll) {
        for (long seed = 1; seed <= Seeds.count(1, 4); seed++) {
            int write = 1;
            while (killsAt(write, newCluster(seed, nodeCount, log), killsAll)) {
                write++;
            }
            assertTrue(write > 5, "The first start has only " + write + " writes");
        }
    }

    /** Returns false if the first start has fewer writes. */
    private static boolean killsAt(int write, NotebookCluster cluster, boolean killsAll) {
        NodeId first = cluster.nodes().getFirst();
        List<NodeId> killed = killsAll ? cluster.nodes() : List.of(first);
        AtomicInteger writeCount = new AtomicInteger();
        cluster.world().disks().of(first).beforeEachWrite(() -> {
            if (writeCount.incrementAndGet() == write) {
                killed.forEach(node -> cluster.world().node(node).kill());
            }
        });
        cluster.restartAll();
        if (writeCount.get() < write) {
            return false;
        }

        killed.forEach(cluster::restart);
        cluster.restart(NotebookCluster.CLIENT);
        cluster.world().runFor(START_TIME);

        String moment =
                "after a kill at write " + write + " of seed " + cluster.world().seed();
        for (NodeId node : cluster.nodes()) {
            assertEquals(List.of(), obstaclesOf(cluster, node), moment);
            var own = cluster.join(raftOf(cluster, node).operations().statuses(NotebookCluster.TIMEOUT));
            own.groups()
                    .forEach(replica -> assertEquals(
                            ProtocolVersion.PRESENT,
                            replica.group().configuration().version(),
                            moment));
        }
        assertEquals(List.of(1), cluster.write(List.of("id"), "line"), moment);
        return true;
    }

    @Test
    void aNewNodeIsReadyOnlyOnceItsLogHasAllTypes() {
        NotebookCluster cluster = newCluster(1, 3, "main");
        NodeId last = cluster.nodes().getLast();
        cluster.nodes().subList(0, 2).forEach(cluster::restart);
        cluster.hostsNeighbor = false;
        cluster.restart(last);
        cluster.world().runFor(START_TIME);

        NodeId first = cluster.nodes().getFirst();
        String obstacles = obstaclesOf(cluster, first).toString();
        assertTrue(
                obstacles.contains("entities-Neighbor: it is not added to shared-main yet: the node at "
                        + SimulatedCluster.addressOf(last)),
                obstacles);

        cluster.hostsNeighbor = true;
        cluster.restart(last);
        cluster.world().runFor(START_TIME);

        assertEquals(List.of(), obstaclesOf(cluster, first));
    }

    @ParameterizedTest
    @CsvSource({"main", "none"})
    void aTypeThatWaitsForOlderMembersDelaysNoRollout(String formerLog) {
        NotebookCluster cluster = newCluster(1, 3, formerLog);
        cluster.hostsNeighbor = false;
        cluster.restartAll();
        cluster.world().runFor(START_TIME);

        cluster.configure("uitto.entities.shared-log = main");
        cluster.hostsNeighbor = true;
        for (NodeId node : cluster.nodes()) {
            cluster.restart(node);
            cluster.world().runFor(START_TIME);

            assertEquals(List.of(), obstaclesOf(cluster, node));
        }
    }

    private static Raft raftOf(NotebookCluster cluster, NodeId node) {
        return cluster.processOf(node).orElseThrow().raft();
    }

    private static List<String> obstaclesOf(NotebookCluster cluster, NodeId node) {
        return cluster.join(raftOf(cluster, node).operations().readiness(Duration.ofSeconds(1)))
                .reasons();
    }
}
