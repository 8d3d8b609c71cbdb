package org.uitto.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.core.Logs.log;
import static org.uitto.core.SoloNode.A;
import static org.uitto.core.SoloNode.B;
import static org.uitto.core.SoloNode.C;
import static org.uitto.core.SoloNode.D;
import static org.uitto.core.SoloNode.E;
import static org.uitto.core.SoloNode.FIVE;
import static org.uitto.core.SoloNode.THREE;
import static org.uitto.core.SoloNode.messagesTo;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.uitto.core.PeerMessage.AppendEntriesReply;
import org.uitto.core.PeerMessage.Heartbeat;
import org.uitto.core.PeerMessage.HeartbeatReply;
import org.uitto.core.PeerMessage.Matched;
import org.uitto.core.RoleState.Follower;
import org.uitto.log.Configuration;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;

/** A read index that a follower and the leader confirm without a round of heartbeats. */
class FollowerReadIndexTest {
    private static final long ROUND = -7;
    private static final long REFUSED = 0;

    /** Returns a leader of term 4 that has committed index 2, without an acknowledgement from C. */
    private static SoloNode serving(List<NodeId> voters) {
        SoloNode node = SoloNode.leader(4, voters, log(1));
        node.persisted();
        voters.stream()
                .filter(voter -> !voter.equals(A) && !voter.equals(C))
                .forEach(voter -> node.on(new AppendEntriesReply(4, voter, new Matched(2))));
        assertEquals(2, node.state.commitIndex());
        return node;
    }

    private static long readIndexFor(SoloNode leader, NodeId follower) {
        RoleState before = leader.state;
        Transition replied = leader.on(new HeartbeatReply(4, follower, ROUND, true));

        assertEquals(before, leader.state, "The request renews neither a lease nor the contact");
        assertEquals(1, replied.sendNow().size());
        Heartbeat reply = (Heartbeat) messagesTo(follower, replied).getFirst();
        assertEquals(new Heartbeat(4, A, reply.commitIndex(), ROUND, true), reply);
        return reply.commitIndex();
    }

    private static FollowerRules following(Configuration configuration) {
        SoloNode node = SoloNode.following(B, 4, log(1));
        node.assumeConfiguration(configuration);
        return new FollowerRules(node.view, (Follower) node.state, node.nowNanos);
    }

    @Test
    void theLeaderRepliesAtOnceToOneOfThreeVoters() {
        assertEquals(2, readIndexFor(serving(THREE), C));
    }

    @Test
    void twoOfFiveVotersAreNoQuorum() {
        assertEquals(REFUSED, readIndexFor(serving(FIVE), B));
    }

    @Test
    void aJointConfigurationNeedsBothMajorities() {
        SoloNode node = serving(THREE);
        node.assumeConfiguration(
                Configuration.of(THREE).withLearners(Map.of(D, Member.UNKNOWN)).jointWith(Set.of(A, B, D)));
        node.assume(D, node.progressOf(B));

        assertEquals(2, readIndexFor(node, B));
        assertEquals(REFUSED, readIndexFor(node, C));
        assertEquals(REFUSED, readIndexFor(node, D));
    }

    @Test
    void neitherALearnerNorAStrangerNorARemovedLeaderCounts() {
        SoloNode node = serving(THREE);
        node.assumeConfiguration(Configuration.of(THREE).withLearners(Map.of(D, Member.UNKNOWN)));
        node.assume(D, node.progressOf(B));
        assertEquals(REFUSED, readIndexFor(node, D));
        assertEquals(REFUSED, readIndexFor(node, E));

        node.assumeConfiguration(Configuration.of(List.of(B, C, D)));
        assertEquals(REFUSED, readIndexFor(node, B));
    }

    @Test
    void aNodeThatMayHaveForgottenALaterTermDoesNotCount() {
        for (Progress.Trust trust : List.of(Progress.Trust.NEWCOMER, Progress.Trust.FORGETFUL)) {
            SoloNode node = serving(THREE);
            node.assume(B, node.progressOf(B).trust(trust));
            assertEquals(REFUSED, readIndexFor(node, B));
        }
    }

    @Test
    void aNodeOnAnotherStorageDoesNotCount() {
        SoloNode node = serving(THREE);
        node.assumeConfiguration(Configuration.of(THREE).with(B, new StorageId(1)));
        node.storages.started(B, new StorageId(1), 1);
        assertEquals(2, readIndexFor(node, B));

        node.storages.started(B, new StorageId(2), 1);
        assertEquals(REFUSED, readIndexFor(node, B));
    }

    @Test
    void aNewLeaderDoesNotKnowTheCommitIndex() {
        SoloNode node = SoloNode.leader(4, THREE, log(1, 1, 1));
        node.state = node.leader().withCommitIndex(1);

        assertEquals(REFUSED, readIndexFor(node, B));
    }

    @Test
    void aRequestOfAnotherTermGetsNoIndex() {
        SoloNode node = serving(THREE);

        assertEquals(List.of(), messagesTo(B, node.on(new HeartbeatReply(3, B, ROUND, true))));
        assertEquals(List.of(), messagesTo(B, node.on(new HeartbeatReply(5, B, ROUND, true))));
        assertInstanceOf(Follower.class, node.state);
    }

    @Test
    void aRequestWakesAQuiescentLeader() {
        SoloNode node = serving(THREE);
        LeaderRules rules = new LeaderRules(node.view, node.leader().withQuiescent(true), node.nowNanos);

        assertTrue(rules.isLateAnswer(new HeartbeatReply(4, B, 0, false)));
        assertFalse(rules.isLateAnswer(new HeartbeatReply(4, B, ROUND, true)));
    }

    @Test
    void aFollowerAsksOnlyIfTheTwoAreAQuorum() {
        FollowerRules rules = following(Configuration.of(THREE));

        assertTrue(rules.mayRequestReadIndex());
        assertEquals(List.of(new HeartbeatReply(4, A, ROUND, true)), messagesTo(B, rules.requestReadIndex(ROUND)));
        assertFalse(following(Configuration.of(FIVE)).mayRequestReadIndex());
    }

    @Test
    void aFollowerCommitsWhatItHasOfTheReadIndexAndDoesNotReply() {
        SoloNode current = SoloNode.following(B, 4, log(1, 4));
        SoloNode diverged = SoloNode.following(B, 4, log(1, 3));

        assertEquals(List.of(), messagesTo(B, current.on(new Heartbeat(4, B, 3, ROUND, true))));
        diverged.on(new Heartbeat(4, B, 3, ROUND, true));

        assertEquals(2, current.state.commitIndex());
        assertEquals(0, diverged.state.commitIndex());
    }

    @Test
    void aRoundGivesTheCommitIndexToAFollowerThatHasNotAcknowledgedIt() {
        assertEquals(
                List.of(new Heartbeat(4, A, 2, 1, true)),
                messagesTo(C, serving(THREE).readRequest(1)));
    }
}
