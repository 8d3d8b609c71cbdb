package org.uitto.replicated.internal.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.replicated.internal.proxy.ProxyHarness.assertReply;
import static org.uitto.replicated.internal.proxy.ProxyHarness.failure;

import com.esotericsoftware.kryo.io.Output;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.log.EntryBatch;
import org.uitto.log.Lineage;
import org.uitto.log.LogPosition;
import org.uitto.log.store.SnapshotBytes;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReadToken;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadIndexReply;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadResults;
import org.uitto.replicated.internal.protocol.ProxyInput.RepliedLocally;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReadIndex;
import org.uitto.replicated.internal.protocol.ReplicaInput.LocalCommands;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;
import org.uitto.replicated.internal.replica.ReplicaHarness;
import org.uitto.replicated.internal.replica.Words;
import org.uitto.replicated.internal.session.Sessions;
import org.uitto.role.internal.RaftInput.ConfirmReads;
import org.uitto.role.internal.StateMachineNotification.ReadsReady;
import org.uitto.role.internal.StateMachineNotification.SnapshotRestored;

/** Tests reads that any replica may serve: the proxy's requests, and when a replica replies (thesis §6.4). */
class ReadsTest {
    private ProxyHarness harness;

    @BeforeEach
    void start() {
        harness = new ProxyHarness(true);
    }

    @AfterEach
    void stop() {
        harness.close();
    }

    @Test
    void aLocalReadNeedsNoLeader() throws Exception {
        CompletableFuture<String> reply = harness.read(Consistency.local());

        ReadBatch reads = harness.readsAt("x");
        assertEquals(0, reads.minIndex());
        harness.answer(reads, "old");
        assertReply("old", reply);
    }

    @Test
    void aLinearizableReadUsesAnIndexRequestedAfterIt() throws Exception {
        harness.announceLeader(1, "z");
        CompletableFuture<String> first = harness.read(Consistency.linearizable());
        GetReadIndex request = harness.indexAskedAt("z");
        CompletableFuture<String> second = harness.read(Consistency.linearizable());
        harness.awaitProcessed();

        harness.inbox.tell(new ReadIndexReply(request.ticket(), 40));
        ReadBatch reads = harness.readsAt("x");
        GetReadIndex next = harness.indexAskedAt("z");

        assertEquals(40, reads.minIndex());
        assertEquals(1, reads.payload().count(), "the second read arrived after the index request");
        harness.answer(reads, "fresh");
        assertReply("fresh", first);
        assertFalse(second.isDone());
        harness.inbox.tell(new ReadIndexReply(request.ticket(), 41)); // A late duplicate.
        harness.inbox.tell(new ReadIndexReply(next.ticket(), 42));
        ReadBatch later = harness.readsAt("x");
        assertEquals(42, later.minIndex());
        harness.answer(later, "fresher");
        assertReply("fresher", second);
    }

    @Test
    void aBoundedStaleReadReusesARecentEnoughIndex() {
        harness.announceLeader(1, "z");
        harness.tellRead(Consistency.boundedStale(Duration.ofSeconds(5)));
        harness.inbox.tell(new ReadIndexReply(harness.indexAskedAt("z").ticket(), 40));
        harness.answer(harness.readsAt("x"), "fresh");

        harness.advance(Duration.ofSeconds(4));
        harness.tellRead(Consistency.boundedStale(Duration.ofSeconds(5)));
        ReadBatch reads = harness.readsAt("x");
        assertEquals(40, reads.minIndex());
        harness.answer(reads, "a little old");

        harness.advance(Duration.ofSeconds(2));
        harness.tellRead(Consistency.boundedStale(Duration.ofSeconds(5)));
        harness.inbox.tell(new ReadIndexReply(harness.indexAskedAt("z").ticket(), 50));
        assertEquals(50, harness.readsAt("x").minIndex());
    }

    @Test
    void aReadAfterATokenUsesItsIndex() throws Exception {
        CompletableFuture<String> reply = harness.read(Consistency.after(ReadToken.parse("17")));

        ReadBatch reads = harness.readsAt("x");
        assertEquals(17, reads.minIndex());
        harness.answer(reads, "mine");
        assertReply("mine", reply);
    }

    @Test
    void retriesAtAnotherReplicaAfterATimeout() throws Exception {
        CompletableFuture<String> reply = harness.read(Consistency.local());
        ReadBatch lost = harness.readsAt("x");

        harness.advance(Duration.ofSeconds(3));
        ReadBatch again = harness.readsAt("y");
        harness.answer(lost, "late");
        harness.answer(again, "once more");

        assertReply("late", reply);
        harness.tellRead(Consistency.local());
        harness.readsAt("y"); // The proxy stays with the replica that replied.
    }

    @ParameterizedTest
    @CsvSource({"7,z", "0,x"})
    void returnsToItsOwnReplicaAfterASlowReadIfItHasOne(int localHistory, String expected) throws Exception {
        harness.own = Optional.of("z");
        CompletableFuture<String> reply = harness.read(Consistency.local());
        harness.readsAt("z");
        harness.advance(Duration.ofSeconds(3));
        harness.answer(harness.readsAt("x"), "remote");
        assertReply("remote", reply);

        harness.localHistory = localHistory;
        harness.advance(Duration.ofSeconds(2));
        harness.tellRead(Consistency.local());

        assertEquals(0, harness.readsAt(expected).minIndex());
    }

    @Test
    void looksForANewLeaderWhenALeaseReadIsOverdue() throws Exception {
        harness.announceLeader(1, "z");
        CompletableFuture<String> reply = harness.read(Consistency.lease());
        harness.readsAt("z");

        harness.advance(Duration.ofSeconds(3));
        harness.assertAsked("y");
        harness.announceLeader(2, "y");
        harness.advance(Duration.ofSeconds(5));

        harness.answer(harness.readsAt("y"), "fresh");
        assertReply("fresh", reply);
    }

    /** The request for the next read waits longer than that read, so no later tick would find it overdue. */
    @Test
    void looksForANewLeaderWhenAReadIndexRequestHasOutlastedItsReads() {
        harness.announceLeader(1, "x");
        harness.tellRead(Consistency.linearizable());
        harness.advance(ProxyHarness.SETTINGS.giveUpAfter().multipliedBy(2));
        long queries = harness.leaderQueriesAt("y");

        harness.tellRead(Consistency.linearizable());
        harness.advance(ProxyHarness.SETTINGS.giveUpAfter().dividedBy(4));

        assertEquals(queries + 1, harness.leaderQueriesAt("y"));
    }

    @Test
    void staysWithTheNearestReplicaWhenALeaseReadIsOverdue() {
        harness.announceLeader(1, "z");
        harness.tellRead(Consistency.lease());
        harness.readsAt("z");
        harness.advance(Duration.ofSeconds(3));

        harness.tellRead(Consistency.local());

        assertEquals(0, harness.readsAt("x").minIndex());
    }

    @Test
    void acceptsALateReplyFromAnEarlierReplica() throws Exception {
        CompletableFuture<String> reply = harness.read(Consistency.local());
        ReadBatch slow = harness.readsAt("x");
        harness.advance(Duration.ofSeconds(3));
        harness.readsAt("y");
        harness.advance(Duration.ofSeconds(5));
        harness.readsAt("z");

        harness.answer(slow, "at last");

        assertReply("at last", reply);
    }

    @Test
    void aRetriedReadCanFailAsOverloaded() {
        CompletableFuture<String> reply = harness.read(Consistency.local());
        harness.readsAt("x");
        harness.advance(Duration.ofSeconds(3));
        ReadBatch again = harness.readsAt("y");

        harness.inbox.tell(new ReadResults(
                List.of(new Failed(again.firstNumber(), again.attempt(), Failure.OVERLOADED, "too much")),
                0,
                Lineage.UNKNOWN));

        assertEquals(
                "too much",
                failure(ReplicationException.Overloaded.class, reply).getMessage());
    }

    @Test
    void eventuallyTimesOut() {
        CompletableFuture<String> linearizable = harness.read(Consistency.linearizable());
        CompletableFuture<String> local = harness.read(Consistency.local());

        harness.advance(Duration.ofSeconds(25));

        assertTrue(failure(ReplicationException.NotLeader.class, linearizable).isWithoutEffect());
        failure(ReplicationException.NotLeader.class, local);
    }

    @Test
    void aReplicaRepliesOnceItHasAppliedTheIndex() throws Exception {
        try (ReplicaHarness replica = new ReplicaHarness()) {
            EntryBatch first = replica.entryOf(1, "one");
            EntryBatch second = replica.entryOf(1, "two");
            replica.committed(first);
            replica.replica.tell(reads(replica, second.lastIndex(), replica.recall()));
            replica.replica.tell(reads(replica, first.lastIndex(), replica.recall()));
            assertEquals("one", replyOf(replica));
            replica.assertNoMessages();

            replica.committed(second);

            assertEquals("one two", replyOf(replica));
        }
    }

    @Test
    void aReadThatWouldChangeSomethingIsRejected() throws Exception {
        try (ReplicaHarness replica = new ReplicaHarness()) {
            replica.replica.tell(reads(replica, 0, replica.say("no")));

            Failed failed = assertInstanceOf(
                    Failed.class,
                    replica.proxy
                            .expectMessageClass(ReadResults.class, ReplicaHarness.TIMEOUT)
                            .results()
                            .getFirst());

            assertEquals(Failure.REJECTED, failed.failure());
            assertTrue(failed.message().contains("would change the state"), failed.message());
        }
    }

    @Test
    void aLeaderReturnsTheReadIndexOnceConfirmed() throws Exception {
        try (ReplicaHarness replica = new ReplicaHarness()) {
            replica.lead(1);
            replica.replica.tell(new GetReadIndex(replica.proxy.getRef(), 7));
            ConfirmReads confirm = replica.raft.expectMessageClass(ConfirmReads.class, ReplicaHarness.TIMEOUT);
            replica.assertNoMessages();

            replica.notices.tell(new ReadsReady(List.of(confirm.ticket())));

            assertEquals(
                    new ReadIndexReply(7, ReplicaHarness.SESSION),
                    replica.proxy.receiveMessage(ReplicaHarness.TIMEOUT));
        }
    }

    private static ReadBatch reads(ReplicaHarness replica, long minIndex, Words.Command command) {
        return new ReadBatch(replica.proxy.getRef(), 1, 1, minIndex, new LocalCommands(List.of(command)), false, false);
    }

    private static Object replyOf(ReplicaHarness replica) {
        ReadResults answers = replica.proxy.expectMessageClass(ReadResults.class, ReplicaHarness.TIMEOUT);
        return assertInstanceOf(RepliedLocally.class, answers.results().getFirst())
                .reply();
    }

    @Test
    @DisplayName("F9 a read that waits during a snapshot transfer is served from the installed state")
    void aReadWaitsForASnapshotTransfer() throws Exception {
        try (ReplicaHarness replica = new ReplicaHarness()) {
            replica.committed(replica.entryOf(1, "mine"));
            replica.replica.tell(reads(replica, 9, replica.recall()));
            replica.replica.tell(reads(replica, 10, replica.recall()));
            replica.assertNoMessages();
            Output sessions = new Output(16, -1);
            new Sessions().write(sessions);
            SnapshotBytes theirs = replica.snapshotOf(sessions.toBytes(), new Words.Memory(List.of("x", "y")));

            replica.notices.tell(new SnapshotRestored(new LogPosition(0, 9), theirs));

            assertEquals("x y", replyOf(replica));
            replica.assertNoMessages();
            replica.committed(new EntryBatch(
                    new LogPosition(2, 10), replica.entryOf(2, "z").payloads()));
            assertEquals("x y z", replyOf(replica));
        }
    }
}
