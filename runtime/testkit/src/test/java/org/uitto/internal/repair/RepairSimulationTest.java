package org.uitto.internal.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.repair.RepairCluster.TIMEOUT;
import static org.uitto.internal.repair.RepairCluster.n;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.Counter;
import org.uitto.ReplicatedActor;
import org.uitto.balance.BalanceGoal;
import org.uitto.balance.NodesStatus.State;
import org.uitto.internal.settings.RepairSettings;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.testkit.internal.cluster.SimulatedCluster;

/** Automatic repair and balancing on simulated nodes, without any command of an operator unless a test says so. */
class RepairSimulationTest {
    @Tag("thorough")
    @Test
    void growsRepairsALostCoordinatorAndSurvivesTheLossOfAZone() {
        RepairCluster cluster = RepairCluster.balanced(1, 6);
        NodeId lost = cluster.coordinator();

        cluster.kill(lost);
        cluster.run(19);
        assertEquals(0, cluster.moveCount);
        cluster.awaitBalanced();
        assertEquals(2, cluster.moveCount);
        cluster.await(
                () -> cluster.hasDecided("remove " + lost + ", because node " + lost + " has been silent for 20 s"));

        cluster.run(5);
        List<NodeId> zone = cluster.zoneOf(lost).equals("z2") ? List.of(n(3), n(6)) : List.of(n(2), n(5));
        zone.forEach(cluster::kill);
        cluster.run(40);
        cluster.awaitBalanced();
        assertEquals(6, cluster.moveCount);
        cluster.verify(false);
    }

    @Tag("thorough")
    @Test
    void aRollingRestartAFlappingNodeAndOneBrokenLinkMoveNothing() {
        RepairCluster cluster = RepairCluster.balanced(2, 5);
        for (int number : List.of(1, 2, 3, 4, 5, 1, 1, 1)) {
            cluster.kill(n(number));
            cluster.run(14);
            cluster.start(n(number));
            cluster.run(5);
        }
        cluster.world().network().partition(List.of(cluster.coordinator()), List.of(n(4)));
        cluster.run(50);

        assertEquals(0, cluster.moveCount);
        cluster.verify(false);
    }

    @Tag("thorough")
    @Test
    void aNewNodeThatKeepsRestartingGetsNothing() {
        RepairCluster cluster = RepairCluster.of(3, 4, 4);
        for (int i = 0; i < 6; i++) {
            cluster.nodes().forEach(cluster::start);
            cluster.run(8);
            cluster.kill(n(4));
        }
        assertEquals(0, cluster.moveCount);
    }

    @Tag("thorough")
    @Test
    void neitherSideOfAPartitionMovesAnything() {
        RepairCluster cluster = RepairCluster.balanced(4, 6);
        cluster.world()
                .network()
                .partition(cluster.nodes().subList(0, 2), cluster.nodes().subList(2, 6));
        cluster.run(45);

        for (NodeId node : cluster.nodes()) {
            assertEquals(
                    State.STOPPED,
                    cluster.raft(node)
                            .operations()
                            .nodes()
                            .localStatus()
                            .orElseThrow()
                            .state());
        }
        cluster.world().network().healAll();
        cluster.awaitBalanced();
        assertEquals(0, cluster.moveCount);
    }

    @Tag("thorough")
    @Test
    void aNodeWithAHaltedReplicaIsReportedAndReceivesNoReplicas() {
        RepairCluster cluster = RepairCluster.of(6, 4, 4);
        List.of(n(1), n(2), n(3)).forEach(cluster::start);
        cluster.startLoad();
        cluster.awaitBalanced();

        cluster.world().disks().of(n(2)).failWrites(true);
        cluster.await(() -> cluster.isIn(State.STOPPED, "[n2] have voting replicas that have halted"));
        cluster.world().disks().of(n(2)).failWrites(false);
        cluster.awaitBalanced();

        cluster.startWithHaltedReplica(n(4), cluster.groups.getFirst());
        cluster.run(30);
        assertTrue(cluster.isIn(State.IDLE, ""), cluster.status()::toString);
        assertEquals(0, cluster.replicasOn(n(4)));

        cluster.kill(n(4));
        cluster.start(n(4));
        cluster.awaitBalanced();
        cluster.verify(false);
    }

    @Tag("thorough")
    @Test
    void stopsWithoutCapacityAndResumesAfterACrashOfTheCoordinator() {
        RepairCluster cluster = RepairCluster.balanced(5, 5);
        cluster.full.addAll(cluster.nodes());
        cluster.kill(n(3));
        cluster.await(() -> cluster.isIn(State.STOPPED, "No node can take"));
        assertEquals(0, cluster.moveCount);

        cluster.full.clear();
        cluster.await(() -> cluster.moveCount > 0);
        assertEquals(1, cluster.moveCount);
        NodeId coordinator = cluster.coordinator();
        cluster.kill(coordinator);
        cluster.start(coordinator);
        cluster.run(15);
        assertEquals(0, cluster.replicasOn(n(3)), "The successor must not wait for the whole silence again");
        cluster.awaitBalanced();

        cluster.await(() -> cluster.hasDecided("n3 is forgotten"));
        cluster.start(n(3));
        cluster.awaitBalanced();
        cluster.await(() -> cluster.hasDecided("holds its majority"));
        cluster.verify(false);
    }

    @Tag("thorough")
    @Test
    void aPauseOutlastsARestartOfAllNodesAndPermitsADrain() {
        RepairCluster cluster = RepairCluster.balanced(6, 4);
        BalanceGoal drain = BalanceGoal.ALL_GROUPS.without(n(4));
        assertTrue(cluster.join(cluster.operator().balancing().plan(drain, TIMEOUT))
                .obstacle()
                .orElseThrow()
                .contains("nodes pause"));
        cluster.join(cluster.operator().nodes().pause(TIMEOUT));
        assertEquals(
                Optional.empty(),
                cluster.join(cluster.operator().balancing().plan(drain, TIMEOUT))
                        .obstacle());
        cluster.run(1);

        cluster.nodes().forEach(cluster::kill);
        cluster.nodes().subList(0, 3).forEach(cluster::start);
        cluster.run(40);
        assertTrue(cluster.isIn(State.PAUSED, ""));
        assertEquals(0, cluster.moveCount);

        cluster.join(cluster.operator().nodes().resume(TIMEOUT));
        cluster.awaitBalanced();
    }

    /** Each group runs on its members and, if it will lose one, on six spare nodes, because 300,000 replicas do not fit into one process. */
    @Tag("long")
    @Timeout(1_800)
    @Test
    void aHundredNodesRegainFullReplication() {
        int nodeCount = Integer.getInteger("uitto-repair.nodes", 100);
        RepairCluster cluster = RepairCluster.of(1, nodeCount, 0);
        // The shortest silence with the default intervals.
        Duration silence = Duration.ofSeconds(50);
        cluster.settings()
                .bootstrapDelay(Duration.ZERO)
                .repair(node -> new RepairSettings(Optional.of(cluster.zoneOf(node)), true, silence));
        cluster.nodes().forEach(cluster::start);
        NodeId lost = n(nodeCount / 2);
        for (int i = 0; i < 30 * nodeCount; i++) {
            int first = i;
            List<NodeId> hosts = new ArrayList<>(IntStream.range(first, first + 3)
                    .mapToObj(at -> n(1 + at % nodeCount))
                    .toList());
            ReplicatedActor<?> actor = ReplicatedActor.of("g" + i, Counter::new)
                    .withInitialAddresses(
                            hosts.stream().collect(Collectors.toMap(NodeId::value, SimulatedCluster::addressOf)));
            if (hosts.contains(lost)) {
                IntStream.range(0, 6)
                        .forEach(spare ->
                                hosts.add(n(1 + (nodeCount / 2 + 5 + first / nodeCount * 3 + spare) % nodeCount)));
            }
            hosts.stream()
                    .distinct()
                    .forEach(node -> cluster.world()
                            .node(node)
                            .execute(() -> cluster.raft(node).start(actor)));
            cluster.groups.add(new GroupId("g" + i));
        }
        cluster.await(() -> cluster.groups.stream()
                        .allMatch(group -> cluster.leaderOf(group).isPresent())
                && cluster.status()
                        .filter(status -> status.nodes().size() == nodeCount)
                        .isPresent());
        assertEquals(90, cluster.replicasOn(lost));

        long startNanos = cluster.world().nowNanos();
        cluster.kill(lost);
        cluster.await(() -> cluster.replicasOn(lost) == 0);

        assertEquals(90, cluster.moveCount);
        System.out.println("Repaired "
                + Duration.ofNanos(cluster.world().nowNanos() - startNanos)
                        .minus(silence)
                        .toSeconds() + " s after repair-after");
    }
}
