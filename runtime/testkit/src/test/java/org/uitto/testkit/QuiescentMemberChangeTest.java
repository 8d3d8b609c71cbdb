package org.uitto.testkit;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;
import org.uitto.log.Configuration;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.role.internal.RaftInput.ChangeReply;
import org.uitto.role.internal.RaftSettings;

/** Tests a membership change that wakes a quiescent group. */
class QuiescentMemberChangeTest extends ScriptedGroup {
    private final AtomicReference<ActorRef<ChangeReply>> asker = new AtomicReference<>();

    @Override
    RaftSettings settings() {
        return super.settings().withQuiesceAfter(Duration.ofSeconds(1));
    }

    private Configuration committed() {
        return cluster.invariants().committedConfiguration();
    }

    @Test
    void doesNotCountADeadVoterAsAliveAfterWaking() {
        startGroup();
        system.spawn("changes", Behaviors.<ChangeReply>ignore(), asker::set);
        put(5);
        NodeId leader = leader();
        NodeId dead = follower();
        world.node(dead).kill();
        world.runFor(Duration.ofSeconds(5));
        await("rest", () -> status(leader).group().quiescent());
        NodeId leaving = committed().voters().stream()
                .filter(voter -> !voter.equals(dead) && !voter.equals(leader))
                .findFirst()
                .orElseThrow();

        for (int i = 0; i < 20; i++) {
            cluster.changeMembers(leader, MembershipChange.NONE.removing(leaving), Objects.requireNonNull(asker.get()));
            world.runFor(Duration.ofMillis(100));
        }

        assertFalse(status(leader).group().configuration().isJoint());
        assertTrue(committed().isVoter(leaving));
        put(6);
    }
}
