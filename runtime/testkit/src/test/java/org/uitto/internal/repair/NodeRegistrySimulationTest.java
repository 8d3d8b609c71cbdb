package org.uitto.internal.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.repair.RepairCluster.TIMEOUT;
import static org.uitto.internal.repair.RepairCluster.n;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.backup.Backups;
import org.uitto.balance.BalancePlan.Move;
import org.uitto.balance.NodesStatus;
import org.uitto.internal.registry.RegistryClient;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.testkit.internal.cluster.SimulatedCluster;

/** Membership changes by an operator, with automatic balancing off and configuration files that are never edited. */
class NodeRegistrySimulationTest {
    private final RepairCluster cluster = RepairCluster.of(1, 6, 1);

    @BeforeEach
    void start() {
        cluster.isEnabled = false;
        cluster.nodes().forEach(cluster::start);
        cluster.startLoad();
    }

    private void replace(int old, int added) {
        cluster.replace("g0", n(old), n(added));
    }

    /** Both moves pass their check of the voters before either request reaches the leader. */
    @Test
    void simultaneousMovesDoNotShrinkAGroup() {
        cluster.run(5);
        var balancing = cluster.operator().balancing();
        var voters = cluster.configuration(new GroupId("g0")).voters();
        var coming = new TreeMap<>(Map.of(n(4), SimulatedCluster.addressOf(n(4))));
        List<ReplicaInput> requests = new ArrayList<>();
        cluster.dropIf((_, message) -> message instanceof ReplicaInput.ChangeMembers request && requests.add(request));
        for (NodeId leaving : List.of(n(1), n(2))) {
            cluster.join(balancing.carryOut(
                    new Move("g0", voters, coming, new TreeSet<>(Set.of(leaving)), Optional.empty()), TIMEOUT));
        }
        assertEquals(2, requests.size());

        GroupId group = cluster.groups.getFirst();
        for (ReplicaInput request : requests) {
            cluster.tell(cluster.leaderOf(group).orElseThrow(), group, request);
            cluster.run(5);
        }

        assertEquals(Set.of(n(2), n(3), n(4)), cluster.configuration(group).voters());
    }

    /** The settings name only the initial members, so the leader's heartbeats are the only sign of the group. */
    @Test
    void emptyInitialMembersDoNotBootstrapWhileTheLeadersClusterNameIsUnknown() {
        GroupId group = cluster.groups.getFirst();
        replace(1, 4);
        replace(2, 5);
        List<NodeId> initial = cluster.nodes().subList(0, 3);
        cluster.kill(n(6));
        initial.forEach(cluster::kill);
        initial.forEach(cluster::wipe);
        cluster.await(() -> cluster.leaderOf(group).isPresent());
        List<String> lostNames = new ArrayList<>();
        cluster.dropIf(
                (from, message) -> !initial.contains(from) && message instanceof String name && lostNames.add(name));

        initial.forEach(cluster::start);
        cluster.run(10);
        assertFalse(lostNames.isEmpty());
        assertEquals(
                List.of(0L, 0L, 0L), initial.stream().map(this::lastIndexOn).toList());

        cluster.dropIf((_, _) -> false);
        cluster.await(() -> lastIndexOn(n(3)) > 0);
        assertEquals(0, lastIndexOn(n(1)));
    }

    private long lastIndexOn(NodeId node) {
        return cluster.join(cluster.raft(node).operations().status("g0", SimulatedCluster.addressOf(node), TIMEOUT))
                .group()
                .lastLog()
                .index();
    }

    @Test
    void aNewGroupStartsAndIsFoundAfterAllConfiguredNodesAreGone() {
        for (int old = 1; old <= 3; old++) {
            replace(old, old + 3);
        }
        cluster.run(35);
        cluster.nodes().subList(0, 3).forEach(cluster::kill);
        cluster.await(() -> cluster.hasDecided("New groups start on [n4, n5, n6]"));
        cluster.run(5);

        List<NodeId> remaining = cluster.up();
        remaining.forEach(cluster::kill);
        GroupId added = cluster.addGroup("added", remaining);
        remaining.forEach(cluster::start);

        cluster.await(() -> cluster.configuration(added).voters().equals(Set.copyOf(remaining)));
        cluster.verify(false);
    }

    @Tag("thorough")
    @Test
    void aGroupThatWaitsForAReplacedNodeStartsWithItsSuccessor() {
        cluster.kill(n(3));
        GroupId added = cluster.addGroup("added", List.of(n(1), n(2), n(6)));
        cluster.run(30);
        assertEquals(0, cluster.moveCount);
        assertEquals(Optional.empty(), cluster.leaderOf(added));

        replace(3, 6);

        cluster.await(() -> cluster.configuration(added).isVoter(n(6)));
    }

    @Tag("thorough")
    @Test
    void aGroupWhoseMembersAreAllSilentIsNotCreatedAgain() {
        for (int old = 1; old <= 3; old++) {
            replace(old, old + 3);
        }
        cluster.run(10);
        cluster.nodes().forEach(cluster::kill);
        // Only n1 remembers the other nodes.
        List.of(n(2), n(3)).forEach(cluster::wipe);
        cluster.nodes().subList(0, 3).forEach(cluster::start);
        cluster.run(40);

        assertEquals(Optional.empty(), cluster.leaderOf(cluster.groups.getFirst()));
        assertEquals(6, cluster.status().orElseThrow().nodes().size());
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNonMemberFallsSilentUntilItIsAddedAgain(boolean losesDisk) {
        cluster.run(2);
        cluster.kill(n(3));
        replace(3, 6);
        if (losesDisk) {
            cluster.wipe(n(3));
        }
        cluster.start(n(3));
        cluster.run(40);
        cluster.callCount = 0;
        cluster.run(20);
        assertEquals(0, cluster.callCount);

        replace(6, 3);
        cluster.kill(n(1));
        cluster.verify(false);
    }

    @Tag("thorough")
    @Test
    void anOperatorCanForgetOnlyASilentNode() {
        cluster.run(10);
        assertThrows(
                CompletionException.class,
                () -> cluster.join(cluster.operator().nodes().forget(n(5), TIMEOUT)));
        assertThrows(
                CompletionException.class,
                () -> cluster.join(cluster.operator().nodes().forget(n(9), TIMEOUT)));
        cluster.kill(n(5));
        cluster.run(7);

        cluster.join(cluster.operator().nodes().forget(n(5), TIMEOUT));

        assertFalse(cluster.raft(n(1)).operations().contacts().contains("n5:1"));
    }

    @Test
    void anErasureAsksASilentNodeUntilAnOperatorForgetsIt() {
        cluster.run(10);
        cluster.kill(n(5));
        cluster.run(120);
        RegistryClient nodes = (RegistryClient) cluster.raft(n(1)).operations().nodes();
        assertFalse(cluster.raft(n(1)).operations().contacts().contains("n5:1"));
        assertTrue(cluster.join(nodes.possibleHolders(TIMEOUT)).contains("n5:1"));

        cluster.join(cluster.operator().nodes().forget(n(5), TIMEOUT));

        assertFalse(cluster.join(nodes.possibleHolders(TIMEOUT)).contains("n5:1"));
    }

    @Test
    void aBackupReportsASilentContactPointUntilItIsForgotten(@TempDir Path folder) {
        cluster.run(10);
        cluster.kill(n(5));
        assertEquals(Set.of("n5:1"), silentDuringBackup(folder.resolve("before")));

        cluster.run(120);

        assertEquals(Set.of(), silentDuringBackup(folder.resolve("after")));
    }

    private Set<String> silentDuringBackup(Path file) {
        Backups backups =
                cluster.startOperator(cluster.nodes()).raft().operations().backups();
        return Set.copyOf(cluster.join(backups.make(new Backups.Wanted(List.of(), file, Optional.empty(), TIMEOUT)))
                .silent());
    }

    @Test
    void aRebuiltClusterDoesNotRememberTheNodesOfTheFormerOne() {
        cluster.verify(false);
        cluster.nodes().forEach(cluster::kill);
        cluster.wipe(n(1));
        cluster.stopChecking();
        cluster.settings().configure(n(1), List.of(n(1)));
        cluster.start(n(1));
        cluster.run(10);

        List.of(n(2), n(3)).forEach(cluster::start);
        cluster.run(20);

        assertEquals(
                List.of(n(1)),
                cluster.status().orElseThrow().nodes().stream()
                        .map(NodesStatus.Node::id)
                        .toList());
    }
}
