package org.uitto.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.core.Logs.log;
import static org.uitto.core.SoloNode.A;
import static org.uitto.core.SoloNode.B;
import static org.uitto.core.SoloNode.C;
import static org.uitto.core.SoloNode.THREE;
import static org.uitto.core.SoloNode.messagesTo;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.uitto.core.Consequence.SnapshotNeeded;
import org.uitto.core.PeerMessage.AppendEntries;
import org.uitto.core.PeerMessage.AppendEntriesReply;
import org.uitto.core.PeerMessage.Conflict;
import org.uitto.core.PeerMessage.InstallSnapshot;
import org.uitto.core.PeerMessage.Matched;
import org.uitto.core.RoleState.Follower;
import org.uitto.core.RoleState.Leader;
import org.uitto.log.Configuration;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogMutation.PrefixCompacted;
import org.uitto.log.LogMutation.SnapshotInstalled;
import org.uitto.log.LogPosition;
import org.uitto.log.Payloads;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.StoredSnapshot;
import org.uitto.log.TermAndVote;
import org.uitto.log.internal.InMemoryLog;

/** Tests log compaction and snapshot installation (paper §7, Figure 13). */
class SnapshotRulesTest {
    private static StoredSnapshot at(long term, long index) {
        return new StoredSnapshot(
                new SnapshotInfo(new LogPosition(term, index), Configuration.of(SoloNode.THREE), 10, 7), 0, 4);
    }

    private static InstallSnapshot offer(long inTerm, StoredSnapshot snapshot) {
        return new InstallSnapshot(inTerm, B, snapshot.info());
    }

    private static SoloNode following(InMemoryLog log, long term, long commitIndex) {
        SoloNode node = SoloNode.following(B, term, log);
        node.state = new Follower(node.state.current(), commitIndex, ((Follower) node.state).contact());
        return node;
    }

    private static PeerMessage matched(long term, long index) {
        return new AppendEntriesReply(term, A, new Matched(index));
    }

    private static EntryBatch entry(long term, long index) {
        return new EntryBatch(new LogPosition(term, index), Payloads.single(EntryKind.EVENTS, new byte[] {1}));
    }

    private static PrefixCompacted upTo(long term, long index) {
        return new PrefixCompacted(at(term, index), new LogPosition(term, index));
    }

    @Test
    void fetchesTheSnapshotThatItLacks() {
        SoloNode node = following(log(1, 1), 3, 2);

        Transition transition = node.on(offer(3, at(2, 9)));

        assertEquals(Optional.of(new SnapshotNeeded(at(2, 9).info(), B)), transition.consequence(SnapshotNeeded.class));
        assertEquals(List.of(), messagesTo(B, transition));
        assertEquals(2, node.state.commitIndex());
    }

    /** Scenario D1. */
    @Test
    void snapshotReplacesAConflictingLog() {
        SoloNode node = following(log(1, 1, 1, 1), 3, 1);

        Transition transition = node.snapshotFetched(at(2, 3));

        assertEquals(List.of(new SnapshotInstalled(at(2, 3))), transition.writes());
        assertEquals(new LogPosition(2, 3), node.log.last());
        assertEquals(new LogPosition(2, 3), node.log.base());
        assertEquals(3, node.state.commitIndex());
        assertEquals(List.of(), transition.sendNow());
        assertEquals(List.of(matched(3, 3)), messagesTo(B, transition));
    }

    /** Paper Figure 13, rule 6. */
    @Test
    void keepsEntriesAfterAMatchingSnapshot() {
        SoloNode node = following(log(1, 1, 2, 2, 2), 3, 1);

        node.snapshotFetched(at(2, 3));

        assertEquals(new LogPosition(2, 3), node.log.base());
        assertEquals(new LogPosition(2, 5), node.log.last());
        assertEquals(3, node.state.commitIndex());
    }

    @Test
    void fetchesNothingThatItHasAlready() {
        SoloNode node = following(log(1, 1, 2, 2), 3, 1);

        Transition transition = node.on(offer(3, at(2, 3)));

        assertEquals(Optional.empty(), transition.consequence(SnapshotNeeded.class));
        assertEquals(List.of(matched(3, 3)), messagesTo(B, transition));
        assertEquals(3, node.state.commitIndex(), "what a snapshot holds is committed");
    }

    @Test
    void aFetchedSnapshotThatEntriesHaveOvertakenChangesNothing() {
        SoloNode node = following(log(1, 1, 2, 2), 3, 4);

        Transition transition = node.snapshotFetched(at(2, 3));

        assertEquals(List.of(), transition.writes());
        assertEquals(4, node.state.commitIndex());
    }

    /** Scenario D2: the configuration that was in force goes with the entry that it came from. */
    @Test
    void takesTheConfigurationFromTheSnapshotWhenItReplacesTheLog() {
        SoloNode node = following(log(1, 1), 3, 1);
        Configuration uncommitted = Configuration.of(SoloNode.FIVE);
        node.log.apply(new EntriesAppended(
                node.log.last(),
                List.of(new EntryBatch(
                        new LogPosition(1, 3), Payloads.single(EntryKind.CONFIGURATION, uncommitted.toBytes())))));
        assertEquals(uncommitted, node.view.configuration());

        node.snapshotFetched(at(2, 3));

        assertEquals(Configuration.of(THREE), node.view.configuration());
    }

    /** Scenario D19. */
    @Test
    void candidatesTakeTheOfferOfALeaderOfTheirTerm() {
        SoloNode candidate = SoloNode.candidate(3, THREE, log(1));
        SoloNode preCandidate = SoloNode.preCandidate(3, THREE, log(1));

        for (SoloNode node : List.of(candidate, preCandidate)) {
            Transition transition = node.on(offer(3, at(2, 9)));

            assertTrue(transition.consequence(SnapshotNeeded.class).isPresent());
            assertInstanceOf(Follower.class, node.state);
            assertEquals(3, node.state.term());
        }
    }

    /** Scenario D19: a snapshot requested before the election started is not lost. */
    @Test
    void aCandidateThatGetsItsSnapshotFollowsAgain() {
        SoloNode node = SoloNode.candidate(3, THREE, log(1));

        node.snapshotFetched(at(2, 9));

        assertInstanceOf(Follower.class, node.state);
        assertEquals(new TermAndVote(3, Optional.of(A)), node.state.current());
        assertEquals(new LogPosition(2, 9), node.log.last());
    }

    @Test
    void refusesTheOfferOfAnOlderTerm() {
        SoloNode node = following(log(1, 1), 3, 0);

        Transition transition = node.on(offer(2, at(1, 9)));

        assertEquals(Optional.empty(), transition.consequence(SnapshotNeeded.class));
        AppendEntriesReply reply =
                (AppendEntriesReply) messagesTo(B, transition).getFirst();
        assertEquals(3, reply.term());
        assertInstanceOf(Conflict.class, reply.outcome());
    }

    @Test
    void aLeaderInstallsNothing() {
        SoloNode node = SoloNode.leader(3, THREE, log(1));

        Transition transition = node.snapshotFetched(at(2, 9));

        assertEquals(List.of(), transition.writes());
        assertInstanceOf(Leader.class, node.state);
    }

    /** Scenario D17. */
    @Test
    void skipsRequestEntriesBeforeTheLogBase() {
        SoloNode node = following(log(1, 1, 1, 1), 3, 3);
        node.log.apply(upTo(1, 3));
        AppendEntries fromTheBeginning = new AppendEntries(
                3, B, LogPosition.ZERO, List.of(entry(1, 1), entry(1, 2), entry(1, 3), entry(1, 4), entry(3, 5)), 3);

        Transition transition = node.on(fromTheBeginning);

        assertEquals(new LogPosition(3, 5), node.log.last());
        assertEquals(new LogPosition(1, 3), node.log.base());
        assertEquals(List.of(matched(3, 5)), messagesTo(B, transition));
    }

    @Test
    void treatsCompactedEntriesAsMatching() {
        SoloNode node = following(log(1, 1, 1, 1), 3, 3);
        node.log.apply(upTo(1, 3));

        Transition transition = node.on(new AppendEntries(3, B, new LogPosition(1, 1), List.of(entry(1, 2)), 3));

        assertEquals(List.of(), transition.writes());
        assertEquals(List.of(matched(3, 3)), messagesTo(B, transition));
    }

    /** Scenario D9. */
    @Test
    void offersItsSnapshotToAFollowerThatIsBehindItsBase() {
        SoloNode node = SoloNode.leader(3, THREE, log(1, 1, 2, 2));
        node.log.apply(upTo(2, 4));
        node.assume(B, Progress.probing(2, node.nowNanos));
        node.assume(C, node.progressOf(C).matched(4));

        Transition first = node.replicate();
        Transition again = node.replicate();

        assertEquals(List.of(new InstallSnapshot(3, A, at(2, 4).info())), messagesTo(B, first));
        assertEquals(List.of(), messagesTo(B, again), "one at a time");
    }

    @Test
    void retriesAnUnansweredSnapshotOffer() {
        SoloNode node = SoloNode.leader(3, THREE, log(1, 1, 2, 2));
        node.log.apply(upTo(2, 4));
        node.assume(B, Progress.probing(2, node.nowNanos));
        node.replicate();

        node.nowNanos += SoloNode.LIMITS.resendNanos();
        node.heartbeatTick();

        assertTrue(messagesTo(B, node.replicate()).contains(new InstallSnapshot(3, A, at(2, 4).info())));
    }

    @Test
    void resumesReplicationAfterTheSnapshotIsInstalled() {
        SoloNode node = SoloNode.leader(3, THREE, log(1, 1, 2, 2));
        node.log.apply(upTo(2, 4));
        node.assume(B, Progress.probing(2, node.nowNanos));
        node.replicate();

        node.on(new AppendEntriesReply(3, B, new Matched(4)));
        Transition transition = node.replicate();

        AppendEntries request = (AppendEntries) messagesTo(B, transition).getFirst();
        assertEquals(new LogPosition(2, 4), request.prev());
    }

    @Test
    void compactionRetainsTheConfiguredBytes() {
        long entryBytes = log(1).lengthBytes();
        ProtocolLimits limits = new ProtocolLimits(100, 200, 50, 100_000, 2, 1_000_000, 2 * entryBytes, 0, false);
        SoloNode node = new SoloNode(
                A,
                THREE,
                log(1, 1, 1, 1, 1),
                new Follower(new TermAndVote(3, Optional.empty()), 4, Optional.empty()),
                limits);

        node.snapshotSaved(at(1, 4));

        assertTrue(node.log.base().index() <= 2, "two entries before the snapshot's end stay: " + node.log.base());
        assertEquals(Optional.of(at(1, 4)), node.log.snapshot());
        assertEquals(new LogPosition(1, 5), node.log.last());
    }

    @Test
    void compactsNothingThatIsNotCommitted() {
        SoloNode node = following(log(1, 1, 1), 3, 1);

        assertEquals(List.of(), node.snapshotSaved(at(1, 2)).writes());
    }

    /** Scenario D12. */
    @Test
    void ignoresAnOlderSnapshot() {
        SoloNode node = following(log(1, 1, 1, 1), 3, 4);
        node.snapshotSaved(at(1, 3));

        assertEquals(List.of(), node.snapshotSaved(at(1, 2)).writes());
        assertEquals(Optional.of(at(1, 3)), node.log.snapshot());
    }

    @Test
    void divergedStateIsReplacedWithoutLosingLogEntries() {
        SoloNode node = following(log(1, 1, 2, 2, 2), 3, 5);

        Transition transition = node.stateFetched(at(2, 3));

        assertEquals(List.of(new PrefixCompacted(at(2, 3), new LogPosition(1, 2))), transition.writes());
        assertEquals(new LogPosition(2, 5), node.log.last());
        assertEquals(5, node.state.commitIndex());
    }

    private static SoloNode leading(boolean inheritsState) {
        ProtocolLimits limits = new ProtocolLimits(100, 200, 50, 100_000, 2, 1_000_000, 1, 90, inheritsState);
        SoloNode node = SoloNode.leader(3, List.of(A), log(1, 1, 2), limits);
        node.persisted();
        return node;
    }

    @Test
    void aLeaderThatMayLackItsInitialStateStepsDownToAdoptAFetchedOne() {
        SoloNode node = leading(true);

        Transition transition = node.stateFetched(at(2, 3));

        assertEquals(Optional.of(at(2, 3)), node.log.snapshot());
        assertEquals(new Follower(new TermAndVote(3, Optional.of(A)), 4, Optional.empty()), node.state);
        assertEquals(Transition.ElectionTimer.RESTART, transition.timer());
    }

    @Test
    void anyOtherLeaderIgnoresAFetchedState() {
        SoloNode withSnapshot = leading(true);
        withSnapshot.snapshotSaved(at(1, 2));

        for (SoloNode node : List.of(leading(false), withSnapshot)) {
            assertEquals(List.of(), node.stateFetched(at(2, 3)).writes());
            assertInstanceOf(RoleState.Leader.class, node.state);
        }
    }

    @Test
    void aStateIsNotReplacedByOneThatIsOlderThanTheLog() {
        SoloNode node = following(log(1, 1, 2, 2, 2), 3, 5);
        node.snapshotSaved(at(2, 4));

        assertEquals(List.of(), node.stateFetched(at(2, 3)).writes());
    }

    @Test
    void fetchedStateAheadOfTheLogIsInstalledAsASnapshot() {
        SoloNode node = following(log(1, 1), 3, 2);

        assertEquals(
                List.of(new SnapshotInstalled(at(2, 9))),
                node.stateFetched(at(2, 9)).writes());
        assertEquals(9, node.state.commitIndex());
    }
}
