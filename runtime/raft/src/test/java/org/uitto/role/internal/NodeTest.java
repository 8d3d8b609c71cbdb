package org.uitto.role.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;
import static org.uitto.role.internal.NodeFixture.A;
import static org.uitto.role.internal.NodeFixture.B;
import static org.uitto.role.internal.NodeFixture.C;
import static org.uitto.role.internal.NodeFixture.ELECTION_TIMEOUT;
import static org.uitto.role.internal.NodeFixture.TIMEOUT;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.core.PeerMessage.AppendEntries;
import org.uitto.core.PeerMessage.AppendEntriesReply;
import org.uitto.core.PeerMessage.Conflict;
import org.uitto.core.PeerMessage.Heartbeat;
import org.uitto.core.PeerMessage.HeartbeatReply;
import org.uitto.core.PeerMessage.Matched;
import org.uitto.core.PeerMessage.RequestPreVote;
import org.uitto.core.PeerMessage.RequestPreVoteReply;
import org.uitto.core.PeerMessage.RequestVote;
import org.uitto.core.PeerMessage.RequestVoteReply;
import org.uitto.internal.testing.ScriptedJournal.Treatment;
import org.uitto.log.Configuration;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.LogMutation.Started;
import org.uitto.log.LogMutation.TermAndVoteSaved;
import org.uitto.log.LogPosition;
import org.uitto.log.Member;
import org.uitto.log.Payloads;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.StoredSnapshot;
import org.uitto.log.TermAndVote;
import org.uitto.log.store.SnapshotBytes;
import org.uitto.log.store.SnapshotDraft;
import org.uitto.log.store.SnapshotNotice;
import org.uitto.log.store.SnapshotTransfer;
import org.uitto.role.DiskStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.role.PeerStatus;
import org.uitto.role.internal.NodeFixture.Sent;
import org.uitto.role.internal.RaftInput.ConfirmReads;
import org.uitto.role.internal.RaftInput.PeerCrashed;
import org.uitto.role.internal.RaftInput.Propose;
import org.uitto.role.internal.RaftInput.SnapshotTaken;
import org.uitto.role.internal.RaftInput.StateMachineFailed;
import org.uitto.role.internal.StateMachineNotification.Committed;
import org.uitto.role.internal.StateMachineNotification.LeaderChanged;
import org.uitto.role.internal.StateMachineNotification.LeadershipGained;
import org.uitto.role.internal.StateMachineNotification.ParticipationEnded;
import org.uitto.role.internal.StateMachineNotification.ReadsReady;
import org.uitto.role.internal.StateMachineNotification.SnapshotEnded;
import org.uitto.role.internal.StateMachineNotification.StateReplaced;

/**
 * Tests what the role behaviors add to the rules: persisting before sending, dropping stale messages, and halting on
 * failure.
 */
class NodeTest {
    private static final RequestVote CANDIDATE_B = new RequestVote(1, B, LogPosition.ZERO, false);

    static EntryBatch entry(long term, long index) {
        return new EntryBatch(new LogPosition(term, index), Payloads.single(EntryKind.EVENTS, new byte[] {1}));
    }

    static AppendEntries append(long term, LogPosition prev, EntryBatch... batches) {
        return new AppendEntries(term, B, prev, List.of(batches), 0);
    }

    /** Node a of three, elected in term 1 by b; its no-op is sent and durable. */
    private static NodeFixture leading() {
        return leading(Duration.ZERO);
    }

    static NodeFixture leading(Duration quiesceAfter) {
        NodeFixture fixture = new NodeFixture(A, B, C)
                .quiescingAfter(quiesceAfter)
                .withStored()
                .start()
                .recovered();
        fixture.electionTimeout();
        fixture.sent(RequestPreVote.class);
        fixture.sent(RequestPreVote.class);
        fixture.receive(1, new RequestPreVoteReply(0, B, 0, true));
        fixture.sent(RequestVote.class);
        fixture.sent(RequestVote.class);
        fixture.receive(1, new RequestVoteReply(1, B, true));
        fixture.sent(AppendEntries.class);
        fixture.sent(AppendEntries.class);
        fixture.stateMachine.expectMessageClass(LeaderChanged.class, TIMEOUT);
        fixture.stateMachine.expectMessageClass(LeadershipGained.class, TIMEOUT);
        return fixture;
    }

    private static EntryBatch configuration(long index, Configuration members) {
        return new EntryBatch(new LogPosition(1, index), Payloads.single(EntryKind.CONFIGURATION, members.toBytes()));
    }

    /** A former voter has the log from its start, so it could catch up and be promoted without having the state. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLearnerWithoutASnapshotAcknowledgesOnlyIfTheLogDeterminesTheState(boolean inheritsState) {
        try (NodeFixture fixture = new NodeFixture(A, B, C)
                .inheritingState(inheritsState)
                .withStored()
                .start()
                .recovered()) {
            Configuration others = Configuration.of(List.of(B, C));
            fixture.receive(1, append(1, LogPosition.ZERO, entry(1, 1), configuration(2, others)));
            assertEquals(new Matched(2), fixture.sent(AppendEntriesReply.class).outcome());

            Configuration readded = others.withLearners(Map.of(A, Member.at("a:1")));
            fixture.receive(1, append(1, new LogPosition(1, 2), configuration(3, readded)));
            fixture.receive(1, append(1, new LogPosition(1, 9), entry(1, 10)));

            if (!inheritsState) {
                assertEquals(
                        new Matched(3), fixture.sent(AppendEntriesReply.class).outcome());
            }
            assertInstanceOf(
                    Conflict.class, fixture.sent(AppendEntriesReply.class).outcome());
            assertEquals(3, fixture.status().log().durableIndex());
        }
    }

    /** The leader sends such a learner no further entries until it has a snapshot. */
    @Test
    void aNodeWithoutASnapshotFetchesAStateBeyondItsLogOnlyFromItsLeader(@TempDir Path folder) {
        try (NodeFixture fixture = NodeFixture.withSnapshotsIn(folder, A, B, C)
                .inheritingState(true)
                .withStored()
                .start()
                .recovered()) {
            fixture.receive(1, append(1, LogPosition.ZERO, entry(1, 1)));
            var snapshot = new SnapshotInfo(new LogPosition(1, 9), Configuration.of(List.of(A, B, C)), 100, 0);

            fixture.node().tell(new RaftInput.ReplaceState(snapshot, C));
            fixture.node().tell(new RaftInput.ReplaceState(snapshot, B));

            fixture.transfers.expectMessage(TIMEOUT, Map.entry(B, new SnapshotTransfer.FetchChunk(A, snapshot, 0)));
        }
    }

    /** The state machine has started that snapshot before the older one of a peer has replaced its state. */
    @Test
    void discardsASnapshotOfAStateThatWasReplaced(@TempDir Path folder) {
        try (NodeFixture fixture = NodeFixture.withSnapshotsIn(folder, A, B, C)
                .withStored()
                .start()
                .recovered()) {
            fixture.receive(1, new AppendEntries(1, B, LogPosition.ZERO, List.of(entry(1, 1), entry(1, 2)), 2));
            fixture.awaitCommitted(2);
            ByteString state = ByteString.fromString("state");
            var theirs = SnapshotInfo.of(new LogPosition(1, 1), Configuration.of(List.of(A, B, C)), state.toArray());
            fixture.node().tell(new RaftInput.ReplaceState(theirs, B));
            fixture.transfers.expectMessage(TIMEOUT, Map.entry(B, new SnapshotTransfer.FetchChunk(A, theirs, 0)));
            var fetched = new SnapshotNotice.Fetched(new StoredSnapshot(theirs, 0, 64), new SnapshotBytes.Held(state));
            fixture.node().tell(new RaftInput.SnapshotChanged(fetched));
            assertEquals(1, fixture.awaitNotice(StateReplaced.class).restored().generation());

            fixture.node().tell(new SnapshotTaken(2, SnapshotDraft.of(state), 0));
            assertEquals(
                    Optional.of("a newer snapshot arrived from the leader meanwhile"),
                    fixture.awaitNotice(SnapshotEnded.class).trouble());
        }
    }

    @Test
    void ignoresLateMessagesOfACrashedLeader() {
        try (NodeFixture fixture = new NodeFixture(A, B, C).withStored().start().recovered()) {
            fixture.receive(1, append(1, LogPosition.ZERO, entry(1, 1)));
            fixture.sent(AppendEntriesReply.class);

            fixture.node().tell(new PeerCrashed(B));
            fixture.receive(1, append(1, new LogPosition(1, 1), entry(1, 2)));

            assertEquals(Optional.empty(), fixture.status().leader());
            fixture.pass(ELECTION_TIMEOUT.dividedBy(5));
            fixture.sent(RequestPreVote.class);
            fixture.sent(RequestPreVote.class);
            fixture.pass(ELECTION_TIMEOUT.minusSeconds(3));
            assertEquals(Role.PRE_CANDIDATE, fixture.status().role());
            fixture.pass(Duration.ofSeconds(1));
            fixture.receive(1, new Heartbeat(1, B, 0, 1, true));
            assertEquals(Optional.of(B), fixture.status().leader(), "the crash notice was wrong");
        }
    }

    @Test
    @DisplayName("A1 A3 a vote is sent when it is durable, and never before")
    void neverSendsAVoteBeforeItIsDurable() {
        try (NodeFixture fixture = new NodeFixture(A, B, C).withStored().start().recovered()) {
            fixture.journal.treatWritesWith(Treatment.HOLD);
            fixture.receive(1, CANDIDATE_B);
            fixture.awaitHeldWrites(1);
            fixture.receive(1, CANDIDATE_B);
            fixture.assertNothingSent();

            fixture.journal.release();

            assertEquals(new Sent(B, 1, new RequestVoteReply(1, A, true)), fixture.sent());
            assertEquals(new Sent(B, 1, new RequestVoteReply(1, A, true)), fixture.sent());
        }
    }

    @Test
    @DisplayName("A1 a candidate asks for votes only once its own is durable")
    void aCandidateAsksOnlyOnceItsOwnVoteIsDurable() {
        try (NodeFixture fixture = new NodeFixture(A, B, C).withStored().start().recovered()) {
            fixture.electionTimeout();
            fixture.sent(RequestPreVote.class);
            fixture.sent(RequestPreVote.class);
            fixture.journal.treatWritesWith(Treatment.HOLD);

            fixture.receive(1, new RequestPreVoteReply(0, B, 0, true));
            fixture.awaitHeldWrites(1);
            fixture.assertNothingSent();
            assertEquals(Role.CANDIDATE, fixture.status().role());
            fixture.journal.release();

            assertEquals(1, fixture.sent(RequestVote.class).term());
        }
    }

    @Test
    void heartbeatReplyWaitsOnlyForTheTermToBeDurable() {
        try (NodeFixture fixture = new NodeFixture(A, B, C).withStored().start().recovered()) {
            fixture.journal.treatWritesWith(Treatment.HOLD);
            fixture.receive(1, append(3, LogPosition.ZERO, entry(3, 1)));
            fixture.receive(1, new Heartbeat(3, B, 0, 1, true));
            fixture.awaitHeldWrites(1);
            fixture.assertNothingSent();
            fixture.journal.release();
            // The reply to the heartbeat waited for the term, the acknowledgement for the entry in the same write.
            fixture.sent();
            fixture.sent();

            fixture.journal.treatWritesWith(Treatment.HOLD);
            fixture.receive(1, append(3, new LogPosition(3, 1), entry(3, 2)));
            fixture.awaitHeldWrites(1);
            fixture.receive(1, new Heartbeat(3, B, 0, 2, true));

            assertEquals(new HeartbeatReply(3, A, 2, true), fixture.sent().message());
            fixture.assertNothingSent();
            fixture.journal.release();
            assertEquals(
                    new AppendEntriesReply(3, A, new Matched(2)), fixture.sent().message());
        }
    }

    @Test
    @DisplayName("C4 acknowledgements that wait for the same write are merged")
    void mergesAcknowledgementsOfOneWrite() {
        try (NodeFixture fixture = new NodeFixture(A, B, C).withStored().start().recovered()) {
            fixture.receive(1, append(3, LogPosition.ZERO, entry(3, 1)));
            assertEquals(
                    new AppendEntriesReply(3, A, new Matched(1)), fixture.sent().message());
            fixture.journal.treatWritesWith(Treatment.HOLD);
            fixture.receive(1, append(3, new LogPosition(3, 1), entry(3, 2)));
            fixture.awaitHeldWrites(1);
            fixture.receive(1, append(3, new LogPosition(3, 2), entry(3, 3)));
            fixture.receive(1, append(3, new LogPosition(3, 3), entry(3, 4)));
            fixture.receive(1, append(3, LogPosition.ZERO, entry(3, 1)));
            fixture.receive(1, append(3, new LogPosition(3, 4), entry(3, 5)));
            fixture.assertNothingSent();

            fixture.journal.release();

            assertEquals(
                    new AppendEntriesReply(3, A, new Matched(2)), fixture.sent().message());
            assertEquals(
                    new AppendEntriesReply(3, A, new Matched(4)), fixture.sent().message());
            assertEquals(
                    new AppendEntriesReply(3, A, new Matched(5)), fixture.sent().message());
            fixture.assertNothingSent();
        }
    }

    @Test
    @DisplayName("K1 messages of a peer's earlier incarnation are ignored")
    void ignoresMessagesOfAnEarlierIncarnation() {
        try (NodeFixture fixture = leading()) {
            fixture.receive(5, new HeartbeatReply(1, B, 0, false));

            fixture.receive(4, new AppendEntriesReply(9, B, new Matched(1)));
            fixture.receive(4, new AppendEntriesReply(1, B, new Matched(1)));

            GroupStatus status = fixture.status();
            assertEquals(Role.LEADER, status.role());
            assertEquals(1, status.term());
            assertEquals(0, status.commitIndex());
            fixture.receive(5, new AppendEntriesReply(1, B, new Matched(1)));
            fixture.awaitCommitted(1); // Needs its own write, which may still be in progress.
        }
    }

    @Test
    @DisplayName("C10 K1 in-flight entries are resent to a restarted peer")
    void resendsEntriesToARestartedPeer() {
        try (NodeFixture fixture = leading()) {
            fixture.receive(5, new HeartbeatReply(1, C, 0, false));
            fixture.assertNothingSent();

            fixture.receive(6, new HeartbeatReply(1, C, 0, false));

            Sent again = fixture.sent();
            assertEquals(C, again.to());
            assertInstanceOf(AppendEntries.class, again.message());
        }
    }

    @Test
    @DisplayName("A11 K1 a node starts as a follower of the saved term, with a new incarnation")
    void eachStartIsAFollowerOfTheSavedTerm() {
        TermAndVote saved = new TermAndVote(6, Optional.of(A));
        try (NodeFixture fixture = new NodeFixture(A, B, C)
                .withStored(new Started(3, 3), new TermAndVoteSaved(saved))
                .start()
                .recovered()) {
            GroupStatus status = fixture.status();

            assertEquals(Role.FOLLOWER, status.role());
            assertEquals(6, status.term());
            assertEquals(4, status.incarnation());
            fixture.receive(1, new RequestVote(6, B, new LogPosition(9, 9), false));
            assertEquals(new Sent(B, 4, new RequestVoteReply(6, A, false)), fixture.sent());
        }
    }

    @Test
    @DisplayName("A2 H1 K6 a node whose log fails stops voting and acknowledging, and reports why")
    void nodeHaltsWhenItsLogFails() {
        try (NodeFixture fixture = new NodeFixture(A, B, C).withStored().start().recovered()) {
            fixture.journal.treatWritesWith(Treatment.FAIL);
            fixture.receive(1, CANDIDATE_B);
            fixture.stateMachine.expectMessageClass(LeaderChanged.class, TIMEOUT);
            fixture.stateMachine.expectMessageClass(LeaderChanged.class, TIMEOUT);
            ParticipationEnded ended = fixture.stateMachine.expectMessageClass(ParticipationEnded.class, TIMEOUT);
            assertTrue(ended.reason().contains("the disk is gone"), ended.reason());

            fixture.journal.treatWritesWith(Treatment.STORE);
            fixture.receive(1, CANDIDATE_B);
            fixture.receive(1, new RequestVote(7, C, LogPosition.ZERO, false));
            fixture.receive(1, new RequestPreVote(7, C, LogPosition.ZERO));
            fixture.receive(1, append(7, LogPosition.ZERO, entry(7, 1)));
            fixture.receive(1, new Heartbeat(7, B, 0, 0, true));
            fixture.electionTimeout();

            fixture.assertNothingSent();
            GroupStatus status = fixture.status();
            assertEquals(Role.HALTED, status.role());
            assertEquals(Optional.of(ended.reason()), status.trouble());
            assertEquals(ended.reason(), fixture.halted.get());
        }
    }

    @Test
    @DisplayName("C23 a leader whose own write fails halts")
    void leaderHaltsWhenItsOwnWriteFails() {
        try (NodeFixture fixture = leading()) {
            fixture.journal.treatWritesWith(Treatment.REJECT);
            fixture.node().tell(new Propose(1, Payloads.single(EntryKind.EVENTS, new byte[] {1})));

            fixture.stateMachine.expectMessage(TIMEOUT, new LeaderChanged(1, Optional.empty()));
            fixture.stateMachine.expectMessageClass(ParticipationEnded.class, TIMEOUT);
            assertEquals(Role.HALTED, fixture.status().role());
        }
    }

    @Test
    @DisplayName("H16 a node with an unreadable log halts, and reports why")
    void nodeHaltsWhenItsLogIsUnreadable() {
        try (NodeFixture fixture = new NodeFixture(A, B, C).withStored(new Started(1, 1))) {
            fixture.journal.failReplays(new IllegalStateException("record 7 is damaged"));
            fixture.start();
            ParticipationEnded ended = fixture.stateMachine.expectMessageClass(ParticipationEnded.class, TIMEOUT);
            assertTrue(ended.reason().contains("record 7 is damaged"), ended.reason());

            fixture.receive(1, CANDIDATE_B);

            fixture.assertNothingSent();
            assertEquals(Role.HALTED, fixture.status().role());
        }
    }

    @Test
    @DisplayName("A16 two leaders of one term halt the node that sees them, loudly")
    void twoLeadersOfOneTermHaltTheNode() {
        try (NodeFixture fixture = new NodeFixture(A, B, C).withStored().start().recovered()) {
            fixture.receive(1, new Heartbeat(3, B, 0, 0, true));
            fixture.sent(HeartbeatReply.class);

            fixture.receive(1, new Heartbeat(3, C, 0, 0, true));

            GroupStatus status = fixture.status();
            assertEquals(Role.HALTED, status.role());
            assertTrue(status.trouble().orElseThrow().contains("both b and c lead term 3"));
            fixture.assertNothingSent();
        }
    }

    @Test
    @DisplayName("C26 a failed state machine halts its node")
    void failedStateMachineHaltsItsNode() {
        try (NodeFixture fixture = leading()) {
            fixture.node().tell(new StateMachineFailed("no class for that event", Optional.empty()));

            fixture.stateMachine.expectMessage(TIMEOUT, new LeaderChanged(1, Optional.empty()));
            fixture.stateMachine.expectMessage(TIMEOUT, new ParticipationEnded("no class for that event"));
        }
    }

    @Test
    void deliversCommittedEntriesOnceAndInOrder() {
        try (NodeFixture fixture = new NodeFixture(A, B, C).withStored().start().recovered()) {
            fixture.receive(1, append(3, LogPosition.ZERO, entry(3, 1), entry(3, 2), entry(3, 3)));
            fixture.stateMachine.expectMessage(TIMEOUT, new LeaderChanged(3, Optional.of(B)));
            fixture.receive(1, new Heartbeat(3, B, 2, 0, false));
            fixture.stateMachine.expectMessage(TIMEOUT, new Committed(List.of(entry(3, 1), entry(3, 2))));
            fixture.receive(1, new Heartbeat(3, B, 2, 0, false));
            fixture.receive(1, new Heartbeat(3, B, 3, 0, false));
            fixture.stateMachine.expectMessage(TIMEOUT, new Committed(List.of(entry(3, 3))));
        }
    }

    @Test
    @DisplayName("F1 a leader's reads become ready after the commit notice")
    void readsBecomeReadyAfterTheCommitNotice() {
        try (NodeFixture fixture = leading()) {
            fixture.node().tell(new ConfirmReads(1, 7));
            fixture.sent(Heartbeat.class);
            fixture.sent(Heartbeat.class);
            fixture.receive(1, new HeartbeatReply(1, B, 1, true));
            fixture.receive(1, new AppendEntriesReply(1, B, new Matched(1)));

            fixture.stateMachine.expectMessageClass(Committed.class, TIMEOUT);
            fixture.stateMachine.expectMessage(TIMEOUT, new ReadsReady(List.of(7L)));
        }
    }

    @Test
    void reportsTheDurationOfAWriteInProgress() {
        try (NodeFixture fixture = leading()) {
            waitAtMost(TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertEquals(0, fixture.status().disk().writesUnderWay()));
            DiskStatus before = fixture.status().disk();
            assertEquals(0, before.underWayMillis());
            assertTrue(before.writeCount() > 0, () -> "The election was persisted: " + before);
            fixture.journal.treatWritesWith(Treatment.HOLD);
            fixture.node().tell(new Propose(1, Payloads.single(EntryKind.EVENTS, new byte[] {1})));
            fixture.awaitHeldWrites(1);

            fixture.pass(Duration.ofMillis(700));

            GroupStatus status = fixture.status();
            assertEquals(new DiskStatus(1, 700, before.writeCount()), status.disk());
            assertEquals(1, status.log().durableIndex());
            assertEquals(2, status.lastLog().index());
        }
    }

    @Test
    void leaderReportsPeerProgress() {
        try (NodeFixture fixture = leading()) {
            fixture.receive(1, new AppendEntriesReply(1, B, new Matched(1)));
            fixture.pass(Duration.ofMillis(700));

            List<PeerStatus> peers = fixture.status().peers();

            assertEquals(
                    new PeerStatus(B, 1, 2, PeerStatus.Mode.REPLICATE, PeerStatus.Standing.COUNTS, 0, 700, 0, 0),
                    peers.get(0));
            assertEquals(C, peers.get(1).node());
            assertEquals(PeerStatus.Mode.PROBE, peers.get(1).mode());
            assertEquals(1, peers.get(1).lagEntries());
            assertEquals(1, peers.get(1).inFlightMessages());
        }
    }

    @Test
    void ignoresRequestsForAnEarlierTerm() {
        try (NodeFixture fixture = leading()) {
            fixture.node().tell(new Propose(0, Payloads.single(EntryKind.EVENTS, new byte[] {1})));
            fixture.node().tell(new ConfirmReads(0, 7));

            fixture.assertNothingSent();
            assertEquals(new LogPosition(1, 1), fixture.status().lastLog());
        }
    }

    @Test
    @DisplayName("C25 a node alone in its group commits what it has on disk")
    void aNodeAloneCommitsWhatItHasOnDisk() {
        try (NodeFixture fixture = new NodeFixture(A).withStored().start().recovered()) {
            fixture.journal.treatWritesWith(Treatment.HOLD);
            fixture.electionTimeout();
            fixture.awaitHeldWrites(1);
            assertEquals(Role.CANDIDATE, fixture.status().role());
            fixture.journal.release();

            fixture.stateMachine.expectMessage(TIMEOUT, new LeaderChanged(1, Optional.empty()));
            fixture.stateMachine.expectMessageClass(LeadershipGained.class, TIMEOUT);
            fixture.stateMachine.expectMessageClass(Committed.class, TIMEOUT);
            fixture.journal.treatWritesWith(Treatment.HOLD);
            fixture.node().tell(new Propose(1, Payloads.single(EntryKind.EVENTS, new byte[] {1})));
            fixture.awaitHeldWrites(1);
            assertEquals(1, fixture.status().commitIndex());
            fixture.journal.release();
            fixture.stateMachine.expectMessage(TIMEOUT, new Committed(List.of(entry(1, 2))));
        }
    }
}
