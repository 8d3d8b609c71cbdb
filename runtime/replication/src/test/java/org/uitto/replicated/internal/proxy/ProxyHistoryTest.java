package org.uitto.replicated.internal.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.replicated.internal.Lineages.ORIGINAL;
import static org.uitto.replicated.internal.Lineages.RESTORED;
import static org.uitto.replicated.internal.Lineages.RESTORED_AGAIN;
import static org.uitto.replicated.internal.Lineages.UNRELATED;
import static org.uitto.replicated.internal.proxy.ProxyHarness.assertReply;
import static org.uitto.replicated.internal.proxy.ProxyHarness.failure;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.uitto.log.Lineage;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReadToken;
import org.uitto.replicated.ReplicationException.NotLeader;
import org.uitto.replicated.ReplicationException.Rejected;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderInfo;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadIndexReply;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadResults;
import org.uitto.replicated.internal.protocol.ProxyInput.RepliedLocally;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;

/** Tests a proxy among replicas of several histories of one group. */
class ProxyHistoryTest {
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(1);

    private final ProxyHarness harness = new ProxyHarness(true);

    @AfterEach
    void close() {
        harness.close();
    }

    private void leads(long term, String contact, Lineage lineage) {
        harness.inbox.tell(new LeaderInfo(
                term, Optional.of(contact), List.of(), false, Optional.of(lineage), ProtocolVersion.OLDEST));
    }

    private void answer(ReadBatch reads, String value, long index, Lineage lineage) {
        harness.inbox.tell(new ReadResults(
                List.of(new RepliedLocally(reads.firstNumber(), reads.attempt(), value)), index, lineage));
    }

    @Test
    void neverMovesToAnUnrelatedGroup() {
        leads(1, "x", ORIGINAL);
        CompletableFuture<String> reply = harness.say("word");
        harness.refuse(harness.batchAt("x"));

        leads(9, "y", UNRELATED);
        harness.advance(ProxyHarness.SETTINGS.giveUpAfter().plusSeconds(1));

        String message = String.valueOf(failure(NotLeader.class, reply).getMessage());
        assertTrue(message.contains("at y is in history 444, which is unrelated to history 111"), message);
        harness.assertNothingSentTo("y");
    }

    @Test
    void aMemberIgnoresAnUnrelatedLeaderThatRepliesFirst() {
        harness.localHistory = ORIGINAL.currentId();
        leads(9, "y", UNRELATED);
        harness.tell("word");

        leads(1, "x", ORIGINAL);

        assertEquals(1, harness.batchAt("x").header().term());
        harness.assertNothingSentTo("y");
    }

    @Test
    void aMemberLeavesAnUnrelatedLeaderWhenItsReplicaHasLoaded() {
        harness.localHistory = ReplicaLocator.LOADING;
        leads(9, "y", UNRELATED);
        harness.awaitProcessed();

        harness.localHistory = ORIGINAL.currentId();
        harness.tell("word");
        harness.awaitProcessed();
        leads(1, "x", ORIGINAL);
        harness.advance(GRACE_PERIOD);

        assertEquals(1, harness.batchAt("x").header().term());
        harness.assertNothingSentTo("y");
    }

    @Test
    void sendsNothingToARebuiltGroupWhoseLeaderHasTheSameAddressAndTerm() {
        leads(1, "x", ORIGINAL);
        harness.advance(Duration.ofSeconds(5));

        CompletableFuture<String> reply = harness.say("word"); // The replica at x opens a session.
        harness.advance(Duration.ofSeconds(2));
        harness.assertAsked("x");
        leads(1, "x", UNRELATED);
        harness.advance(ProxyHarness.SETTINGS.giveUpAfter());

        String message = String.valueOf(failure(NotLeader.class, reply).getMessage());
        assertTrue(message.contains("at x is in history 444, which is unrelated to history 111"), message);
    }

    @Test
    void neverMovesToAnOlderHistoryWhateverItsTerm() {
        leads(2_001, "x", RESTORED_AGAIN);
        leads(5_000, "y", RESTORED);
        leads(6_000, "z", ORIGINAL);
        leads(7_000, "z", Lineage.UNKNOWN);
        harness.advance(GRACE_PERIOD);

        harness.tell("word");

        assertEquals(2_001, harness.batchAt("x").header().term());
    }

    @Test
    void staysWithALeaderOfItsOwnHistoryWhenOneNodeIsRestored() {
        leads(1, "x", ORIGINAL);
        leads(1_001, "y", RESTORED);
        leads(1, "x", ORIGINAL);
        harness.advance(GRACE_PERIOD);

        harness.tell("word");

        assertEquals(1, harness.batchAt("x").header().term());
    }

    @Test
    void resendsInTheSameSessionIfTheNewHistoryHasIt() {
        leads(1, "x", ORIGINAL);
        harness.tell("word");
        CommandBatch first = harness.batchAt("x");

        leads(1_001, "y", RESTORED);
        harness.advance(GRACE_PERIOD);

        CommandBatch again = harness.batchAt("y");
        assertEquals(first.header().session(), again.header().session());
        assertTrue(again.header().isRetry());
    }

    @Test
    void resendsInANewSessionIfItsOwnWasCut() throws Exception {
        harness.offer(160);
        leads(9_000, "x", RESTORED);
        CompletableFuture<String> reply = harness.say("word");
        harness.batchAt("x");

        harness.offer(170);
        leads(2_001, "y", RESTORED_AGAIN);
        harness.advance(GRACE_PERIOD);

        CommandBatch again = harness.batchAt("y");
        assertEquals(170, again.header().session());
        harness.answer(harness.replied(ProxyHarness.first(again), "said"));
        assertReply("said", reply);
    }

    @Test
    void acceptsNoReadFromAnotherHistory() throws Exception {
        leads(1, "x", ORIGINAL);
        CompletableFuture<String> reply = harness.read(Consistency.local());

        answer(harness.readsAt("x"), "foreign", 500, UNRELATED);
        harness.advance(Duration.ofSeconds(3));
        assertFalse(reply.isDone());
        answer(harness.readsAt("y"), "own", 7, ORIGINAL);

        assertReply("own", reply);
    }

    @Test
    void asksForANewReadIndexInTheNewHistory() {
        leads(1, "x", ORIGINAL);
        harness.tellRead(Consistency.linearizable());
        harness.inbox.tell(new ReadIndexReply(harness.indexAskedAt("x").ticket(), 90_000));
        assertEquals(90_000, harness.readsAt("x").minIndex());

        leads(1_001, "y", RESTORED);
        harness.advance(GRACE_PERIOD);
        harness.inbox.tell(new ReadIndexReply(harness.indexAskedAt("y").ticket(), 160));

        assertEquals(160, harness.readsAt("x").minIndex());
    }

    @Test
    void rejectsATokenThatARestoreHasCut() {
        CompletableFuture<String> reply = harness.read(Consistency.after(ReadToken.parse("120/0111")));

        answer(harness.readsAt("x"), "without the write", 160, RESTORED);
        leads(1_001, "x", RESTORED);
        harness.advance(Duration.ofSeconds(3));

        String message = String.valueOf(failure(Rejected.class, reply).getMessage());
        assertTrue(message.contains("cut after index 100"), message);
    }

    @Test
    void acceptsATokenFromBeforeTheCutAndOneWithoutAHistory() throws Exception {
        leads(1_001, "x", RESTORED);
        for (String token : List.of("100/0111", "120")) {
            CompletableFuture<String> reply = harness.read(Consistency.after(ReadToken.parse(token)));

            answer(harness.readsAt("x"), token, 160, RESTORED);

            assertReply(token, reply);
        }
    }

    @Test
    void aTokenKeepsItsHistoriesAsText() {
        ReadToken both = ReadToken.ofAll(List.of(ReadToken.parse("7/0111"), new ReadToken(0)));

        assertEquals("7/0/0111/00", both.toString());
        assertEquals("7/0111", ReadToken.parse(both.toString()).of(0).toString());
        assertEquals("0", ReadToken.parse(both.toString()).of(1).toString());
    }
}
