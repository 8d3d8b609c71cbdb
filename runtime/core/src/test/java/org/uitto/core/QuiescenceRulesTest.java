package org.uitto.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.core.Logs.at;
import static org.uitto.core.Logs.batch;
import static org.uitto.core.Logs.log;
import static org.uitto.core.SoloNode.A;
import static org.uitto.core.SoloNode.B;
import static org.uitto.core.SoloNode.C;
import static org.uitto.core.SoloNode.THREE;
import static org.uitto.core.SoloNode.following;
import static org.uitto.core.SoloNode.leader;
import static org.uitto.core.SoloNode.messagesTo;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.uitto.core.PeerMessage.AppendEntries;
import org.uitto.core.PeerMessage.AppendEntriesReply;
import org.uitto.core.PeerMessage.Heartbeat;
import org.uitto.core.PeerMessage.HeartbeatReply;
import org.uitto.core.PeerMessage.Hello;
import org.uitto.core.PeerMessage.Matched;
import org.uitto.core.PeerMessage.RequestPreVote;
import org.uitto.core.PeerMessage.RequestPreVoteReply;
import org.uitto.core.RoleState.Follower;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.Transition.ElectionTimer;
import org.uitto.log.NodeId;

/** Tests when a group may quiesce, when followers accept that, and what wakes them. */
class QuiescenceRulesTest {
    /** Leads term 4; its no-op, entry 3, is on its disk. */
    private static SoloNode leading() {
        SoloNode node = leader(4, THREE, log(1, 3));
        node.persisted();
        node.replicate();
        return node;
    }

    private static void matched(SoloNode node, NodeId from) {
        node.on(new AppendEntriesReply(4, from, new Matched(3)));
    }

    private static SoloNode idleLeader() {
        SoloNode node = leading();
        matched(node, B);
        matched(node, C);
        return node;
    }

    private static boolean isIdle(SoloNode node) {
        return new LeaderRules(node.view, (Leader) node.state, node.nowNanos).isAtRest();
    }

    @Test
    void leaderIsIdleOnceAllFollowersHaveCaughtUp() {
        SoloNode node = leading();
        assertFalse(isIdle(node));
        matched(node, B);
        assertFalse(isIdle(node), "c lacks the last entry");
        matched(node, C);
        assertTrue(isIdle(node));

        node.propose(batch(4, 4, 1).payloads());
        assertFalse(isIdle(node), "an entry is not committed");
    }

    @Test
    void leaderIsNotIdleWhileAFollowerIsUnresponsive() {
        SoloNode node = idleLeader();
        node.nowNanos += SoloNode.LIMITS.electionTimeoutMinNanos() / 2;
        node.on(new HeartbeatReply(4, B, 0, false));
        assertTrue(isIdle(node));
        node.nowNanos += SoloNode.LIMITS.electionTimeoutMinNanos() / 2;

        assertFalse(isIdle(node), "c has not replied for an election timeout");
    }

    @Test
    void leaderIsIdleDespiteALongUnresponsiveFollower() {
        SoloNode node = leading();
        matched(node, B);
        node.nowNanos += SoloNode.LIMITS.electionTimeoutMaxNanos();
        assertFalse(isIdle(node), "no follower has replied for the maximum election timeout");
        node.on(new HeartbeatReply(4, B, 0, false));

        assertTrue(isIdle(node));

        node.quiesce();
        node.wake();
        assertFalse(isIdle(node), "c is back, and lacks the last entry");
    }

    @Test
    void diskStallTimeoutRestartsAfterQuiescence() {
        SoloNode node = idleLeader();
        node.quiesce();
        node.nowNanos += 100 * SoloNode.LIMITS.electionTimeoutMaxNanos();

        node.wake();
        node.propose(batch(4, 4, 1).payloads());

        assertFalse(new LeaderRules(node.view, node.leader(), node.nowNanos).hasStalledDisk());
        node.nowNanos += 2 * SoloNode.LIMITS.electionTimeoutMaxNanos();
        assertTrue(new LeaderRules(node.view, node.leader(), node.nowNanos).hasStalledDisk());
        node.state = new LeaderRules(node.view, node.leader(), node.nowNanos)
                .onLate(10)
                .next();
        assertFalse(
                new LeaderRules(node.view, node.leader(), node.nowNanos).hasStalledDisk(),
                "the node itself was paused, and that time does not count");
    }

    @Test
    void restartedFollowerIsProbedBeforeQuiescence() {
        SoloNode node = idleLeader();
        node.peerRestarted(C);
        assertFalse(isIdle(node), "c may have lost what it had");

        AppendEntries question = (AppendEntries) messagesTo(C, node.replicate()).getFirst();
        assertEquals(new AppendEntries(4, A, at(4, 3), List.of(), 3), question);
        assertEquals(List.of(), messagesTo(C, node.replicate()));
        matched(node, C);

        assertTrue(isIdle(node));
        assertEquals(List.of(), messagesTo(C, node.replicate()));
    }

    @Test
    void leaderIsNotIdleWhileAReadIsPending() {
        SoloNode node = idleLeader();
        node.readRequest(1);

        assertFalse(isIdle(node));
    }

    @Test
    void onlyALateHeartbeatReplyKeepsALeaderQuiescent() {
        SoloNode node = idleLeader();
        assertFalse(isLateAnswer(node, new HeartbeatReply(4, B, 0, false)), "it is awake");
        node.quiesce();

        assertTrue(isLateAnswer(node, new HeartbeatReply(4, B, 0, false)));
        assertFalse(isLateAnswer(node, new HeartbeatReply(5, B, 0, false)));
        assertFalse(isLateAnswer(node, new HeartbeatReply(4, SoloNode.D, 0, false)));
        assertFalse(isLateAnswer(node, new RequestPreVote(4, B, at(4, 3))));
        node.nowNanos += SoloNode.LIMITS.electionTimeoutMaxNanos();
        assertFalse(isLateAnswer(node, new HeartbeatReply(4, B, 0, false)), "b was away, and is back");
    }

    private static boolean isLateAnswer(SoloNode node, PeerMessage message) {
        return new LeaderRules(node.view, (Leader) node.state, node.nowNanos).isLateAnswer(message);
    }

    @Test
    void aLeaderThatWakesGivesItsFollowersTimeToAnswer() {
        SoloNode node = idleLeader();
        node.quiesce();
        assertTrue(node.state.isQuiescent());
        node.nowNanos += 1_000 * SoloNode.LIMITS.electionTimeoutMaxNanos();

        node.wake();

        assertFalse(node.state.isQuiescent());
        assertEquals(
                List.of(B, C),
                node.heartbeatTick().sendNow().stream()
                        .map(Transition.Outbound::to)
                        .toList());
        assertInstanceOf(Leader.class, node.state);
    }

    private static Quiescent quiescent(long term, long lastIndex) {
        return new Quiescent(B, term, lastIndex);
    }

    /** Node a, which follows b in term 4 and knows that all three entries of its log are committed. */
    private static SoloNode followingAll() {
        SoloNode node = following(B, 4, log(1, 3, 4));
        node.on(new Heartbeat(4, B, 3, 0, false));
        return node;
    }

    @Test
    void followerQuiescesIfItsStateMatchesTheLeaders() {
        SoloNode node = followingAll();

        Transition transition = node.leaderQuiescent(quiescent(4, 3));

        assertTrue(node.state.isQuiescent());
        assertEquals(List.of(), transition.sendNow());
    }

    @Test
    void followerWithADifferentStateWakesTheLeader() {
        for (Quiescent other : List.of(quiescent(4, 2), quiescent(4, 4), quiescent(3, 3), quiescent(5, 3))) {
            SoloNode node = followingAll();
            assertInstanceOf(
                    Hello.class, messagesTo(B, node.leaderQuiescent(other)).getFirst());
            assertFalse(node.state.isQuiescent());
        }
        SoloNode uncommitted = following(B, 4, log(1, 3, 4));
        assertInstanceOf(
                Hello.class,
                messagesTo(B, uncommitted.leaderQuiescent(quiescent(4, 3))).getFirst());
        SoloNode leaderless = SoloNode.follower(4, log(1, 3, 4));
        assertInstanceOf(
                Hello.class,
                messagesTo(B, leaderless.leaderQuiescent(quiescent(4, 3))).getFirst());
    }

    @Test
    void quiescentFollowerRejectsPreVotesIndefinitely() {
        SoloNode node = followingAll();
        node.leaderQuiescent(quiescent(4, 3));
        node.nowNanos += 1_000 * SoloNode.LIMITS.electionTimeoutMaxNanos();

        Transition asked = node.on(new RequestPreVote(4, C, at(4, 3)));

        assertFalse(((RequestPreVoteReply) messagesTo(C, asked).getFirst()).granted());
    }

    @Test
    void wokenFollowerHastensItsElectionAndGrantsPreVotes() {
        SoloNode node = followingAll();
        node.leaderQuiescent(quiescent(4, 3));
        node.nowNanos += SoloNode.LIMITS.electionTimeoutMinNanos();

        Transition woken = node.wake();

        assertEquals(ElectionTimer.HASTEN, woken.timer());
        assertFalse(node.state.isQuiescent());
        Transition asked = node.on(new RequestPreVote(4, C, at(4, 3)));
        assertTrue(((RequestPreVoteReply) messagesTo(C, asked).getFirst()).granted());
    }

    @Test
    void aHeartbeatEndsTheQuiescenceOfAFollower() {
        SoloNode node = followingAll();
        node.leaderQuiescent(quiescent(4, 3));

        node.on(new Heartbeat(4, B, 3, 0, false));

        assertFalse(node.state.isQuiescent());
        assertEquals(Optional.of(B), ((Follower) node.state).leader());
        assertEquals(at(4, 3), node.log.last());
        assertEquals(A, node.self);
    }
}
