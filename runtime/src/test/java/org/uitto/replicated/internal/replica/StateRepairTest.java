package org.uitto.replicated.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.replicated.internal.replica.ReplicaBench.PATIENCE;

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
import org.uitto.replicated.internal.divergence.ComparisonBudget;
import org.uitto.replicated.internal.divergence.ConsistencyCheckSetup;
import org.uitto.replicated.internal.protocol.ComparisonMessage;
import org.uitto.replicated.internal.protocol.ComparisonMessage.ComparisonResult;
import org.uitto.replicated.internal.protocol.ComparisonMessage.Participant;
import org.uitto.replicated.internal.protocol.ComparisonMessage.SnapshotOffer;
import org.uitto.replicated.internal.protocol.ComparisonMessage.SnapshotRequest;
import org.uitto.replicated.internal.protocol.ComparisonMessage.Verdict;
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
import org.uitto.replicated.internal.session.Sessions;
import org.uitto.role.internal.RaftInput.GetSnapshot;
import org.uitto.role.internal.RaftInput.GetStatus;
import org.uitto.role.internal.RaftInput.ReplaceState;
import org.uitto.role.internal.RaftInput.SnapshotTaken;
import org.uitto.role.internal.RaftInput.TransferLeadership;
import org.uitto.role.internal.RaftNotice.SnapshotInUse;
import org.uitto.role.internal.RaftNotice.SnapshotRestored;
import org.uitto.role.internal.RaftNotice.StateReplaced;

/** What a replica does once it is told that its state is not the majority's, and for others that are told so. */
class StateRepairTest {
    private static final Participant HERE = new Participant(new NodeId("a"), "a:1~1");
    private static final Participant OTHER = new Participant(new NodeId("b"), "b:1~5");

    private record Told(String contact, ReplicaInput message) {}

    private final BlockingQueue<Told> told = new LinkedBlockingQueue<>();
    private ReplicaBench bench;

    @BeforeEach
    void start() throws Exception {
        ComparisonBudget budget = new ComparisonBudget(Duration.ofSeconds(10), Duration.ofSeconds(2), () -> 0);
        ConsistencyCheckSetup comparing = new ConsistencyCheckSetup(
                new GroupId("words"), HERE.contact(), (to, message) -> told.add(new Told(to, message)), budget);
        bench = new ReplicaBench(ReplicaBench.ROOMY, comparing);
        bench.committed(bench.said(1, "wrong"));
    }

    @AfterEach
    void stop() {
        bench.close();
    }

    private static SnapshotInfo snapshotAt(long index) {
        return new SnapshotInfo(new LogPosition(1, index), Configuration.of(List.of(HERE.node(), OTHER.node())), 10, 7);
    }

    private void differs(long index) {
        bench.replica.tell(new Comparison(new ComparisonResult(index, Verdict.DIFFERS, List.of(OTHER))));
    }

    private void assertTold(ComparisonMessage message) throws InterruptedException {
        assertEquals(
                new Told(OTHER.contact(), new Comparison(message)), told.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS));
    }

    /** The state is what the others have said, after the same index. */
    private void replacedBy(String right) throws Exception {
        Output noSessions = new Output(16, -1);
        new Sessions().write(noSessions);
        SnapshotRestored restored = new SnapshotRestored(
                new LogPosition(1, 1), bench.snapshotOf(noSessions.toBytes(), new Words.Memory(List.of())));
        EntryBatch entry =
                new EntryBatch(new LogPosition(1, 2), bench.said(1, right).payloads());
        bench.notices.tell(new StateReplaced(restored, List.of(entry)));
    }

    private Optional<String> trouble() {
        TestProbe<ReplicaStatus> asker = bench.kit.createTestProbe();
        bench.replica.tell(new GetReplicaStatus(asker.getRef(), false));
        bench.raft.expectMessageClass(GetStatus.class, PATIENCE).replyTo().tell(Statuses.follower(LogPosition.ZERO));
        return asker.receiveMessage(PATIENCE).group().trouble();
    }

    private ProxyInput.CommandResult read() {
        LocalCommands recall = new LocalCommands(List.of(bench.recall()));
        bench.replica.tell(new ReadBatch(bench.proxy.getRef(), 1, 1, 0, recall));
        return bench.proxy
                .expectMessageClass(ReadResults.class, PATIENCE)
                .results()
                .get(0);
    }

    @Test
    void answersNoReadsUntilItHasTheStateOfTheMajority() throws Exception {
        differs(2);
        assertTold(new SnapshotRequest(HERE, 0));
        assertEquals(Failure.NOT_LEADER, assertInstanceOf(Failed.class, read()).failure());
        bench.proxy.expectMessageClass(LeaderInfo.class, PATIENCE);
        assertTrue(trouble().orElse("").contains("has diverged from the majority at index 2"));
        bench.replica.tell(new Comparison(new SnapshotOffer(OTHER.node(), snapshotAt(1))));
        assertEquals(
                new ReplaceState(snapshotAt(1), OTHER.node()),
                bench.raft.expectMessageClass(ReplaceState.class, PATIENCE));

        replacedBy("right");

        assertEquals("right", assertInstanceOf(RepliedLocally.class, read()).reply());
        assertEquals(Optional.empty(), trouble());
        assertEquals("Applied[index=2] [right]", bench.signals.get(bench.signals.size() - 1));
    }

    @Test
    void namesTheCauseIfItDiffersAgainAtOnce() throws Exception {
        differs(2);
        replacedBy("right");
        differs(2); // Late, and about the state that it had.
        assertEquals(Optional.empty(), trouble());

        bench.committed(
                new EntryBatch(new LogPosition(1, 3), bench.said(1, "more").payloads()));
        differs(3);

        String trouble = trouble().orElse("");
        assertTrue(trouble.contains("has diverged again") && trouble.contains("docs/guide/testing.md"), trouble);
    }

    @Test
    void aLeaderWhoseStateDiffersHandsOver() {
        bench.lead(2);

        differs(2);

        assertEquals(
                Optional.empty(),
                bench.raft
                        .expectMessageClass(TransferLeadership.class, PATIENCE)
                        .target());
    }

    @Test
    void givesOthersItsSnapshotOrTakesOne() throws Exception {
        bench.replica.tell(new Comparison(new SnapshotRequest(OTHER, 2)));
        bench.raft.expectMessageClass(GetSnapshot.class, PATIENCE);
        bench.notices.tell(new SnapshotInUse(Optional.of(snapshotAt(1))));
        assertEquals(
                2, bench.raft.expectMessageClass(SnapshotTaken.class, PATIENCE).index());

        bench.replica.tell(new Comparison(new SnapshotRequest(OTHER, 2)));
        bench.raft.expectMessageClass(GetSnapshot.class, PATIENCE);
        bench.notices.tell(new SnapshotInUse(Optional.of(snapshotAt(2))));

        assertTold(new SnapshotOffer(HERE.node(), snapshotAt(2)));
    }
}
