package org.uitto.internal.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.repair.RepairCluster.TIMEOUT;
import static org.uitto.internal.repair.RepairCluster.n;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.Counter;
import org.uitto.ReplicatedActor;
import org.uitto.balance.NodesStatus.State;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;

/** New groups, retirement and automatic repair while several nodes are silent. */
class SeveralLostNodesSimulationTest {
    private static final List<NodeId> INITIAL = List.of(n(1), n(2), n(3));

    /** Returns five nodes without automatic balancing, of which n4 and n5 each vote in one of two groups. */
    private static RepairCluster fiveNodes() {
        RepairCluster cluster = RepairCluster.of(1, 5, 2);
        cluster.isEnabled = false;
        cluster.nodes().forEach(cluster::start);
        cluster.startLoad();
        cluster.replace("g0", n(3), n(4));
        cluster.replace("g1", n(2), n(5));
        cluster.run(10);
        return cluster;
    }

    private static void retire(RepairCluster cluster, NodeId... nodes) {
        cluster.join(cluster.operator().retireNodes(Set.of(nodes), TIMEOUT, Duration.ofMinutes(5), _ -> {}));
    }

    @Test
    void aReleaseAddsAGroupAndTheLostNodesAreRetiredAfterwards() {
        RepairCluster cluster = fiveNodes();
        List.of(n(4), n(5)).forEach(cluster::kill);
        INITIAL.forEach(cluster::kill);

        GroupId added = cluster.addGroup("added", INITIAL);
        INITIAL.forEach(cluster::start);
        cluster.run(20);

        assertEquals(Set.copyOf(INITIAL), cluster.configuration(added).voters());
        assertEquals(5, cluster.status().orElseThrow().nodes().size());
        retire(cluster, n(4), n(5));
        assertEquals(0, cluster.replicasOn(n(4)) + cluster.replicasOn(n(5)));
    }

    @Tag("thorough")
    @Test
    void aGroupThatWaitsForALostInitialMemberDoesNotBlockItsRetirement() {
        RepairCluster cluster = fiveNodes();
        List.of(n(3), n(4)).forEach(cluster::kill);
        GroupId added = cluster.addGroup("added", List.of(n(1), n(2), n(5)));
        cluster.run(15);
        assertEquals(Optional.empty(), cluster.leaderOf(added));

        retire(cluster, n(3), n(4));

        cluster.await(() -> cluster.configuration(added).isVoter(n(5)));
        cluster.verify(true); // The commands to the waiting group have timed out.
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"running", "stopped", "unknown after a disk loss"})
    void aGroupThatOnlySilentNodesHaveIsNotBootstrapped(String state) {
        RepairCluster cluster = fiveNodes();
        List<NodeId> lost = List.of(n(4), n(5));
        GroupId hidden = new GroupId("hidden");
        cluster.stopChecking();
        INITIAL.forEach(cluster::kill);
        cluster.settings().bootstrapDelay(Duration.ZERO);
        lost.forEach(cluster::kill);
        lost.forEach(cluster::start);
        cluster.startGroup(hidden, lost, lost);
        cluster.await(() -> cluster.leaderOf(hidden).isPresent());
        cluster.run(1);
        cluster.settings().bootstrapDelay(Duration.ofSeconds(1));
        if (state.equals("stopped")) {
            lost.forEach(cluster::kill);
            lost.forEach(cluster::start);
        }
        INITIAL.forEach(cluster::start);
        cluster.run(10);
        lost.forEach(cluster::kill);
        INITIAL.forEach(cluster::kill);
        if (state.startsWith("unknown")) {
            List.of(n(2), n(3)).forEach(cluster::wipe);
        }

        cluster.groups.add(hidden);
        INITIAL.forEach(cluster::start);
        cluster.run(30);

        assertEquals(Optional.empty(), cluster.leaderOf(hidden));
        String refusal = assertThrows(CompletionException.class, () -> retire(cluster, n(4), n(5)))
                .toString();
        assertTrue(refusal.contains("hidden] have no leader"), refusal);
    }

    /** Returns nine nodes with automatic repair, whose three groups have no node in common. */
    private static RepairCluster nineNodes() {
        RepairCluster cluster = RepairCluster.of(1, 9, 3);
        cluster.nodes().forEach(cluster::start);
        cluster.startLoad();
        cluster.awaitBalanced();
        cluster.moveCount = 0;
        return cluster;
    }

    private static NodeId voterIn(RepairCluster cluster, int group, String zone) {
        return cluster.configuration(cluster.groups.get(group)).voters().stream()
                .filter(node -> cluster.zoneOf(node).equals(zone))
                .findFirst()
                .orElseThrow();
    }

    @Tag("thorough")
    @Test
    void fewerThanAThirdAreRepairedInAnyZonesAndANewGroupDoesNotPreventIt() {
        RepairCluster cluster = nineNodes();
        List<NodeId> lost = List.of(voterIn(cluster, 0, "z1"), voterIn(cluster, 1, "z2"));
        lost.forEach(cluster::kill);
        cluster.stopChecking();
        GroupId added = new GroupId("added");
        cluster.up()
                .forEach(node -> cluster.world()
                        .node(node)
                        .execute(() -> cluster.raft(node).start(ReplicatedActor.of("added", Counter::new))));

        cluster.await(() -> lost.stream().allMatch(node -> cluster.replicasOn(node) == 0));

        cluster.await(() -> cluster.leaderOf(added).isPresent());
        cluster.verify(false);
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void repairStopsForAThirdInSeveralZonesAndForALostMajority(boolean losesMajority) {
        RepairCluster cluster = nineNodes();
        List<NodeId> lost = losesMajority
                ? List.of(voterIn(cluster, 0, "z1"), voterIn(cluster, 0, "z2"))
                : List.of(voterIn(cluster, 0, "z1"), voterIn(cluster, 1, "z2"), voterIn(cluster, 2, "z0"));

        lost.forEach(cluster::kill);
        cluster.run(45);

        assertTrue(
                cluster.isIn(State.STOPPED, losesMajority ? "known to have a majority" : "network partition"),
                cluster.status()::toString);
        assertEquals(0, cluster.moveCount);
    }
}
