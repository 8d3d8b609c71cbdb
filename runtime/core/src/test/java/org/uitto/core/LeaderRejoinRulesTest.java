package org.uitto.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.core.FakeStorageView.storageOf;
import static org.uitto.core.Logs.at;
import static org.uitto.core.Logs.configured;
import static org.uitto.core.Logs.log;
import static org.uitto.core.SoloNode.A;
import static org.uitto.core.SoloNode.B;
import static org.uitto.core.SoloNode.C;
import static org.uitto.core.SoloNode.THREE;
import static org.uitto.core.SoloNode.candidate;
import static org.uitto.core.SoloNode.messagesTo;
import static org.uitto.core.SoloNode.preCandidate;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.uitto.core.PeerMessage.AppendEntriesReply;
import org.uitto.core.PeerMessage.Conflict;
import org.uitto.core.PeerMessage.HeartbeatReply;
import org.uitto.core.PeerMessage.Hello;
import org.uitto.core.PeerMessage.HelloReply;
import org.uitto.core.PeerMessage.Matched;
import org.uitto.core.PeerMessage.RequestPreVoteReply;
import org.uitto.core.PeerMessage.RequestVoteReply;
import org.uitto.core.PeerMessage.Stored;
import org.uitto.core.Progress.Trust;
import org.uitto.core.RoleState.Candidate;
import org.uitto.core.RoleState.Follower;
import org.uitto.core.RoleState.PreCandidate;
import org.uitto.log.Configuration;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.StorageId;
import org.uitto.log.StoredSnapshot;
import org.uitto.log.internal.NodeIncarnation;

/**
 * Tests how leaders and candidates treat a peer whose storage has changed, and how a leader readmits it; scenario A15.
 */
class LeaderRejoinRulesTest {
    private static final StorageId NEW = new StorageId(77);

    private static AppendEntriesReply matched(long term, NodeId from, long index) {
        return new AppendEntriesReply(term, from, new Matched(index));
    }

    private static AppendEntriesReply stored(long term, NodeId from, long index) {
        return new AppendEntriesReply(term, from, new Stored(index));
    }

    /** Leader of term 4; b and c have reported the storages that the configuration (entry 1) names. */
    private static SoloNode leading() {
        SoloNode node = new SoloNode(A, THREE, configured(1, 2, 2), SoloNode.follower(4, log()).state);
        node.storages.started(B, storageOf(B), 1);
        node.storages.started(C, storageOf(C), 1);
        node.storages.save(
                node.storages.record().withPeerIfAbsent(B, storageOf(B)).withPeerIfAbsent(C, storageOf(C)));
        node.state = new Candidate(node.state.current().votingFor(A), 0, java.util.Set.of(A));
        node.on(new RequestVoteReply(4, B, true));
        node.persisted();
        return node;
    }

    @Test
    @DisplayName("A15 a vote from a storage that the group does not know is not counted")
    void voteFromAnUnknownStorageIsNotCounted() {
        SoloNode node = candidate(4, THREE, configured(1, 2));
        node.storages.started(B, NEW, 1);

        node.on(new RequestVoteReply(4, B, true));
        assertInstanceOf(Candidate.class, node.state);

        SoloNode other = preCandidate(4, THREE, configured(1, 2));
        other.storages.started(B, NEW, 1);
        other.on(new RequestPreVoteReply(4, B, 4, true));
        assertInstanceOf(PreCandidate.class, other.state);
    }

    @Test
    @DisplayName("A15 entries stored by a rejoining node do not count towards a commit")
    void rejoiningNodeDoesNotCountTowardsACommit() {
        SoloNode node = leading();
        node.peerRestartedOn(C, NEW);

        Transition told = node.on(stored(4, C, 4));

        assertEquals(0, node.state.commitIndex());
        assertEquals(Trust.NEWCOMER, node.progressOf(C).trust());
        assertEquals(List.of(), told.writes(), "it admits no node before it has committed an entry of its own term");
    }

    @Test
    @DisplayName("A15 a leader readmits a node by an entry that a quorum commits without that node")
    void leaderReadmitsARejoiningNode() {
        SoloNode node = leading();
        node.on(matched(4, B, 4));
        assertEquals(4, node.state.commitIndex());
        node.peerRestartedOn(C, NEW);

        Transition told = node.on(stored(4, C, 4));
        EntriesAppended entry = (EntriesAppended) told.writes().getFirst();
        Configuration next =
                Configuration.ofBytes(entry.batches().getFirst().payloads().firstBody());
        assertEquals(Optional.of(NEW), next.storageOf(C));
        assertEquals(Optional.of(storageOf(B)), next.storageOf(B));

        assertEquals(List.of(), node.on(stored(4, C, 5)).writes(), "one at a time");
        node.persisted();
        assertEquals(4, node.state.commitIndex(), "neither does c's copy help to commit it");
        node.on(matched(4, B, 5));
        assertEquals(5, node.state.commitIndex());
        node.on(matched(4, C, 5));
        assertEquals(Trust.COUNTS, node.progressOf(C).trust());
    }

    @Test
    @DisplayName("A15 a leader that could not readmit a node yet does so on its next hello")
    void leaderRetriesReadmissionOnTheNextHello() {
        SoloNode node = leading();
        node.peerRestartedOn(C, NEW);
        NodeIncarnation start = node.storages.latestStart(C).orElseThrow();
        assertEquals(List.of(), node.on(new Hello(4, C, start)).writes(), "nothing of it is stored there");
        assertEquals(List.of(), node.on(stored(4, C, 4)).writes(), "nothing of this term is committed");
        node.on(matched(4, B, 4));

        Transition greeted = node.on(new Hello(4, C, start));

        assertInstanceOf(EntriesAppended.class, greeted.writes().getFirst());
        assertEquals(1, messagesTo(C, greeted).size());
    }

    @Test
    @DisplayName("A15 the progress of a peer is reset when its storage changes")
    void progressIsResetWhenAPeersStorageChanges() {
        SoloNode node = leading();
        node.on(matched(4, C, 3));

        node.peerRestartedOn(C, NEW);

        assertEquals(0, node.progressOf(C).matchIndex());
        node.on(matched(4, B, 3));
        assertEquals(0, node.state.commitIndex());
    }

    @Test
    @DisplayName("A15 a rejoining node does not count for check-quorum")
    void rejoiningNodeDoesNotCountForCheckQuorum() {
        SoloNode node = leading();
        node.peerRestartedOn(C, NEW);
        node.nowNanos += SoloNode.LIMITS.electionTimeoutMaxNanos();
        node.on(stored(4, C, 1));
        node.on(new HeartbeatReply(4, C, 0, false));

        Transition tick = node.heartbeatTick();

        assertInstanceOf(Follower.class, node.state);
        assertEquals(Transition.ElectionTimer.RESTART, tick.timer());
    }

    @Test
    @DisplayName("A15 a follower that has lost acknowledged entries in a restart is notified, and no longer counts")
    void followerThatLostEntriesIsNotified() {
        SoloNode node = leading();
        node.on(matched(4, C, 4));
        node.storages.started(C, storageOf(C), 2);
        node.peerRestarted(C);
        assertEquals(Trust.RESTARTED, node.progressOf(C).trust());

        Transition refused = node.on(new AppendEntriesReply(4, C, new Conflict(4, new LogPosition(1, 2))));

        assertEquals(Trust.FORGETFUL, node.progressOf(C).trust());
        HelloReply reply = (HelloReply) messagesTo(C, refused).getFirst();
        assertTrue(reply.forgotten());
        node.on(matched(4, C, 4));
        assertEquals(Trust.FORGETFUL, node.progressOf(C).trust(), "until it shows another storage");
        assertEquals(4, node.state.commitIndex(), "which was committed with it when it still had it");
    }

    @Test
    @DisplayName("A15 a follower that has everything after its start counts as before")
    void aFollowerThatHasEverythingCountsAsBefore() {
        SoloNode node = leading();
        node.on(matched(4, C, 3));
        node.peerRestarted(C);

        node.on(matched(4, C, 4));

        assertEquals(Trust.COUNTS, node.progressOf(C).trust());
        assertEquals(4, node.state.commitIndex());
    }

    @Test
    @DisplayName("D2 a readmission that was never committed has no effect once a snapshot took the log's place")
    void snapshotDiscardsAnUncommittedReadmission() {
        SoloNode node = leading();
        Configuration committed = node.view.configuration();
        node.on(matched(4, B, 4));
        node.peerRestartedOn(C, NEW);
        node.on(stored(4, C, 4));
        assertEquals(Optional.of(NEW), node.view.configuration().storageOf(C), "in force, though not committed");
        node.on(new AppendEntriesReply(5, B, new Conflict(5, at(4, 4))));
        SnapshotInfo theirs = SnapshotInfo.of(at(5, 7), committed, new byte[1]);

        node.snapshotFetched(new StoredSnapshot(theirs, 0, 1));

        assertEquals(committed, node.view.configuration());
        node.state = new Candidate(node.state.current().atLeast(6).votingFor(A), 7, java.util.Set.of(A));
        node.on(new RequestVoteReply(6, C, true));
        assertInstanceOf(Candidate.class, node.state, "c's new storage has no vote");
        node.storages.started(C, storageOf(C), 9);
        node.on(new RequestVoteReply(6, C, true));
        assertInstanceOf(RoleState.Leader.class, node.state, "the one that the group knows has");
    }

    @Test
    @DisplayName("B1 a leader that sees a later term starts its election timer")
    void aLeaderThatStepsDownSetsItsElectionTimer() {
        SoloNode node = leading();

        Transition deposed = node.on(new AppendEntriesReply(5, C, new Conflict(3, at(0, 0))));

        assertInstanceOf(Follower.class, node.state);
        assertEquals(Transition.ElectionTimer.RESTART, deposed.timer());
    }
}
