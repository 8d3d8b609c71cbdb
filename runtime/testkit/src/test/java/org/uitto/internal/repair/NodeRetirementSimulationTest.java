package org.uitto.internal.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.repair.RepairCluster.TIMEOUT;
import static org.uitto.internal.repair.RepairCluster.n;
import static org.uitto.internal.testing.Failures.assertFails;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.balance.NodesStatus;
import org.uitto.internal.registry.RegistryClient;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.testkit.internal.cluster.SimulatedCluster;

/** Nodes join and are retired under load. {@link RepairCluster} checks that no group shrinks and no command is lost. */
class NodeRetirementSimulationTest {
    private static final Duration WAIT = Duration.ofMinutes(5);

    private final List<String> lines = new ArrayList<>();

    private static void retire(RepairCluster cluster, Duration wait, Consumer<String> progress, NodeId... nodes) {
        cluster.join(cluster.operator().retireNodes(Set.of(nodes), TIMEOUT, wait, progress));
    }

    private void retire(RepairCluster cluster, NodeId... nodes) {
        retire(cluster, WAIT, lines::add, nodes);
        for (NodeId node : nodes) {
            assertEquals(0, cluster.replicasOn(node));
        }
    }

    private static List<NodeId> retiring(RepairCluster cluster) {
        return cluster.join(cluster.operator().nodes().status(TIMEOUT)).orElseThrow().nodes().stream()
                .filter(NodesStatus.Node::isRetiring)
                .map(NodesStatus.Node::id)
                .toList();
    }

    private static RepairCluster withoutBalancing(int nodeCount, int groupCount) {
        RepairCluster cluster = RepairCluster.of(1, nodeCount, groupCount);
        cluster.isEnabled = false;
        cluster.nodes().forEach(cluster::start);
        cluster.startLoad();
        cluster.run(5);
        return cluster;
    }

    @Test
    void aNodeJoinsIsRetiredAndJoinsAgainAfterARestart() {
        RepairCluster cluster = RepairCluster.of(1, 4, 2);
        cluster.nodes().forEach(cluster::start);
        cluster.startLoad();
        cluster.await(() -> cluster.replicasOn(n(4)) > 0);

        retire(cluster, n(4));
        cluster.run(25);

        assertEquals(0, cluster.replicasOn(n(4)), "It stays retired for as long as it runs");
        assertFalse(cluster.raft(n(1)).operations().contacts().contains("n4:1"));
        cluster.kill(n(4));
        cluster.start(n(4));
        cluster.await(() -> cluster.replicasOn(n(4)) > 0);
        cluster.verify(false);
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retiredNamesReturnAtOnce(boolean losesDisk) {
        RepairCluster cluster = RepairCluster.balanced(2, 5);

        retire(cluster, n(4), n(5));
        retire(cluster, n(4), n(5));
        for (NodeId node : List.of(n(4), n(5))) {
            cluster.kill(node);
            if (losesDisk) {
                cluster.wipe(node);
            }
            cluster.start(node);
        }

        cluster.awaitBalanced();
        cluster.verify(false);
    }

    @Tag("thorough")
    @Test
    void allInitialMembersAreReplacedWithoutAutomaticBalancing() {
        RepairCluster cluster = withoutBalancing(6, 2);
        cluster.run(30);

        retire(cluster, n(1), n(2), n(3));
        cluster.nodes().subList(0, 3).forEach(cluster::kill);

        GroupId added = cluster.addGroup("added", cluster.up());
        cluster.run(10);
        assertEquals(Set.of(n(4), n(5), n(6)), cluster.configuration(added).voters());
        cluster.verify(false);
    }

    /** The runbook's remedy for UittoRepairStopped. */
    @Tag("long")
    @Test
    void retiringAThirdOfTheNodesLetsRepairContinue() {
        RepairCluster cluster = RepairCluster.of(1, 6, 2);
        cluster.nodes().forEach(cluster::start);
        cluster.startLoad();
        cluster.awaitBalanced();
        // Two of six nodes in different zones, without which every group keeps its majority.
        NodeId other = Stream.of(n(3), n(6), n(1), n(4))
                .filter(node -> cluster.groups.stream()
                        .map(cluster::configuration)
                        .noneMatch(group -> group.isVoter(n(2)) && group.isVoter(node)))
                .findFirst()
                .orElseThrow();
        List.of(n(2), other).forEach(cluster::kill);
        cluster.await(() -> cluster.isIn(NodesStatus.State.STOPPED, "are silent"));

        retire(cluster, n(2), other);

        cluster.await(() -> cluster.isIn(NodesStatus.State.IDLE, ""));
        cluster.verify(false);
    }

    @Tag("thorough")
    @Test
    void aLostNodeIsRetiredButErasuresStillWaitForItsDisk() {
        RepairCluster cluster = withoutBalancing(4, 2);
        cluster.kill(n(3));

        retire(cluster, n(3));

        assertTrue(lines.getLast().contains("nodes forget n3"), lines::toString);
        RegistryClient nodes = (RegistryClient) cluster.raft(n(1)).operations().nodes();
        assertTrue(cluster.join(nodes.possibleHolders(TIMEOUT)).contains("n3:1"));
        cluster.start(n(3));
        cluster.await(() -> cluster.status().orElseThrow().nodes().size() == 4);
        cluster.verify(false);
    }

    @Tag("thorough")
    @Test
    void refusesWhatWouldLoseAReplicaOrTheQuorum() {
        RepairCluster cluster = withoutBalancing(4, 2);

        assertFails("has no node n9", () -> retire(cluster, n(9)));
        assertFails("cannot keep 3 voters", () -> retire(cluster, n(1), n(2)));
        cluster.kill(n(4));
        assertFails("cannot keep 3 voters", () -> retire(cluster, n(1)));
        cluster.start(n(4));
        cluster.kill(n(2));
        cluster.kill(n(3));
        cluster.run(3);
        assertFails("have no leader", () -> retire(cluster, n(3)));

        assertEquals(List.of(), retiring(cluster));
        assertEquals(0, cluster.moveCount);
    }

    @Tag("thorough")
    @Test
    void anInterruptedRetirementOutlastsARestartOfAllNodes() {
        RepairCluster cluster = RepairCluster.balanced(3, 5);
        assertFails("still retiring", () -> retire(cluster, Duration.ZERO, lines::add, n(4), n(5)));
        cluster.run(1);

        cluster.nodes().forEach(cluster::kill);
        cluster.nodes().forEach(cluster::start);
        cluster.await(() -> cluster.replicasOn(n(4)) + cluster.replicasOn(n(5)) == 0);
        cluster.run(30);

        assertEquals(List.of(n(4), n(5)), retiring(cluster));
        assertTrue(cluster.hasDecided("are retiring"));
        retire(cluster, n(5));
        cluster.join(cluster.operator().cancelNodeRetirement(Set.of(n(4)), TIMEOUT));
        assertFails(
                "is not retiring", () -> cluster.join(cluster.operator().cancelNodeRetirement(Set.of(n(5)), TIMEOUT)));
        cluster.kill(n(5));
        cluster.awaitBalanced();
        cluster.verify(true);
    }

    @Tag("thorough")
    @Test
    void aNodeThatRestartsDuringItsRetirementStaysRetired() {
        RepairCluster cluster = RepairCluster.balanced(4, 4);
        cluster.join(cluster.operator().nodes().pause(TIMEOUT));
        Consumer<String> restartOnce = line -> {
            if (lines.isEmpty()) {
                cluster.kill(n(4));
                cluster.start(n(4));
            }
            lines.add(line);
        };

        retire(cluster, WAIT, restartOnce, n(4));
        cluster.join(cluster.operator().nodes().resume(TIMEOUT));
        cluster.run(40);

        assertEquals(0, cluster.replicasOn(n(4)));
        cluster.verify(false);
    }

    @Tag("thorough")
    @Test
    void aLearnerIsRemovedAndIsNoSuccessor() {
        RepairCluster cluster = withoutBalancing(4, 1);
        cluster.join(cluster.operator()
                .changeMembers("g0", MembershipChange.NONE.addingLearner(n(4), SimulatedCluster.memberAt(n(4))), WAIT));

        assertFails("cannot keep 3 voters", () -> retire(cluster, n(1)));
        assertEquals(1, cluster.replicasOn(n(4)));
        retire(cluster, n(4));
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeWithoutReplicasIsReadyOnlyWithAutomaticBalancing(boolean isEnabled) {
        RepairCluster cluster = RepairCluster.of(1, 5, 1);
        cluster.isEnabled = isEnabled;
        cluster.start(n(5));
        cluster.run(5);
        assertFalse(
                cluster.join(cluster.raft(n(5)).operations().readiness(TIMEOUT)).isReady());

        cluster.nodes().forEach(cluster::start);
        cluster.run(20);

        assertEquals(0, cluster.replicasOn(n(5)));
        assertEquals(
                isEnabled,
                cluster.join(cluster.raft(n(5)).operations().readiness(TIMEOUT)).isReady());
    }
}
