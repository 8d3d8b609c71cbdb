package org.uitto.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.log.NodeId;
import org.uitto.testkit.internal.history.RegisterModel;
import org.uitto.testkit.internal.run.ReplicatedRegisters;
import org.uitto.testkit.internal.world.SimulatedDisk;

/** Tests nodes that start on the wrong data: an old copy of their disk, or the data of an abandoned group. */
class RolledBackDiskTest extends ScriptedGroup {
    @Test
    @DisplayName("an old copy that ends with uncommitted entries is repaired, and commits none of them")
    void oldCopyDoesNotCommitItsUncommittedTail() {
        startGroup();
        put(5);
        NodeId victim = leader();
        List<NodeId> others = ALL.stream().filter(node -> !node.equals(victim)).toList();
        world.network().partition(List.of(victim, new NodeId("client")), others);
        executeAsync(new RegisterModel.Put("never", "committed")); // Reaches only the leader's disk.
        world.runFor(Duration.ofMillis(100));
        world.node(victim).kill();
        SimulatedDisk.DiskCopy copy = world.disks().of(victim).copy();
        start(victim);
        world.network().healAll();
        await("another leader", () -> hasLeader() && !leader().equals(victim));
        put(10);
        awaitFollower(victim);

        world.node(victim).kill();
        world.disks().of(victim).putBack(copy);
        cluster.invariants().onDataLoss(victim);
        everRejoined.clear();
        start(victim);

        await(victim + " is recognised", () -> everRejoined.contains(victim));
        awaitFollower(victim);
        assertHas(10);
        await("equal states", this::statesAreEqual);
    }

    /** The abandoned group has fewer, as many or more values than the ten of the new group. */
    @ParameterizedTest
    @ValueSource(ints = {4, 10, 40})
    @DisplayName("data of an abandoned group with the same name and nodes does not join the new group")
    void nodeWithDataOfAnEarlierGroupDoesNotJoin(int formerValues) {
        startGroup();
        for (int i = 1; i <= formerValues; i++) {
            done(new RegisterModel.Put("key" + i, "former" + i));
        }
        Map<NodeId, SimulatedDisk.DiskCopy> former = new HashMap<>();
        for (NodeId node : ALL) {
            world.node(node).kill();
            former.put(node, world.disks().of(node).copy());
            world.disks().of(node).wipe();
        }
        abandonGroup();
        ALL.forEach(this::start);
        cluster.startClient(new NodeId("later-client"), proxy::set); // The first one refuses an unrelated group.
        await("a leader of the new group", this::hasLeader);
        put(10);
        NodeId victim = follower();

        world.node(victim).kill();
        world.disks().of(victim).putBack(Objects.requireNonNull(former.get(victim)));
        List<String> halts = new ArrayList<>();
        cluster.startWithForeignData(victim, ReplicatedRegisters::new, halts::add);
        await("a report of " + victim, () -> status(victim).group().trouble().isPresent());

        String trouble = status(victim).group().trouble().orElseThrow();
        assertTrue(trouble.contains("another group of this name"), trouble);
        assertEquals(Optional.empty(), status(victim).group().leader());
        assertEquals(List.of(), halts, "only a recovery halts a node");
        assertHas(10);
        world.node(victim).kill();
        world.disks().of(victim).wipe();
        cluster.invariants().onDataLoss(victim);
        start(victim);
        awaitFollower(victim);
        await("equal states", this::statesAreEqual);
    }

    private boolean statesAreEqual() {
        return ALL.stream().map(node -> status(node).stateDigest()).distinct().count() == 1;
    }
}
