package org.uitto.replicated.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.replicated.internal.replica.ReplicaHarness.TIMEOUT;

import com.esotericsoftware.kryo.io.Output;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.uitto.log.Configuration;
import org.uitto.log.EntryBatch;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.SnapshotInfo;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.Statuses;
import org.uitto.replicated.internal.codec.CheckBudget;
import org.uitto.replicated.internal.divergence.ComparisonBudget;
import org.uitto.replicated.internal.divergence.ConsistencyCheckSetup;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderInfo;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadResults;
import org.uitto.replicated.internal.protocol.ProxyInput.RepliedLocally;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.Comparison;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReplicaStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput.LocalCommands;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;
import org.uitto.replicated.internal.protocol.StateComparisonMessage;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ComparisonResult;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.Participant;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.SnapshotOffer;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.SnapshotRequest;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.Verdict;
import org.uitto.replicated.internal.session.Sessions;
import org.uitto.role.internal.RaftInput.GetSnapshot;
import org.uitto.role.internal.RaftInput.GetStatus;
import org.uitto.role.internal.RaftInput.ReplaceState;
import org.uitto.role.internal.RaftInput.SnapshotTaken;
import org.uitto.role.internal.RaftInput.TransferLeadership;
import org.uitto.role.internal.StateMachineNotification.SnapshotInUse;
import org.uitto.role.internal.StateMachineNotification.SnapshotRestored;
import org.uitto.role.internal.StateMachineNotification.StateReplaced;

/** Tests how a replica repairs its diverged state, and how it helps other replicas repair theirs. */
class StateRepairTest {
    private static final Participant HERE = new Participant(new NodeId("a"), "a:1~1");
    private static final Participant OTHER = new Participant(new NodeId("b"), "b:1~5");

    private record Sent(String contact, ReplicaInput message) {}

    private final BlockingQueue<Sent> sent = new LinkedBlockingQueue<>();
    private ReplicaHarness harness;

    @BeforeEach
    void start() throws Exception {
        ComparisonBudget budget = new ComparisonBudget(Duration.ofSeconds(10), Duration.ofSeconds(2), () -> 0);
        ConsistencyCheckSetup comparing = new ConsistencyCheckSetup(
                new GroupId("words"),
                HERE.contact(),
                (to, message) -> sent.add(new Sent(to, message)),
                budget,
                new CheckBudget(() -> 0));
        harness = new ReplicaHarness(ReplicaHarness.DEFAULT_SETTINGS, comparing);
        harness.committed(harness.entryOf(1, "wrong"));
    }

    @AfterEach
    void stop() {
        harness.close();
    }

    private static SnapshotInfo snapshotAt(long index) {
        return new SnapshotInfo(new LogPosition(1, index), Configuration.of(List.of(HERE.node(), OTHER.node())), 10, 7);
    }

    private void reportDivergence(long index) {
        harness.replica.tell(new Comparison(new ComparisonResult(index, Verdict.DIFFERS, List.of(OTHER))));
    }

    private void assertSent(StateComparisonMessage message) throws InterruptedException {
        assertEquals(
                new Sent(OTHER.contact(), new Comparison(message)), sent.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    }

    /** Replaces the state with the majority's state at the same index. */
    private void replacedBy(String right) throws Exception {
        Output noSessions = new Output(16, -1);
        new Sessions().write(noSessions);
        SnapshotRestored restored = new SnapshotRestored(
                new LogPosition(1, 1), harness.snapshotOf(noSessions.toBytes(), new Words.Memory(List.of())));
        EntryBatch entry =
                new EntryBatch(new LogPosition(1, 2), harness.entryOf(1, right).payloads());
        harness.notices.tell(new StateReplaced(restored, List.of(entry)));
    }

    private Optional<String> trouble() {
        TestProbe<ReplicaStatus> asker = harness.kit.createTestProbe();
        harness.replica.tell(new GetReplicaStatus(asker.getRef(), false));
        harness.raft.expectMessageClass(GetStatus.class, TIMEOUT).replyTo().tell(Statuses.follower(LogPosition.ZERO));
        return asker.receiveMessage(TIMEOUT).group().trouble();
    }

    private ProxyInput.CommandResult read() {
        LocalCommands recall = new LocalCommands(List.of(harness.recall()));
        harness.replica.tell(new ReadBatch(harness.proxy.getRef(), 1, 1, 0, recall, false, false));
        return harness.proxy
                .expectMessageClass(ReadResults.class, TIMEOUT)
                .results()
                .getFirst();
    }

    @Test
    void servesNoReadsUntilItHasTheMajoritysState() throws Exception {
        reportDivergence(2);
        assertSent(new SnapshotRequest(HERE, 0));
        assertEquals(Failure.NOT_LEADER, assertInstanceOf(Failed.class, read()).failure());
        harness.proxy.expectMessageClass(LeaderInfo.class, TIMEOUT);
        assertTrue(trouble().orElse("").contains("has diverged from the majority at index 2"));
        harness.replica.tell(new Comparison(new SnapshotOffer(OTHER.node(), snapshotAt(1))));
        assertEquals(
                new ReplaceState(snapshotAt(1), OTHER.node()),
                harness.raft.expectMessageClass(ReplaceState.class, TIMEOUT));

        replacedBy("right");

        assertEquals("right", assertInstanceOf(RepliedLocally.class, read()).reply());
        assertEquals(Optional.empty(), trouble());
        assertEquals("Applied[index=2] [right]", harness.signals.getLast());
    }

    @Test
    void namesTheCauseIfItDivergesAgain() throws Exception {
        reportDivergence(2);
        replacedBy("right");
        reportDivergence(2); // A late verdict about the previous state.
        assertEquals(Optional.empty(), trouble());

        harness.committed(
                new EntryBatch(new LogPosition(1, 3), harness.entryOf(1, "more").payloads()));
        reportDivergence(3);

        String trouble = trouble().orElse("");
        assertTrue(trouble.contains("has diverged again") && trouble.contains("docs/guide/testing.md"), trouble);
    }

    @Test
    void aDivergedLeaderTransfersLeadership() {
        harness.lead(2);

        reportDivergence(2);

        assertEquals(
                Optional.empty(),
                harness.raft
                        .expectMessageClass(TransferLeadership.class, TIMEOUT)
                        .target());
    }

    @Test
    void offersItsSnapshotOrTakesANewOne() throws Exception {
        harness.replica.tell(new Comparison(new SnapshotRequest(OTHER, 2)));
        harness.raft.expectMessageClass(GetSnapshot.class, TIMEOUT);
        harness.notices.tell(new SnapshotInUse(Optional.of(snapshotAt(1))));
        assertEquals(
                2, harness.raft.expectMessageClass(SnapshotTaken.class, TIMEOUT).index());

        harness.replica.tell(new Comparison(new SnapshotRequest(OTHER, 2)));
        harness.raft.expectMessageClass(GetSnapshot.class, TIMEOUT);
        harness.notices.tell(new SnapshotInUse(Optional.of(snapshotAt(2))));

        assertSent(new SnapshotOffer(HERE.node(), snapshotAt(2)));
    }

    @Test
    void asksAnyIncarnationOfASourceThatDoesNotReply() throws Exception {
        reportDivergence(2);
        assertSent(new SnapshotRequest(HERE, 0));

        harness.replica.tell(new Comparison(new StateComparisonMessage.RetryRepair()));

        assertEquals(
                new Sent("b:1", new Comparison(new SnapshotRequest(HERE, 0))),
                sent.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    }
}
