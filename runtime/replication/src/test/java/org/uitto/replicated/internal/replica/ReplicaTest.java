package org.uitto.replicated.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.replicated.internal.replica.ReplicaHarness.TIMEOUT;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.uitto.log.EntryBatch;
import org.uitto.log.Lineage;
import org.uitto.log.LogPosition;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.MembershipOutcome.Result;
import org.uitto.replicated.OldVersions;
import org.uitto.replicated.ReleaseStatus;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.Statuses;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.Done;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderInfo;
import org.uitto.replicated.internal.protocol.ProxyInput.Replied;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionOpened;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionUnknown;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReplicaStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput.OpenSession;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.ChangeReply;
import org.uitto.role.internal.RaftInput.ConfirmReads;
import org.uitto.role.internal.RaftInput.GetStatus;
import org.uitto.role.internal.RaftInput.StateMachineFailed;
import org.uitto.role.internal.StateMachineNotification.LeaderChanged;
import org.uitto.role.internal.StateMachineNotification.LeadershipGained;
import org.uitto.role.internal.StateMachineNotification.LogRecovered;
import org.uitto.role.internal.StateMachineNotification.ParticipationEnded;
import org.uitto.role.internal.StateMachineNotification.ReadsReady;

/** Tests which messages a replica sends, and when. */
class ReplicaTest {
    private ReplicaHarness harness;

    @BeforeEach
    void start() throws Exception {
        harness = new ReplicaHarness();
    }

    @AfterEach
    void stop() {
        harness.close();
    }

    private static Failure failureOf(CommandResult answer) {
        return assertInstanceOf(Failed.class, answer).failure();
    }

    @Test
    void repliesOnlyOnceTheCommandIsCommitted() {
        harness.lead(1);
        long number = harness.sendLocal(harness.say("yes"));
        EntryBatch entry = harness.proposed();
        harness.assertNoMessages();

        harness.committed(entry);

        assertEquals("yes", harness.reply());
        assertEquals(List.of(new Done(number, CommandResult.ANY_ATTEMPT)), harness.results());
    }

    @Test
    void pipelinesCommandsAndRepliesInOrder() {
        harness.lead(1);
        harness.sendLocal(harness.say("one"), harness.say("two"));
        harness.sendLocal(harness.say("three"));
        EntryBatch first = harness.proposed();
        EntryBatch second = harness.proposed();
        assertEquals(2, first.payloads().count(), "commands of one batch are proposed together");

        harness.committed(first.upTo(first.firstIndex()));
        assertEquals("one", harness.reply());
        harness.assertNoMessagesAfterResults(1);
        harness.committed(first.from(first.lastIndex()), second);

        assertEquals("one two", harness.reply());
        assertEquals("one two three", harness.reply());
    }

    @Test
    void aReadWaitsForItsConfirmation() {
        harness.lead(1);
        harness.sendLocal(harness.recall());
        ConfirmReads confirm = harness.raft.expectMessageClass(ConfirmReads.class, TIMEOUT);
        assertEquals(1, confirm.term());
        harness.assertNoMessages();

        harness.notices.tell(new ReadsReady(List.of(confirm.ticket())));

        assertEquals("", harness.reply());
    }

    @Test
    void aReadWaitsUntilTheStateItSawIsCommitted() {
        harness.lead(1);
        harness.sendLocal(harness.say("yes"), harness.recall());
        EntryBatch entry = harness.proposed();
        ConfirmReads confirm = harness.raft.expectMessageClass(ConfirmReads.class, TIMEOUT);

        harness.notices.tell(new ReadsReady(List.of(confirm.ticket())));
        harness.assertNoMessages();
        harness.committed(entry);

        assertEquals("yes", harness.reply());
        assertEquals("yes", harness.reply());
    }

    @Test
    void aWriteIsAnsweredAfterAnEarlierRead() {
        harness.lead(1);
        harness.sendLocal(harness.recall(), harness.say("late"));
        EntryBatch entry = harness.proposed();
        ConfirmReads confirm = harness.raft.expectMessageClass(ConfirmReads.class, TIMEOUT);

        harness.committed(entry);
        harness.assertNoMessages();
        harness.notices.tell(new ReadsReady(List.of(confirm.ticket())));

        assertEquals("", harness.reply());
        assertEquals("late", harness.reply());
    }

    @Test
    void readsOfOneMessageShareATicketAndLaterOnesHaveLaterTickets() {
        harness.lead(1);
        harness.sendLocal(harness.recall(), harness.recall());
        ConfirmReads first = harness.raft.expectMessageClass(ConfirmReads.class, TIMEOUT);
        harness.sendLocal(harness.recall());
        ConfirmReads second = harness.raft.expectMessageClass(ConfirmReads.class, TIMEOUT);
        assertTrue(second.ticket() > first.ticket());

        harness.notices.tell(new ReadsReady(List.of(first.ticket())));
        harness.reply();
        harness.reply();
        harness.assertNoMessagesAfterResults(1);
        harness.notices.tell(new ReadsReady(List.of(second.ticket())));
        harness.reply();
    }

    @Test
    @DisplayName(
            "C21 C20 when leadership is lost, pending writes fail with LEADERSHIP_LOST and pending reads with NOT_LEADER")
    void failsEachPendingCommandOnceWhenLeadershipIsLost() {
        harness.lead(1);
        long number = harness.sendLocal(harness.say("one"), harness.say("two"), harness.recall());
        harness.proposed();
        harness.awaitProcessed();

        harness.loseLeadership();

        List<CommandResult> answers = harness.results();
        assertEquals(
                List.of(Failure.LEADERSHIP_LOST, Failure.LEADERSHIP_LOST, Failure.NOT_LEADER),
                answers.stream().map(ReplicaTest::failureOf).toList());
        assertEquals(
                List.of(number, number + 1, number + 2),
                answers.stream().map(CommandResult::number).toList());
        harness.assertNoMessages();
    }

    @Test
    @DisplayName("C21 a deposed leader's proposal may still be committed, and is then applied without a reply")
    void aDeposedLeadersProposalMayStillBeCommitted() {
        harness.lead(1);
        harness.sendLocal(harness.say("kept"), harness.say("dropped"));
        EntryBatch entries = harness.proposed();
        harness.loseLeadership();
        harness.results();

        harness.committed(entries.upTo(entries.firstIndex()));
        harness.assertNoMessages();
        harness.acknowledgeAll();
        harness.lead(3).sendLocal(harness.recall());
        ConfirmReads confirm = harness.raft.expectMessageClass(ConfirmReads.class, TIMEOUT);
        harness.notices.tell(new ReadsReady(List.of(confirm.ticket())));

        assertEquals("kept", harness.reply());
    }

    @Test
    void aNewLeaderUsesTheStateOfItsWholeLog() throws Exception {
        harness.committed(harness.entryOf(1, "committed"));
        EntryBatch uncommitted = harness.entryOf(1, "uncommitted");
        harness.notices.tell(new LeadershipGained(2, List.of(uncommitted)));
        harness.term = 2;
        harness.sendLocal(harness.recall());

        harness.committed(uncommitted);
        ConfirmReads confirm = harness.raft.expectMessageClass(ConfirmReads.class, TIMEOUT);
        harness.notices.tell(new ReadsReady(List.of(confirm.ticket())));

        assertEquals("committed uncommitted", harness.reply());
    }

    @Test
    @DisplayName("F14 a retried command takes effect once and gets its original reply")
    void aRetriedCommandGetsItsOriginalReply() throws Exception {
        harness.lead(1);
        long number = harness.sendRemote(harness.say("one"));
        EntryBatch entry = harness.proposed();
        harness.committed(entry);
        List<CommandResult> answers = harness.results();

        harness.sendRemote(harness.say("two"));
        harness.committed(harness.proposed());
        harness.results();
        harness.resend(number, harness.say("one"));

        assertEquals(answers, harness.results());
        harness.assertNoMessages();
        harness.raft.expectNoMessage();
    }

    @Test
    @DisplayName("F14 a command that is retried while it is being replicated is not handled again")
    void deduplicatesARetryOfAnUncommittedCommand() throws Exception {
        harness.lead(1);
        long number = harness.sendRemote(harness.say("one"));
        EntryBatch entry = harness.proposed();

        harness.resend(number, harness.say("one"));
        harness.awaitProcessed();
        harness.raft.expectNoMessage();
        harness.committed(entry);

        assertEquals(number, harness.results().getFirst().number());
        harness.assertNoMessages();
    }

    @Test
    @DisplayName("F14 C19 a command that an earlier leader left in the log gets its reply once it is committed")
    void aCommandOfAnEarlierLeaderIsAnsweredOnceItIsCommitted() throws Exception {
        harness.lead(1);
        long number = harness.sendRemote(harness.say("one"));
        EntryBatch entry = harness.proposed();
        harness.loseLeadership();
        harness.results();
        harness.notices.tell(new LeadershipGained(3, List.of(entry)));
        harness.term = 3;

        harness.resend(number, harness.say("one"));
        harness.assertNoMessages();
        harness.raft.expectNoMessage();
        harness.committed(entry);

        Replied replied = assertInstanceOf(Replied.class, harness.results().getFirst());
        assertEquals(number, replied.number());
        assertEquals(CommandResult.ANY_ATTEMPT, replied.attempt());
    }

    @Test
    void handlesARetryOfAnUnhandledCommand() throws Exception {
        harness.lead(1);
        long number = harness.sendRemote(harness.recall());
        harness.raft.expectMessageClass(ConfirmReads.class, TIMEOUT);
        harness.loseLeadership();
        harness.results();
        harness.lead(3);

        harness.resend(number, harness.say("one"));
        harness.committed(harness.proposed());

        assertInstanceOf(Replied.class, harness.results().getFirst());
    }

    @Test
    void ignoresARepeatedAttempt() throws Exception {
        harness.lead(1);
        harness.sendRemote(harness.say("one"));
        harness.committed(harness.proposed());
        harness.results();

        harness.sendStale(harness.say("late"));

        harness.assertNoMessages();
        harness.raft.expectNoMessage();
    }

    @Test
    void aMessageForAnotherTermIsRefused() throws Exception {
        harness.lead(2);
        harness.term = 1;

        harness.sendRemote(harness.say("one"));

        assertEquals(Failure.NOT_LEADER, failureOf(harness.results().getFirst()));
        assertEquals(leaderInfo(2, Optional.of("a:1")), harness.proxy.receiveMessage(TIMEOUT));
    }

    @Test
    void commandsOfAnUnknownSessionAreNotHandled() throws Exception {
        harness.lead(1);

        harness.inSession(77, harness.say("one"));

        assertEquals(new SessionUnknown(1), harness.proxy.receiveMessage(TIMEOUT));
        harness.assertNoMessages();
        harness.raft.expectNoMessage();
    }

    @Test
    void aSessionBeginsOnceItsEntryIsCommitted() {
        harness.lead(1);
        harness.replica.tell(new OpenSession(harness.proxy.getRef()));
        EntryBatch entry = harness.proposed();
        harness.assertNoMessages();

        harness.committed(entry);

        assertEquals(new SessionOpened(entry.firstIndex()), harness.proxy.receiveMessage(TIMEOUT));
    }

    @Test
    void aFollowerRefusesCommandsAndNamesTheLeader() {
        harness.notices.tell(new LeaderChanged(4, Optional.of(new NodeId("c"))));

        long number = harness.sendLocal(harness.say("one"), harness.recall());

        List<CommandResult> answers = harness.results();
        assertEquals(
                List.of(number, number + 1),
                answers.stream().map(CommandResult::number).toList());
        assertTrue(answers.stream().allMatch(answer -> failureOf(answer) == Failure.NOT_LEADER));
        assertEquals(leaderInfo(4, Optional.of("c:1")), harness.proxy.receiveMessage(TIMEOUT));
    }

    private static LeaderInfo leaderInfo(long term, Optional<String> contact) {
        return new LeaderInfo(
                term, contact, ReplicaHarness.MEMBERS, true, Optional.of(Lineage.UNKNOWN), ProtocolVersion.OLDEST);
    }

    @Test
    void reportsTheCurrentLeader() {
        assertEquals(leaderInfo(0, Optional.empty()), harness.awaitProcessed());
        harness.lead(3);
        assertEquals(leaderInfo(3, Optional.of("a:1")), harness.awaitProcessed());
        harness.loseLeadership();
        assertEquals(leaderInfo(4, Optional.of("b:1")), harness.awaitProcessed());
        harness.notices.tell(new LeaderChanged(5, Optional.empty()));
        assertEquals(leaderInfo(5, Optional.empty()), harness.awaitProcessed());
    }

    @Test
    void notifiesAnAskerOfTheNextLeader() {
        TestProbe<ProxyInput> proxy = harness.kit.createTestProbe();
        harness.replica.tell(new ReplicaInput.GetLeader(proxy.getRef()));
        proxy.expectMessage(TIMEOUT, leaderInfo(0, Optional.empty()));

        harness.notices.tell(new LeaderChanged(4, Optional.empty()));
        harness.notices.tell(new LeaderChanged(4, Optional.of(new NodeId("c"))));

        proxy.expectMessage(TIMEOUT, leaderInfo(4, Optional.of("c:1")));
    }

    @Test
    void notifiesAnAskerWhenItBecomesLeader() {
        TestProbe<ProxyInput> proxy = harness.kit.createTestProbe();
        harness.replica.tell(new ReplicaInput.GetLeader(proxy.getRef()));
        proxy.expectMessageClass(LeaderInfo.class, TIMEOUT);

        harness.lead(3);

        proxy.expectMessage(TIMEOUT, leaderInfo(3, Optional.of("a:1")));
    }

    @Test
    void reportsWhetherAMembershipChangeStarted() {
        TestProbe<MembershipOutcome> first = harness.kit.createTestProbe();
        TestProbe<MembershipOutcome> second = harness.kit.createTestProbe();
        MembershipChange change = MembershipChange.NONE.removing(new NodeId("c"));
        harness.replica.tell(new ReplicaInput.ChangeMembers(change, first.getRef()));
        harness.replica.tell(new ReplicaInput.ChangeMembers(change, second.getRef()));
        RaftInput.ChangeMembers begun = harness.raft.expectMessageClass(RaftInput.ChangeMembers.class, TIMEOUT);
        RaftInput.ChangeMembers refused = harness.raft.expectMessageClass(RaftInput.ChangeMembers.class, TIMEOUT);

        begun.onReply().accept(new ChangeReply.Begun(Set.of(new NodeId("a"), new NodeId("b"))));
        refused.onReply().accept(new ChangeReply.Refused(true, "Not now."));

        assertEquals(change, begun.change());
        assertEquals(Result.UNDER_WAY, first.receiveMessage(TIMEOUT).result());
        assertEquals(MembershipOutcome.of(Result.BUSY, "Not now."), second.receiveMessage(TIMEOUT));
    }

    @Test
    @DisplayName("C26 a committed event that cannot be applied halts the replica with an error")
    void anEventThatCannotBeAppliedHaltsTheReplica() throws Exception {
        harness.lead(1);
        long number = harness.sendLocal(harness.say("one"));
        harness.proposed();
        harness.awaitProcessed();

        harness.committed(harness.entryOf(9, "unspeakable"));

        StateMachineFailed failed = harness.raft.expectMessageClass(StateMachineFailed.class, TIMEOUT);
        assertTrue(failed.reason().contains("9/4..4"), failed.reason());
        assertTrue(failed.reason().contains("that word can't be said"), failed.reason());
        CommandResult answer = harness.results().getFirst();
        assertEquals(number, answer.number());
        assertEquals(Failure.LEADERSHIP_LOST, failureOf(answer));
    }

    @Test
    void aHaltedReplicaDoesNotLeadAfterAnElectionThatWasInFlight() throws Exception {
        harness.lead(1);
        harness.committed(harness.entryOf(2, "unspeakable"));
        harness.raft.expectMessageClass(StateMachineFailed.class, TIMEOUT);

        harness.notices.tell(new LeadershipGained(1, List.of()));
        harness.sendLocal(harness.say("one"));

        assertEquals(Failure.NOT_LEADER, failureOf(harness.results().getFirst()));
    }

    @Test
    void aHaltedReplicaFailsPendingCommands() {
        harness.lead(1);
        harness.sendLocal(harness.say("one"));
        harness.proposed();

        harness.notices.tell(new ParticipationEnded("the disk is gone"));

        assertEquals(Failure.LEADERSHIP_LOST, failureOf(harness.results().getFirst()));
        assertEquals(Optional.empty(), harness.awaitProcessed().contact());
    }

    @Test
    void deliversSignalsWithTheCommittedState() throws Exception {
        harness.notices.tell(new LogRecovered(new LogPosition(Long.MAX_VALUE, 3)));
        harness.committed(harness.entryOf(1, "one"));
        harness.awaitProcessed();
        assertEquals(List.of("Applied[index=2] [one]"), harness.signals);

        harness.committed(harness.entryOf(1, "two"));
        harness.lead(2);
        harness.sendLocal(harness.say("three"));
        harness.loseLeadership();
        harness.awaitProcessed();

        assertEquals(
                List.of(
                        "Applied[index=2] [one]",
                        "Applied[index=3] [one two]",
                        "RecoveryCompleted[] [one two]",
                        "LeadershipGained[term=2] [one two]",
                        "LeadershipLost[term=2] [one two]"),
                harness.signals);
    }

    @Test
    void completesRecoveryImmediatelyIfTheLogIsAlreadyApplied() {
        harness.notices.tell(new LogRecovered(new LogPosition(Long.MAX_VALUE, 0)));
        harness.awaitProcessed();

        assertEquals(List.of("RecoveryCompleted[] []"), harness.signals);
    }

    @Test
    void repliesToEveryStatusRequest() throws Exception {
        harness.committed(harness.entryOf(1, "one"));
        TestProbe<ReplicaStatus> one = harness.kit.createTestProbe();
        TestProbe<ReplicaStatus> other = harness.kit.createTestProbe();
        harness.replica.tell(new GetReplicaStatus(one.getRef()));
        harness.replica.tell(new GetReplicaStatus(other.getRef()));
        GroupStatus group = Statuses.follower(new LogPosition(1, 1));

        GetStatus question = harness.raft.expectMessageClass(GetStatus.class, TIMEOUT);
        question.replyTo().tell(group);

        ReplicaStatus status = one.receiveMessage(TIMEOUT);
        assertEquals(group, status.group());
        assertEquals(2, status.appliedIndex());
        assertEquals(1, status.sessionCount());
        assertEquals(8, status.stateDigest().length());
        assertEquals(status, other.receiveMessage(TIMEOUT));
    }

    @Test
    void computesTheStateDigestOnlyOnRequest() throws Exception {
        harness.committed(harness.entryOf(1, "one"));
        TestProbe<ReplicaStatus> asker = harness.kit.createTestProbe();
        harness.replica.tell(new GetReplicaStatus(asker.getRef(), false));
        GroupStatus group = Statuses.follower(new LogPosition(1, 1));

        harness.raft.expectMessageClass(GetStatus.class, TIMEOUT).replyTo().tell(group);

        assertEquals(
                new ReplicaStatus(
                        group,
                        2,
                        false,
                        1,
                        "",
                        FailedEntities.NONE,
                        Optional.empty(),
                        OldVersions.NONE,
                        List.of(),
                        ReleaseStatus.COMPATIBLE,
                        List.of()),
                asker.receiveMessage(TIMEOUT));
    }
}
