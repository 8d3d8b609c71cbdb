package org.uitto.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.ReplicatedActor;
import org.uitto.core.PeerMessage;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.platform.Platform;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.role.internal.RaftInput.PeerEnvelope;
import org.uitto.testkit.internal.cluster.ClusterSettings;
import org.uitto.testkit.internal.cluster.SimulatedCluster;
import org.uitto.testkit.internal.run.ReplicatedRegisters;
import org.uitto.testkit.internal.world.SimulatedSystem;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.World;

/** A joining node must reply to a leader whose address is neither in its settings nor in its log. */
@Tag("thorough")
class UnknownLeaderTest {
    @Test
    void aJoiningNodeWithAnEmptyLogFollowsTheNextLeader() {
        World world = World.ofSeed(1);
        SimulatedSystem system = world.boot(SimulationConfig.defaults());
        List<NodeId> nodes = SimulatedCluster.nodes("n", 4);
        SimulatedCluster cluster = new SimulatedCluster(
                world,
                system,
                nodes,
                new ClusterSettings(UittoSettings.of(system.system()).raft(), Long.MAX_VALUE));
        GroupId group = new GroupId("registers");
        NodeId joining = nodes.get(3);
        for (NodeId node : nodes) {
            cluster.settings().configure(node, nodes.subList(0, 3));
            cluster.startProcess(
                    node, process -> process.raft().start(ReplicatedActor.of(group.value(), ReplicatedRegisters::new)));
        }
        world.runFor(Duration.ofSeconds(3));
        NodeId first = cluster.leaderOf(group).orElseThrow();
        // Only the joining node needs the log from its start.
        cluster.dropIf((from, message) -> from.equals(first)
                && message instanceof PeerEnvelope envelope
                && envelope.message() instanceof PeerMessage.AppendEntries entries
                && entries.prev().index() == 0);
        var change = cluster.startOperator(nodes)
                .raft()
                .operations()
                .changeMembers(
                        group.value(),
                        MembershipChange.NONE.adding(joining, SimulatedCluster.memberAt(joining)),
                        Duration.ofSeconds(20));
        world.runFor(Duration.ofSeconds(1));

        world.node(first).kill();

        assertEquals(
                MembershipOutcome.Result.DONE,
                Platform.of(system.system()).join(change).result());
    }
}
