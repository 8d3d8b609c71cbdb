package org.uitto.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.core.Logs.at;
import static org.uitto.core.Logs.configured;
import static org.uitto.core.SoloNode.A;
import static org.uitto.core.SoloNode.B;
import static org.uitto.core.SoloNode.C;
import static org.uitto.core.SoloNode.D;
import static org.uitto.core.SoloNode.LIMITS;
import static org.uitto.core.SoloNode.THREE;
import static org.uitto.core.SoloNode.messagesTo;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.uitto.core.PeerMessage.AppendEntries;
import org.uitto.core.PeerMessage.AppendEntriesReply;
import org.uitto.core.PeerMessage.Matched;
import org.uitto.core.PeerMessage.RequestPreVote;
import org.uitto.core.PeerMessage.RequestVoteReply;
import org.uitto.core.PeerMessage.Stored;
import org.uitto.core.PeerMessage.TimeoutNow;
import org.uitto.core.RoleState.Candidate;
import org.uitto.core.RoleState.Follower;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.RoleState.PreCandidate;
import org.uitto.core.Transition.Refusal;
import org.uitto.log.Configuration;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogPosition;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.Payloads;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.StorageId;
import org.uitto.log.TermAndVote;

/**
 * Tests the leader's rules for membership changes (paper §6). Node a leads b and c in term 2; its log starts with a
 * configuration.
 */
class MembershipTest {
    private static final Member AT_D = Member.at("127.0.0.1:4");
    private static final StorageId OF_D = new StorageId(0xd);

    private final SoloNode leader =
            new SoloNode(A, THREE, configured(1), new Candidate(new TermAndVote(2, Optional.of(A)), 0, Set.of(A)));

    MembershipTest() {
        for (NodeId peer : List.of(B, C)) {
            leader.storages.started(peer, FakeStorageView.storageOf(peer), 1);
            leader.storages.save(leader.storages.record().withPeerIfAbsent(peer, FakeStorageView.storageOf(peer)));
        }
        leader.on(new RequestVoteReply(2, B, true));
    }

    /** The leader's own disk and {@code peers} have all of its log. */
    private void replicateAllTo(NodeId... peers) {
        leader.persisted();
        for (NodeId peer : peers) {
            leader.on(new AppendEntriesReply(
                    2, peer, new Matched(leader.log.last().index())));
        }
    }

    private Configuration configuration() {
        return leader.view.configuration();
    }

    private Transition change(MembershipChange change) {
        return leader.change(change);
    }

    private Optional<Refusal> refusalOf(MembershipChange change) {
        return new Membership(leader.view, leader.leader(), leader.nowNanos).refusalOf(change);
    }

    private static MembershipChange addD() {
        return MembershipChange.NONE.adding(D, AT_D);
    }

    @Test
    @DisplayName("E1 no change before an entry of the leader's own term is committed")
    void refusesAChangeBeforeAnEntryOfItsOwnTermIsCommitted() {
        assertTrue(refusalOf(addD()).orElseThrow().maySucceedLater());
        assertTrue(change(addD()).writes().isEmpty());

        replicateAllTo(B);

        assertEquals(Optional.empty(), refusalOf(addD()));
    }

    @Test
    @DisplayName("E5 one change in flight, on every path")
    void refusesAChangeWhileAnotherIsNotCommitted() {
        replicateAllTo(B, C);
        change(addD());

        assertTrue(refusalOf(MembershipChange.NONE.removing(C)).orElseThrow().maySucceedLater());
        leader.storages.started(D, OF_D, 1);
        Transition stored = leader.on(
                new AppendEntriesReply(2, D, new Stored(leader.log.last().index())));
        assertTrue(stored.writes().isEmpty(), "A rejoining node's storage is not admitted meanwhile");
    }

    @Test
    void newNodeCatchesUpAsLearnerAndIsPromotedAutomatically() {
        replicateAllTo(B, C);
        change(addD());
        assertEquals(Set.of(D), configuration().learners());
        assertEquals(Set.of(A, B, C, D), configuration().target());

        replicateAllTo(B);
        assertInstanceOf(AppendEntries.class, messagesTo(D, leader.replicate()).getFirst());
        leader.storages.started(D, OF_D, 1);
        leader.on(new AppendEntriesReply(2, D, new Stored(leader.log.last().index())));
        assertEquals(Optional.of(OF_D), configuration().storageOf(D));
        replicateAllTo(B);
        assertFalse(configuration().isJoint(), "It can vote only once it knows that it was admitted");
        leader.replicate();
        replicateAllTo(D);

        assertEquals(Set.of(A, B, C, D), configuration().voters());
        assertEquals(Set.of(A, B, C), configuration().outgoing());
        replicateAllTo(B, C);
        assertEquals(Set.of(A, B, C, D), configuration().voters());
        assertFalse(configuration().isJoint());
    }

    @Test
    void admittedLearnerIsProbedInAnIdleGroup() {
        replicateAllTo(B, C);
        change(addD());
        replicateAllTo(B);
        leader.storages.started(D, OF_D, 1);
        leader.on(new AppendEntriesReply(2, D, new Stored(leader.log.last().index())));
        replicateAllTo(B);
        leader.replicate();
        leader.on(new AppendEntriesReply(2, D, new Stored(leader.log.last().index())));
        assertTrue(messagesTo(D, leader.replicate()).isEmpty(), "It has all of the log");

        leader.on(new PeerMessage.HeartbeatReply(2, D, 0, false));

        assertInstanceOf(AppendEntries.class, messagesTo(D, leader.replicate()).getFirst());
    }

    @Test
    @DisplayName("E3 nothing is committed by one of the two majorities alone")
    void aJointConfigurationTakesBothMajorities() {
        replicateAllTo(B, C);
        leader.assumeConfiguration(configuration()
                .withLearners(Map.of(D, AT_D, SoloNode.E, Member.UNKNOWN))
                .jointWith(Set.of(A, D, SoloNode.E)));
        long committed = leader.leader().commitIndex();

        replicateAllTo(B, C);
        assertEquals(committed, leader.leader().commitIndex(), "Only the old majority has it");
    }

    @Test
    @DisplayName("E17 a node removed by an uncommitted configuration still campaigns (thesis §4.2.2)")
    void nodeWithUncommittedRemovalStillCampaigns() {
        SoloNode follower = SoloNode.follower(2, configured(1));
        follower.on(new AppendEntries(2, B, at(1, 1), List.of(), 1));
        follower.assumeConfiguration(Configuration.of(List.of(B, C)));

        assertInstanceOf(RoleState.PreCandidate.class, follower.stateAfterElectionTimeout());
    }

    @Test
    void nodeWithCommittedRemovalDoesNotCampaign() {
        SoloNode follower = SoloNode.follower(2, configured(1));
        follower.assumeConfiguration(Configuration.of(List.of(B, C)));
        follower.on(new AppendEntries(
                2, B, follower.log.last(), List.of(), follower.log.last().index()));

        assertInstanceOf(RoleState.Follower.class, follower.stateAfterElectionTimeout());
    }

    @Test
    @DisplayName("E4 a truncated configuration no longer applies")
    void followerRevertsATruncatedConfiguration() {
        SoloNode follower = SoloNode.follower(2, configured(1));
        Configuration added = follower.view.configuration().withLearners(Map.of(D, AT_D));
        follower.on(new AppendEntries(2, B, at(1, 1), List.of(Logs.configuration(at(2, 2), added)), 1));
        assertTrue(follower.view.configuration().isMember(D));

        follower.on(new AppendEntries(3, C, at(1, 1), List.of(Logs.batch(3, 2, 1)), 1));

        assertFalse(follower.view.configuration().isMember(D));
    }

    @Test
    @DisplayName("E7 a leader that is removed hands over once that is committed")
    void aRemovedLeaderLeadsUntilThatIsCommittedAndThenHandsOver() {
        replicateAllTo(B, C);
        change(MembershipChange.NONE.removing(A));
        replicateAllTo(B, C);
        assertTrue(configuration().isJoint());
        replicateAllTo(B, C);
        assertEquals(Set.of(B, C), configuration().voters());
        leader.heartbeatTick();
        assertEquals(Optional.empty(), leader.leader().transfer(), "It still leads: its removal is not committed");
        replicateAllTo(B, C);

        leader.heartbeatTick();
        assertTrue(leader.leader().transfer().isPresent());
        Transition held = leader.proposalsHeld();

        assertTrue(messagesTo(B, held).stream().anyMatch(TimeoutNow.class::isInstance)
                || messagesTo(C, held).stream().anyMatch(TimeoutNow.class::isInstance));
    }

    @Test
    void removedLeaderWithoutASuccessorStepsDown() {
        replicateAllTo(B, C);
        change(MembershipChange.NONE.removing(A));
        replicateAllTo(B, C);
        replicateAllTo(B, C);
        replicateAllTo(B, C);
        leader.nowNanos += LIMITS.electionTimeoutMinNanos();

        leader.heartbeatTick();

        assertInstanceOf(Follower.class, leader.state);
        assertInstanceOf(Follower.class, leader.stateAfterElectionTimeout(), "It is not a voter");
    }

    @Test
    @DisplayName("E8 a node that missed its removal is notified, and does not disrupt the group")
    void removedNodeThatCampaignsIsSentItsRemoval() {
        replicateAllTo(B, C);
        change(MembershipChange.NONE.removing(C));
        replicateAllTo(B);
        replicateAllTo(B);
        replicateAllTo(B);
        assertEquals(Set.of(A, B), configuration().voters());
        leader.nowNanos += LIMITS.electionTimeoutMaxNanos() - 1;
        replicateAllTo(B);
        leader.nowNanos += 1;
        leader.heartbeatTick();
        assertFalse(leader.leader().progress().containsKey(C), "It is unresponsive and no longer tracked");

        Transition asked = leader.on(new RequestPreVote(2, C, at(2, 3)));
        assertInstanceOf(Leader.class, leader.state);
        assertTrue(asked.next().term() == 2);
        assertInstanceOf(AppendEntries.class, messagesTo(C, leader.replicate()).getFirst());
        replicateAllTo(C);
        leader.heartbeatTick();

        assertFalse(leader.leader().progress().containsKey(C), "It knows of its removal and is no longer tracked");
    }

    @Test
    @DisplayName("E12 a learner never leads")
    void learnerNeverCampaigns() {
        Configuration group = Configuration.of(List.of(B, C)).withLearners(Map.of(A, Member.UNKNOWN));
        SoloNode learner = SoloNode.following(B, 2, Logs.log());
        learner.log.apply(new EntriesAppended(
                LogPosition.ZERO,
                List.of(new EntryBatch(at(2, 1), Payloads.single(EntryKind.CONFIGURATION, group.toBytes())))));
        learner.on(new PeerMessage.Heartbeat(2, B, 1, 0, false));

        learner.on(new TimeoutNow(2, B));
        assertInstanceOf(Follower.class, learner.state);
        learner.electionTimeout();
        assertInstanceOf(Follower.class, learner.state);
    }

    @Test
    @DisplayName("a learner that is being promoted campaigns: the only electable voter may need its vote")
    void learnerBeingPromotedCampaigns() {
        Configuration group = Configuration.of(List.of(B, C))
                .withLearners(Map.of(A, Member.UNKNOWN))
                .towards(Set.of(A, B));
        SoloNode learner = SoloNode.follower(2, Logs.log());
        learner.log.apply(new EntriesAppended(
                LogPosition.ZERO,
                List.of(new EntryBatch(at(1, 1), Payloads.single(EntryKind.CONFIGURATION, group.toBytes())))));

        learner.electionTimeout();
        assertInstanceOf(PreCandidate.class, learner.state);
        learner.on(new PeerMessage.RequestPreVoteReply(2, B, 2, true));
        assertInstanceOf(PreCandidate.class, learner.state, "its own vote does not count");
        learner.on(new PeerMessage.RequestPreVoteReply(2, C, 2, true));
        assertInstanceOf(Candidate.class, learner.state);
    }

    @Test
    @DisplayName("E11 a learner votes for a candidate that knows of its promotion")
    void aLearnerThatDoesNotKnowThatItWasPromotedVotes() {
        Configuration group = Configuration.of(List.of(B, C)).withLearners(Map.of(A, Member.UNKNOWN));
        SoloNode learner = SoloNode.follower(2, Logs.log());
        learner.log.apply(new EntriesAppended(
                LogPosition.ZERO,
                List.of(new EntryBatch(at(1, 1), Payloads.single(EntryKind.CONFIGURATION, group.toBytes())))));

        Transition asked = learner.on(new PeerMessage.RequestVote(3, B, at(2, 5), false));

        assertEquals(List.of(new RequestVoteReply(3, A, true)), messagesTo(B, asked));
    }

    @Test
    @DisplayName("E14 a change that would lose the quorum is refused unless forced")
    void refusesToRemoveALiveNodeWhileAnotherIsDead() {
        replicateAllTo(B, C);
        leader.nowNanos += LIMITS.electionTimeoutMaxNanos();
        replicateAllTo(B);

        Refusal refusal = refusalOf(MembershipChange.NONE.removing(B)).orElseThrow();
        assertFalse(refusal.maySucceedLater());
        assertTrue(refusal.reason().contains("[a, c]"), refusal.reason());
        assertEquals(
                Optional.empty(), refusalOf(MembershipChange.NONE.removing(B).byForce()));
        assertEquals(Optional.empty(), refusalOf(MembershipChange.NONE.removing(C)));
        assertEquals(
                Optional.empty(),
                refusalOf(MembershipChange.NONE.removing(C).adding(D, AT_D)),
                "The dead one is replaced");
    }

    /** Found by seed 12774: the remaining voter was rejoining, and the new leader did not know that yet. */
    @Test
    void remainingVotersMustHaveRepliedToThisLeader() {
        replicateAllTo(B);

        Refusal tooSoon = refusalOf(MembershipChange.NONE.removing(B)).orElseThrow();

        assertTrue(tooSoon.maySucceedLater());
        replicateAllTo(C);
        assertEquals(Optional.empty(), refusalOf(MembershipChange.NONE.removing(B)));
    }

    @Test
    void refusesInvalidChanges() {
        replicateAllTo(B, C);

        assertFalse(refusalOf(MembershipChange.NONE.removing(D)).orElseThrow().maySucceedLater());
        assertFalse(refusalOf(MembershipChange.NONE.promoting(D)).orElseThrow().maySucceedLater());
        MembershipChange all = MembershipChange.NONE.removing(A).removing(B).removing(C);
        assertFalse(refusalOf(all).orElseThrow().maySucceedLater());
    }

    @Test
    @DisplayName("E16 follower progress is kept when members change")
    void progressIsKeptWhenMembersChange() {
        replicateAllTo(B, C);
        Progress before = leader.progressOf(B);

        change(addD());

        assertEquals(before, leader.progressOf(B));
        assertEquals(0, leader.progressOf(D).matchIndex());
    }

    @Test
    void aCandidateAsksBothMajorities() {
        SoloNode candidate =
                new SoloNode(A, THREE, configured(1), new Candidate(new TermAndVote(2, Optional.of(A)), 0, Set.of(A)));
        candidate.log.apply(new EntriesAppended(
                at(1, 1),
                List.of(Logs.configuration(
                        at(1, 2),
                        candidate
                                .view
                                .configuration()
                                .withLearners(Map.of(D, AT_D))
                                .jointWith(Set.of(C, D))))));
        candidate.storages.started(B, FakeStorageView.storageOf(B), 1);
        candidate.storages.started(C, FakeStorageView.storageOf(C), 1);

        candidate.on(new RequestVoteReply(2, B, true));
        assertInstanceOf(Candidate.class, candidate.state, "The old majority alone cannot elect a leader");
        candidate.on(new RequestVoteReply(2, C, true));
        assertInstanceOf(Candidate.class, candidate.state, "One of two is no majority");
        candidate.on(new RequestVoteReply(2, D, true));

        assertInstanceOf(Leader.class, candidate.state);
    }

    @Test
    @DisplayName("E5 no change starts or continues during a leadership transfer")
    void refusesChangesDuringALeadershipTransfer() {
        replicateAllTo(B, C);
        leader.transferTo(B);

        assertTrue(refusalOf(addD()).orElseThrow().maySucceedLater());
        assertTrue(change(addD()).writes().isEmpty());

        leader.nowNanos += LIMITS.electionTimeoutMaxNanos() - 1;
        replicateAllTo(B, C);
        leader.nowNanos += 1;
        leader.heartbeatTick(); // The transfer has timed out.
        assertEquals(Optional.empty(), refusalOf(addD()));
    }

    @Test
    @DisplayName("E22 a node cannot use another member's address, in any spelling, unless that member leaves")
    void refusesAnAddressThatAnotherMemberHas() {
        replicateAllTo(B, C);
        change(addD());
        replicateAllTo(B, C);
        NodeId x = new NodeId("x");

        Refusal refusal = refusalOf(MembershipChange.NONE.adding(x, Member.at("LOCALHOST:4")))
                .orElseThrow();
        assertFalse(refusal.maySucceedLater());
        assertTrue(refusal.reason().startsWith("LOCALHOST:4 is the address of d"), refusal.reason());
        MembershipChange both = MembershipChange.NONE
                .addingLearner(x, Member.at("127.0.0.1:9"))
                .adding(SoloNode.E, Member.at("127.0.0.1:9"));
        assertFalse(refusalOf(both).orElseThrow().maySucceedLater());
        assertEquals(Optional.empty(), refusalOf(addD()), "d may be named again");
        assertEquals(Optional.empty(), refusalOf(MembershipChange.NONE.replacing(D, x, AT_D)));
    }

    @Test
    @DisplayName("E22 a node ignores its own messages when they reach it under another name")
    void ignoresItsOwnMessages() {
        replicateAllTo(B, C);
        Leader before = leader.leader();

        leader.on(new AppendEntries(2, A, leader.log.last(), List.of(), 1));
        leader.on(new PeerMessage.Heartbeat(2, A, 1, 0, false));
        leader.on(new PeerMessage.InstallSnapshot(2, A, new SnapshotInfo(at(1, 1), configuration(), 1, 1)));
        leader.on(new PeerMessage.RequestVote(9, A, at(9, 9), true));

        assertEquals(before, leader.state);
    }
}
