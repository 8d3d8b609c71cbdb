package org.uitto.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.testkit.internal.cluster.ClusterSettings;

/** Session expiry after a leader whose clock was a year ahead. */
class SessionsAfterWrongClockTest extends ScriptedGroup {
    private void openSession(NodeId leader) {
        cluster.tellReplica(leader, new ReplicaInput.OpenSession(system.system().ignoreRef()));
        world.runFor(Duration.ofSeconds(1));
    }

    @Test
    void sessionsExpireAgainAfterTheCorrection() {
        startGroup();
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

        assertEquals(1, status(leader()).sessionCount());
        assertEquals(status(leader()).stateDigest(), status(follower()).stateDigest());
    }
}
