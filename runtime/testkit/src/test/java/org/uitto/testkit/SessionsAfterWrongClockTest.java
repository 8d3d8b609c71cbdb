package org.uitto.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.testkit.internal.cluster.ClusterSettings;

/** Session expiry after a leader whose clock was a year ahead. */
class SessionsAfterWrongClockTest extends ScriptedGroup {
    private void openSession(NodeId leader) {
        cluster.tellReplica(leader, new ReplicaInput.OpenSession(system.system().ignoreRef()));
        world.runFor(Duration.ofSeconds(1));
    }

    @ParameterizedTest(name = "protocol version {0}: {1} sessions remain")
    @CsvSource({"3, 1", "2, 3"})
    void sessionsExpireAgainOnceAllNodesUnderstandTheCorrection(int version, int remaining) {
        ALL.forEach(node -> cluster.settings().update(node, version));
        startGroup();
        await("the agreement", () -> {
            cluster.changeMembers(
                    leader(),
                    MembershipChange.NONE.agreeingOn(version),
                    system.system().ignoreRef());
            return cluster.invariants().committedConfiguration().version() == version;
        });
        NodeId wrong = leader();
        world.node(wrong).clock().jump(Duration.ofDays(365).toNanos());
        openSession(wrong);
        assertEquals(1, status(follower()).sessionCount());
        world.node(wrong).kill();
        await("another leader", this::hasLeader);
        openSession(leader());
        assertEquals(2, status(leader()).sessionCount());

        ALL.forEach(node -> world.node(node)
                .clock()
                .jump(ClusterSettings.SessionBounds.GENEROUS.expiry().toNanos()));
        world.runFor(LONG);
        openSession(leader());

        assertEquals(remaining, status(leader()).sessionCount());
        assertEquals(status(leader()).stateDigest(), status(follower()).stateDigest());
    }
}
