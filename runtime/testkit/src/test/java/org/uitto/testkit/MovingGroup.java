package org.uitto.testkit;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.role.internal.RaftSettings;

/** A simulated group that becomes quiescent when idle, and that a test can move from n1, n2, n3 to n3, n4, n5. */
@Timeout(60)
abstract class MovingGroup extends ScriptedGroup {
    static final NodeId N4 = new NodeId("n4");
    static final NodeId N5 = new NodeId("n5");
    static final MembershipChange TO_N3_N4_N5 =
            MembershipChange.NONE.replacing(N1, N4, Member.at("n4:1")).replacing(N2, N5, Member.at("n5:1"));

    @Override
    List<NodeId> spares() {
        return List.of(N4, N5);
    }

    @Override
    RaftSettings settings() {
        return super.settings().withQuiesceAfter(Duration.ofSeconds(1));
    }

    /** Starts all five nodes, writes five values and commits {@code change}. */
    void startAndChange(MembershipChange change) {
        startGroup();
        spares().forEach(this::start);
        put(5);
        await(change.toString(), () -> {
            cluster.nodes()
                    .forEach(node ->
                            cluster.changeMembers(node, change, system.system().ignoreRef()));
            return change.isFulfilledBy(cluster.invariants().committedConfiguration());
        });
        world.runFor(Duration.ofSeconds(2));
    }

    void kill(List<NodeId> nodes) {
        nodes.forEach(node -> world.node(node).kill());
    }

    void wipe(List<NodeId> nodes) {
        for (NodeId node : nodes) {
            world.node(node).kill();
            world.disks().of(node).wipe();
            cluster.invariants().onDataLoss(node);
        }
    }
}
