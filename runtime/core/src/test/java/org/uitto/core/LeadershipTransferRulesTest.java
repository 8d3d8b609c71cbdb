package org.uitto.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.core.Logs.log;
import static org.uitto.core.SoloNode.A;
import static org.uitto.core.SoloNode.B;
import static org.uitto.core.SoloNode.C;
import static org.uitto.core.SoloNode.D;
import static org.uitto.core.SoloNode.THREE;
import static org.uitto.core.SoloNode.leader;
import static org.uitto.core.SoloNode.messagesTo;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.uitto.core.PeerMessage.AppendEntries;
import org.uitto.core.PeerMessage.AppendEntriesReply;
import org.uitto.core.PeerMessage.Heartbeat;
import org.uitto.core.PeerMessage.HeartbeatReply;
import org.uitto.core.PeerMessage.Matched;
import org.uitto.core.PeerMessage.RequestVote;
import org.uitto.core.PeerMessage.RequestVoteReply;
import org.uitto.core.PeerMessage.TimeoutNow;
import org.uitto.core.RoleState.Candidate;
import org.uitto.core.RoleState.Follower;
import org.uitto.core.RoleState.Leader;
import org.uitto.log.Member;
import org.uitto.log.NodeId;

/** Tests leadership transfer (thesis §3.10, and §4.2.3 for the leader stickiness that it overrides). */
class LeadershipTransferRulesTest {
    private static final TimeoutNow NOW = new TimeoutNow(4, A);

    private static AppendEntriesReply matched(NodeId from, long index) {
        return new AppendEntriesReply(4, from, new Matched(index));
    }

    /** Leads term 4 with a log of three, all of it on its disk. */
    private static SoloNode leading() {
        SoloNode node = leader(4, THREE, log(1, 2));
        node.persisted();
        return node;
    }

    private static LeadershipTransferRules rules(SoloNode node) {
        return new LeadershipTransferRules(node.view, node.leader(), node.nowNanos);
    }

    private static Transition transfer(SoloNode node, NodeId target) {
        return node.transferTo(target);
    }

    private static Transition held(SoloNode node) {
        return node.proposalsHeld();
    }

    @Test
    void sendsTimeoutNowOnceTheTargetHasCaughtUp() {
        SoloNode node = leading();
        node.on(matched(B, 2));
        node.on(matched(C, 3));
        assertEquals(3, node.state.commitIndex());

        assertEquals(List.of(), messagesTo(B, transfer(node, B)));
        assertEquals(List.of(), messagesTo(B, held(node)));
        assertEquals(List.of(NOW), messagesTo(B, node.on(matched(B, 3))));
        assertInstanceOf(Leader.class, node.state);
    }

    @Test
    void delaysTimeoutNowUntilProposalsAreHeld() {
        SoloNode node = leading();
        node.on(matched(B, 3));

        assertEquals(List.of(), messagesTo(B, transfer(node, B)));
        assertEquals(List.of(), messagesTo(B, node.on(matched(C, 3))));
        assertEquals(List.of(NOW), messagesTo(B, held(node)));
    }

    @Test
    void delaysTimeoutNowUntilAllEntriesAreCommitted() {
        SoloNode node = leader(4, THREE, log(1, 2)); // Its own no-op is not durable yet.
        transfer(node, B);
        held(node);

        assertEquals(List.of(), messagesTo(B, node.on(matched(B, 3))));
        assertEquals(List.of(NOW), messagesTo(B, node.persisted()));
    }

    @Test
    void resendsTimeoutNowUntilTheTransferTimesOut() {
        SoloNode node = leading();
        node.on(matched(B, 3));
        transfer(node, B);
        held(node);
        node.nowNanos += SoloNode.LIMITS.electionTimeoutMaxNanos() - 1;
        node.on(new HeartbeatReply(4, B, 0, false));

        assertTrue(messagesTo(B, node.heartbeatTick()).contains(NOW));
        node.nowNanos++;
        assertTrue(messagesTo(B, node.heartbeatTick()).stream().allMatch(Heartbeat.class::isInstance));
        assertEquals(Optional.empty(), node.leader().transfer());
    }

    @Test
    void onlyAnotherVoterThatAnswersCanTakeOver() {
        SoloNode node = leading();
        node.nowNanos += SoloNode.LIMITS.electionTimeoutMinNanos();
        node.on(matched(B, 1));

        for (NodeId ineligible : List.of(A, C, D)) {
            transfer(node, ineligible);
            assertEquals(Optional.empty(), node.leader().transfer());
        }
        assertEquals(Optional.of(B), rules(node).bestSuccessor());
    }

    @Test
    void bestSuccessorHasTheHighestMatchIndex() {
        SoloNode node = leading();
        node.on(matched(B, 1));
        node.on(matched(C, 2));

        assertEquals(Optional.of(C), rules(node).bestSuccessor());
    }

    @Test
    void followerAcceptsTimeoutNowOnlyFromItsLeader() {
        SoloNode follower = SoloNode.following(B, 4, log(1, 2));

        follower.on(new TimeoutNow(4, C));
        follower.on(new TimeoutNow(3, B));
        assertInstanceOf(Follower.class, follower.state);
        Transition transition = follower.on(new TimeoutNow(4, B));

        assertInstanceOf(Candidate.class, follower.state);
        assertEquals(List.of(new RequestVote(5, A, follower.log.last(), true)), messagesTo(C, transition));
        assertEquals(List.of(), transition.sendNow(), "its own vote comes first");
    }

    @Test
    void transferVoteOverridesLeaderStickiness() {
        SoloNode follower = SoloNode.following(B, 4, log(1, 2));

        follower.on(new RequestVote(5, C, follower.log.last(), false));
        assertEquals(4, follower.state.term());
        Transition transition = follower.on(new RequestVote(5, C, follower.log.last(), true));

        assertEquals(List.of(new RequestVoteReply(5, A, true)), messagesTo(C, transition));
    }

    @Test
    void theLeaderItselfVotesForItsSuccessor() {
        SoloNode node = leading();

        Transition transition = node.on(new RequestVote(5, B, node.log.last(), true));

        assertInstanceOf(Follower.class, node.state);
        assertEquals(List.of(new RequestVoteReply(5, A, true)), messagesTo(B, transition));
    }

    @Test
    @DisplayName("B5 the transfer target skips pre-vote, and messages of the old leader do not stop it")
    void successorIgnoresMessagesOfTheOldLeader() {
        SoloNode successor = SoloNode.following(B, 4, log(1, 2));

        Transition standing = successor.on(new TimeoutNow(4, B));
        successor.on(new Heartbeat(4, B, 2, 0, false));
        successor.on(new AppendEntries(4, B, successor.log.last(), List.of(), 2));
        successor.on(new TimeoutNow(4, B));

        assertInstanceOf(RequestVote.class, messagesTo(C, standing).getFirst());
        assertInstanceOf(Candidate.class, successor.state);
        assertEquals(5, successor.state.term());
    }

    @Test
    @DisplayName("G3 TimeoutNow is not sent while a configuration is uncommitted or the target lacks it")
    void delaysTimeoutNowUntilTheTargetHasTheConfiguration() {
        SoloNode node = leading();
        node.on(matched(B, 3));
        node.on(matched(C, 3));
        node.assumeConfiguration(node.view.configuration().withLearners(Map.of(D, Member.UNKNOWN)));
        transfer(node, B);

        assertEquals(List.of(), messagesTo(B, held(node)), "neither committed nor there");
        node.persisted();
        assertEquals(List.of(), messagesTo(B, node.on(matched(C, 4))), "committed, and not there");
        assertEquals(List.of(NOW), messagesTo(B, node.on(matched(B, 4))));
    }

    @Test
    @DisplayName("G5 repeated transfer requests do not extend the deadline of the transfer in progress")
    void repeatedRequestDoesNotExtendTheDeadline() {
        SoloNode node = leading();
        node.on(matched(B, 2));
        transfer(node, B);
        held(node);
        RoleState.Transfer first = node.leader().transfer().orElseThrow();

        node.nowNanos += SoloNode.LIMITS.electionTimeoutMaxNanos() - 1;
        node.on(new HeartbeatReply(4, B, 0, false));
        node.on(new HeartbeatReply(4, C, 0, false));
        transfer(node, B);
        transfer(node, C);

        assertEquals(Optional.of(first), node.leader().transfer());
        assertEquals(Optional.of(B), rules(node).successor(Optional.of(B)), "joined");
        assertEquals(Optional.of(B), rules(node).successor(Optional.empty()), "joined");
        assertEquals(Optional.empty(), rules(node).successor(Optional.of(C)), "refused");
        node.nowNanos++;
        node.heartbeatTick();
        assertEquals(Optional.empty(), node.leader().transfer());
    }

    @Test
    @DisplayName("G5 after a transfer times out, commands have priority for as long as they were delayed")
    void timedOutTransferIsNotRetriedImmediately() {
        SoloNode node = leading();
        node.on(matched(B, 2));
        node.on(matched(C, 1));
        transfer(node, B);
        node.nowNanos += SoloNode.LIMITS.electionTimeoutMaxNanos();
        node.on(new HeartbeatReply(4, B, 0, false));
        node.on(new HeartbeatReply(4, C, 0, false));
        node.heartbeatTick();

        transfer(node, B);
        transfer(node, C);
        assertEquals(Optional.empty(), node.leader().transfer());
        assertEquals(
                Optional.of(C),
                rules(node).successor(Optional.empty()),
                "a leader that is shutting down need not wait, and does not retry b");

        node.nowNanos += SoloNode.LIMITS.electionTimeoutMaxNanos();
        node.on(new HeartbeatReply(4, B, 0, false));
        transfer(node, B);
        assertEquals(Optional.of(B), node.leader().transfer().map(RoleState.Transfer::target));
    }

    @Test
    @DisplayName("G5 after a transfer times out, a request without a target selects another node")
    void transferWithoutATargetSkipsTheBackoff() {
        SoloNode node = leading();
        node.on(matched(B, 2));
        node.on(matched(C, 1));
        transfer(node, B);
        node.nowNanos += SoloNode.LIMITS.electionTimeoutMaxNanos();
        node.on(new HeartbeatReply(4, B, 0, false));
        node.on(new HeartbeatReply(4, C, 0, false));
        node.heartbeatTick();

        Transition transition = node.transferToAnyVoter();

        assertEquals(Optional.empty(), transition.refusal());
        assertEquals(Optional.of(C), node.leader().transfer().map(RoleState.Transfer::target));
    }

    @Test
    void restartedTargetMustConfirmItsLogFirst() {
        SoloNode node = leading();
        node.on(matched(B, 3));
        node.peerRestarted(B);
        transfer(node, B);

        assertEquals(List.of(), messagesTo(B, held(node)));
        assertEquals(List.of(NOW), messagesTo(B, node.on(matched(B, 3))));
    }
}
