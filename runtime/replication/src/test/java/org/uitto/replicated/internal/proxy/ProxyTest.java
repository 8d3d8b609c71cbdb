package org.uitto.replicated.internal.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.replicated.internal.proxy.ProxyHarness.TIMEOUT;
import static org.uitto.replicated.internal.proxy.ProxyHarness.assertReply;
import static org.uitto.replicated.internal.proxy.ProxyHarness.failed;
import static org.uitto.replicated.internal.proxy.ProxyHarness.failure;
import static org.uitto.replicated.internal.proxy.ProxyHarness.first;
import static org.uitto.replicated.internal.proxy.ProxyHarness.words;

import com.esotericsoftware.kryo.io.Input;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.AskHome;
import org.uitto.kryo.ClassShapes;
import org.uitto.replicated.ReplicationException.NotLeader;
import org.uitto.replicated.ReplicationException.Overloaded;
import org.uitto.replicated.ReplicationException.Rejected;
import org.uitto.replicated.ReplicationException.UnknownOutcome;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.Done;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderInfo;
import org.uitto.replicated.internal.protocol.ProxyInput.ReplyLost;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionUnknown;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.SerializedCommands;
import org.uitto.replicated.internal.protocol.StreamedCommandResults;
import org.uitto.replicated.internal.replica.Words;

/** Tests how a proxy finds the leader, batches and retries commands, and reports outcomes to callers. */
class ProxyTest {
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
    void findsTheLeaderAndSendsQueuedCommands() throws Exception {
        CompletableFuture<String> reply = harness.say("one");
        harness.assertAsked("x");
        harness.assertAsked("y");
        harness.assertAsked("z");

        harness.announceLeader(1, "y");
        CommandBatch batch = harness.batchAt("y");
        assertEquals(List.of("one"), words(batch));
        harness.answer(harness.replied(first(batch), "done"));

        assertReply("done", reply);
    }

    @Test
    void repeatsTheLeaderQueryWhileNoneIsKnown() {
        harness.tell("one");
        harness.assertAsked("x");
        harness.inbox.tell(new LeaderInfo(3, Optional.empty(), List.of()));

        harness.advance(ProxyHarness.SETTINGS.searchInterval());
        harness.assertAsked("x");
        harness.advance(ProxyHarness.SETTINGS.searchInterval().multipliedBy(2));
        harness.assertAsked("x");
    }

    @Test
    void backsOffLeaderQueriesForASlowLeader() {
        harness.announceLeader(1, "x");
        harness.tell("one");
        harness.batchAt("x");

        harness.advance(Duration.ofSeconds(
                8)); // The leader is suspected after 2 s. Queries follow after 2, 3 and 5 s, and the next after 9 s.

        assertEquals(3, harness.leaderQueriesAt("y"));
    }

    @Test
    void refreshesTheMemberListOnRequestWhileIdle() {
        harness.inbox.tell(ProxyInput.RefreshMembers.INSTANCE);

        harness.assertAsked("x");
        harness.assertAsked("y");
        harness.assertAsked("z");
    }

    @Test
    void alsoQueriesLearnedMembers() {
        harness.inbox.tell(new LeaderInfo(1, Optional.empty(), List.of("y", "w")));

        harness.tell("one");

        harness.assertAsked("x");
        harness.assertAsked("y");
        harness.assertAsked("z");
        harness.assertAsked("w");
    }

    @Test
    void aBatchThatWaitsForTheDiskLeavesRoomForAnother() {
        harness.announceLeader(1, "x");
        harness.tell("cold");
        CommandBatch cold = harness.batchAt("x");
        harness.tell("second");
        harness.batchAt("x");
        harness.tell("third");
        harness.assertNothingSentTo("x");

        harness.answer(new ProxyInput.Delayed(first(cold), cold.header().attempt()));

        assertEquals(List.of("third"), words(harness.batchAt("x")));
        harness.tell("fourth");
        harness.assertNothingSentTo("x");
    }

    @Test
    void aResentBatchThatWaitsForTheDiskStillLeavesRoomForAnother() {
        harness.announceLeader(1, "x");
        harness.tell("cold");
        CommandBatch cold = harness.batchAt("x");
        harness.answer(new ProxyInput.Delayed(first(cold), cold.header().attempt()));
        harness.advance(ProxyHarness.SETTINGS.resendAfter().plusSeconds(1));
        assertEquals(List.of("cold"), words(harness.batchAt("x")));
        harness.tell("second");
        harness.batchAt("x");

        harness.tell("third");

        assertEquals(List.of("third"), words(harness.batchAt("x")));
    }

    @Test
    void aNewMarkResendsTheLaterCommandsWithoutFurtherRoundTrips() {
        harness.announceLeader(1, "x");
        harness.tell("fenced");
        CommandBatch fenced = harness.batchAt("x");
        harness.tell("later");
        harness.batchAt("x");

        harness.answer(new ProxyInput.Fenced(first(fenced), fenced.header().attempt(), 1));

        assertEquals(List.of("fenced", "later"), words(harness.batchAt("x")));
    }

    @Test
    void batchesCommandsWhileMessagesAreInFlight() {
        harness.announceLeader(1, "x");
        List<String> expected = new ArrayList<>();
        for (int i = 1; i <= 9; i++) {
            harness.tell("w" + i);
            expected.add("w" + i);
        }
        CommandBatch first = harness.batchAt("x");
        CommandBatch second = harness.batchAt("x");
        List<String> sent = new ArrayList<>(words(first));
        sent.addAll(words(second));
        harness.assertNothingSentTo("x");

        while (sent.size() < 9) {
            for (int i = 0; i < words(first).size(); i++) {
                harness.answer(new Done(first(first) + i, CommandResult.ANY_ATTEMPT));
            }
            first = second;
            second = harness.batchAt("x");
            assertTrue(words(second).size() <= ProxyHarness.SETTINGS.maxBatchCommands());
            sent.addAll(words(second));
        }

        assertEquals(expected, sent);
    }

    @Test
    @DisplayName("F14 C21 an unanswered command is resent to the next leader with the same number, and gets one reply")
    void resendsUnansweredCommandsToTheNextLeader() throws Exception {
        TestProbe<String> target = harness.kit.createTestProbe();
        harness.announceLeader(1, "x");
        harness.proxy.tell(new Words.Say("one", target.getRef()));
        CommandBatch lost = harness.batchAt("x");
        assertEquals(new BatchHeader(70, 1, 1, 1, 1, false, true, true, BatchHeader.NO_MARK), lost.header());

        harness.announceLeader(2, "y");
        CommandBatch again = harness.batchAt("y");
        assertEquals(List.of("one"), words(again));
        assertEquals(new BatchHeader(70, 2, 2, 1, 1, true, true, true, BatchHeader.NO_MARK), again.header());
        harness.answer(harness.replied(first(lost), "by the first, late"));
        harness.answer(harness.replied(first(again), "by the second"));

        assertEquals("by the first, late", target.receiveMessage(TIMEOUT));
        target.expectNoMessage(Duration.ofMillis(20));
    }

    @Test
    void ignoresReadOnlyResultsOfAnEarlierAttempt() throws Exception {
        harness.announceLeader(1, "x");
        CompletableFuture<String> reply = harness.say("one");
        CommandBatch lost = harness.batchAt("x");

        harness.announceLeader(2, "y");
        CommandBatch again = harness.batchAt("y");
        harness.answer(failed(lost, Failure.REJECTED, "by the first, late"));
        harness.answer(harness.read(lost, "by the first, late"));
        harness.answer(harness.read(again, "by the second"));

        assertReply("by the second", reply);
    }

    @Test
    void retriesAtTheNextLeaderAfterLeadershipLost() throws Exception {
        harness.announceLeader(1, "x");
        CompletableFuture<String> reply = harness.say("one");
        CommandBatch lost = harness.batchAt("x");

        harness.answer(failed(lost, Failure.LEADERSHIP_LOST, "gone"));
        harness.announceLeader(2, "y");
        CommandBatch again = harness.batchAt("y");

        assertTrue(again.header().isRetry());
        harness.answer(
                failed(again, Failure.OVERLOADED, "too much")); // Does not reveal whether the first leader handled it.
        CommandBatch third = harness.batchAt("y");
        assertTrue(third.header().isRetry());
        harness.answer(harness.replied(first(third), "done"));
        assertReply("done", reply);
    }

    @Test
    void resendsToTheSameLeaderWithBackoff() throws Exception {
        harness.announceLeader(1, "x");
        CompletableFuture<String> reply = harness.say("one");
        harness.batchAt("x");

        harness.advance(Duration.ofSeconds(3));
        harness.assertNothingSentTo("x");
        harness.advance(Duration.ofSeconds(2));
        CommandBatch again = harness.batchAt("x");
        assertTrue(again.header().isRetry());
        harness.advance(Duration.ofSeconds(6));
        harness.assertNothingSentTo("x");
        harness.advance(Duration.ofSeconds(3));
        CommandBatch third = harness.batchAt("x");

        harness.answer(harness.replied(first(third), "done"));
        assertReply("done", reply);
    }

    @Test
    void sendsTheFirstUnansweredNumber() throws Exception {
        harness.announceLeader(1, "x");
        CompletableFuture<String> one = harness.say("one");
        CommandBatch first = harness.batchAt("x");
        harness.tell("two");
        assertEquals(1, harness.batchAt("x").header().firstUnanswered());

        harness.answer(harness.replied(first(first), "done"));
        assertReply("done", one);
        harness.tell("three");

        assertEquals(2, harness.batchAt("x").header().firstUnanswered());
    }

    @Test
    void requestsItsSessionAgainAsSoonAsTheLeaderServes() {
        harness.sessionRefusals.set(1);
        harness.announceLeader(1, "x");
        harness.tell("one");

        harness.kit.createTestProbe().awaitAssert(ProxyHarness.TIMEOUT, () -> {
            harness.announceLeader(1, "x"); // The proxy's clock stands still, so no backoff ends.
            assertEquals(-1, harness.sessionRefusals.get());
            return true;
        });

        assertEquals(List.of("one"), words(harness.batchAt("x")));
    }

    @Test
    void replacesAnExpiredSessionAndResendsUnhandledCommands() throws Exception {
        harness.announceLeader(1, "x");
        CompletableFuture<String> reply = harness.say("one");
        CommandBatch refused = harness.batchAt("x");

        harness.offer(99);
        harness.inbox.tell(new SessionUnknown(refused.header().attempt()));
        CommandBatch again = harness.batchAt("x");

        assertEquals(new BatchHeader(99, 1, 2, 1, 1, false, true, true, BatchHeader.NO_MARK), again.header());
        harness.answer(harness.replied(first(again), "done"));
        assertReply("done", reply);
    }

    @Test
    @DisplayName("F14 a command that may have been handled in an expired session is not resent in another")
    void doesNotResendAPossiblyHandledCommandInANewSession() {
        harness.announceLeader(1, "x");
        CompletableFuture<String> reply = harness.say("one");
        harness.batchAt("x");
        harness.announceLeader(2, "y");
        CommandBatch again = harness.batchAt("y");

        harness.offer(99);
        harness.inbox.tell(new SessionUnknown(again.header().attempt()));

        UnknownOutcome unknown = failure(UnknownOutcome.class, reply);
        assertFalse(unknown.isWithoutEffect());
        harness.tell("two");
        CommandBatch next = harness.batchAt("y");
        assertEquals(List.of("two"), words(next));
        assertEquals(99, next.header().session());
    }

    @Test
    void acceptsALateReplyWhileTheNewLeaderIsUnknown() throws Exception {
        harness.announceLeader(1, "x");
        CompletableFuture<String> reply = harness.say("one");
        CommandBatch batch = harness.batchAt("x");

        harness.inbox.tell(new LeaderInfo(2, Optional.empty(), List.of()));
        harness.answer(harness.replied(first(batch), "still there"));

        assertReply("still there", reply);
    }

    @Test
    void resendsRefusedCommandsToTheNextLeaderInOrder() throws Exception {
        harness.announceLeader(1, "x");
        CompletableFuture<String> one = harness.say("one");
        CommandBatch refused = harness.batchAt("x");
        harness.tell("two");
        CommandBatch second = harness.batchAt("x");
        harness.tell("three");

        harness.refuse(refused);
        harness.announceLeader(2, "y");
        harness.advance(ProxyHarness.SETTINGS.suspectAfter());
        assertEquals(List.of("two"), words(second));
        CommandBatch again = harness.batchAt("y");

        assertEquals(List.of("one", "two"), words(again));
        assertEquals(List.of("three"), words(harness.batchAt("y")));
        harness.answer(harness.replied(first(again), "done"));
        assertReply("done", one);
    }

    @Test
    void ignoresStaleLeaderInfo() {
        harness.announceLeader(5, "y");
        harness.announceLeader(4, "x");
        harness.inbox.tell(new LeaderInfo(4, Optional.empty(), List.of()));

        harness.tell("one");

        assertEquals(List.of("one"), words(harness.batchAt("y")));
    }

    @Test
    @DisplayName("K10 commands beyond the queue limit are refused as overload")
    void refusesCommandsBeyondTheQueueLimit() {
        List<CompletableFuture<String>> waiting = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            waiting.add(harness.say("w" + i));
        }

        Overloaded overloaded = failure(Overloaded.class, harness.say("too many"));

        assertTrue(overloaded.isWithoutEffect());
        assertEquals(
                "The proxy of words is overloaded: 10 commands are already waiting (uitto.proxy.max-waiting-commands)",
                overloaded.getMessage());
        assertTrue(waiting.stream().noneMatch(CompletableFuture::isDone));
    }

    @Test
    void timesOutCommandsThatNoLeaderAccepted() {
        CompletableFuture<String> reply = harness.say("one");
        harness.assertAsked("x");

        harness.advance(Duration.ofSeconds(19));
        assertFalse(reply.isDone());
        harness.advance(Duration.ofSeconds(2));

        NotLeader notLeader = failure(NotLeader.class, reply);
        assertTrue(notLeader.isWithoutEffect());
        harness.announceLeader(1, "x");
        harness.assertNothingSentTo("x");
    }

    @Test
    void sendsNothingToAGroupOnAnOldProtocolVersionAndReportsThat() {
        CompletableFuture<String> reply = harness.say("one");
        harness.assertAsked("x");

        harness.inbox.tell(new LeaderInfo(1, Optional.of("x"), List.of(), true, Optional.empty(), 7));
        harness.advance(Duration.ofSeconds(21));

        assertTrue(failure(NotLeader.class, reply).toString().contains("The group is below protocol version 8"));
    }

    @Test
    void anAskThatASplitHasRefusedTimesOutWhileItWaitsForTheRouter() {
        harness.proxy.tell(new MovedCommands.Subscribe(_ -> true, () -> {}));
        harness.announceLeader(1, "x");
        CompletableFuture<String> reply = harness.say("one");
        CommandBatch sent = harness.batchAt("x");
        harness.answer(new Rejection(ErrorCode.SLICES_MOVED, "Moved").toResult(first(sent), CommandResult.ANY_ATTEMPT));

        harness.advance(Duration.ofSeconds(19));
        assertFalse(reply.isDone());
        harness.advance(Duration.ofSeconds(2));

        assertTrue(failure(NotLeader.class, reply).toString().contains("has moved to another group"));
    }

    @Test
    void anEvictedLargeReplyMeansAnUnknownOutcome() {
        harness.announceLeader(1, "x");
        CompletableFuture<String> reply = harness.say("one");
        CommandBatch sent = harness.batchAt("x");

        harness.answer(new ReplyLost(first(sent), CommandResult.ANY_ATTEMPT));

        assertTrue(failure(UnknownOutcome.class, reply).toString().contains("keeps only the most recent"));
    }

    @Test
    @DisplayName("C21 a command that times out after it was sent has an unknown outcome")
    void aSentCommandThatTimesOutHasAnUnknownOutcome() {
        harness.announceLeader(1, "x");
        CompletableFuture<String> reply = harness.say("one");
        harness.batchAt("x");

        harness.advance(Duration.ofSeconds(19));
        assertFalse(reply.isDone());
        harness.advance(Duration.ofSeconds(2));

        failure(UnknownOutcome.class, reply);
    }

    @Test
    void suspectsAnUnresponsiveLeaderAndQueriesTheOthers() {
        harness.announceLeader(1, "x");
        harness.tell("one");
        harness.batchAt("x");

        harness.advance(Duration.ofSeconds(3));

        harness.assertAsked("y");
    }

    @Test
    void eachFailureHasItsException() {
        harness.announceLeader(1, "x");
        CompletableFuture<String> rejected = harness.say("one");
        CommandBatch first = harness.batchAt("x");
        CompletableFuture<String> overloaded = harness.say("two");
        CommandBatch second = harness.batchAt("x");

        harness.answer(failed(first, Failure.REJECTED, "no such word"), failed(second, Failure.OVERLOADED, "too much"));

        assertEquals("no such word", failure(Rejected.class, rejected).getMessage());
        assertEquals("too much", failure(Overloaded.class, overloaded).getMessage());
    }

    @Test
    void ignoresDuplicateAndUnknownReplies() {
        TestProbe<String> target = harness.kit.createTestProbe();
        harness.announceLeader(1, "x");
        harness.proxy.tell(new Words.Say("one", target.getRef()));
        CommandBatch batch = harness.batchAt("x");
        try {
            harness.answer(harness.replied(first(batch), "first"));
            harness.answer(harness.replied(first(batch), "second"));
            harness.answer(harness.replied(first(batch) + 77, "third"));
            harness.proxy.tell(new Words.Say("two", target.getRef()));
            harness.answer(harness.replied(first(harness.batchAt("x")), "fourth"));
        } catch (ValueCodec.CodecException e) {
            throw new AssertionError(e);
        }

        assertEquals("first", target.receiveMessage(TIMEOUT));
        assertEquals("fourth", target.receiveMessage(TIMEOUT));
    }

    @Test
    void anUnserializableRetryHasAnUnknownOutcome() {
        harness.announceLeader(1, "x");
        CompletableFuture<String> reply = harness.ask(Words.Unsendable::new);
        harness.batchAt("x");

        harness.isLocal = false;
        harness.announceLeader(2, "y");

        failure(UnknownOutcome.class, reply);
    }

    @Test
    void serializesRemoteCommandsWithinTheSizeLimits() throws Exception {
        harness.close();
        harness = new ProxyHarness(false);
        TestProbe<String> target = harness.kit.createTestProbe();
        harness.proxy.tell(new Words.Say("a".repeat(400), target.getRef()));
        harness.proxy.tell(new Words.Say("b".repeat(400), target.getRef()));
        harness.proxy.tell(new Words.Say("c", target.getRef()));
        CompletableFuture<String> tooLarge = harness.say("x".repeat(501));
        CompletableFuture<String> unwritable = harness.ask(Words.Unsendable::new);
        harness.proxy.tell(new Words.Say("d", target.getRef()));

        harness.announceLeader(1, "x");

        List<Object> received = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            CommandBatch batch = harness.batchAt("x");
            SerializedCommands payload = assertInstanceOf(SerializedCommands.class, batch.payload());
            assertTrue(payload.bytes().length() <= ProxyHarness.SETTINGS.maxBatchBytes());
            Input bytes = new Input(payload.bytes().toArrayUnsafe());
            AskHome home = AskHome.of(batch.proxy());
            received.addAll(harness.codec.readCommands(bytes, payload.count(), ClassShapes.NONE, home));
            assertFalse(harness.codec.schemasAfter(bytes, 0).isEmpty(), "only the schemas of their classes follow");
        }
        assertEquals(
                List.of("a".repeat(400), "b".repeat(400), "c", "d"),
                received.stream().map(command -> ((Words.Say) command).word()).toList());
        assertTrue(String.valueOf(failure(Rejected.class, tooLarge).getMessage())
                .contains("500 are allowed (uitto.proxy.max-command-bytes)"));
        assertTrue(String.valueOf(failure(Rejected.class, unwritable).getMessage())
                .contains("org.uitto.replicated.internal.replica.Words$Unsendable"));
    }

    @Test
    void reportsResultsToAStreamByTicket() throws Exception {
        TestProbe<StreamedCommandResults> stream = harness.kit.createTestProbe();
        TestProbe<String> shared = harness.kit.createTestProbe();
        harness.announceLeader(1, "x");
        List<Object> commands = IntStream.range(0, 12)
                .<Object>mapToObj(i -> new Words.Say("w" + i, shared.getRef()))
                .toList();

        harness.inbox.tell(new ProxyInput.StreamedCommands(commands, 40, stream.getRef()));
        StreamedCommandResults refused = stream.receiveMessage(ProxyHarness.TIMEOUT);
        CommandBatch batch = harness.batchAt("x");
        harness.answer(harness.replied(first(batch) + 1, "one"), harness.replied(first(batch), "zero"));
        StreamedCommandResults answered = stream.receiveMessage(ProxyHarness.TIMEOUT);

        assertEquals(
                List.of(50L, 51L),
                refused.results().stream()
                        .map(StreamedCommandResults.StreamResult::ticket)
                        .toList());
        assertEquals(
                List.of(new StreamedCommandResults.Reply(40, "zero"), new StreamedCommandResults.Reply(41, "one")),
                answered.results());
        shared.expectNoMessage(Duration.ofMillis(20));
    }

    @Test
    void sendsASingleCommandWithoutDelay() {
        harness.announceLeader(1, "x");
        harness.tell("one");

        assertEquals(List.of("one"), words(harness.batchAt("x")));
    }

    @Test
    void deliversRepliesInTheOrderOfTheCommands() throws Exception {
        TestProbe<String> target = harness.kit.createTestProbe();
        harness.announceLeader(1, "x");
        harness.proxy.tell(new Words.Say("one", target.getRef()));
        CommandBatch first = harness.batchAt("x");
        harness.proxy.tell(new Words.Say("two", target.getRef()));

        harness.answer(harness.read(harness.batchAt("x"), "second"));
        harness.answer(harness.read(first, "first"));

        assertEquals(List.of("first", "second"), target.receiveSeveralMessages(2, TIMEOUT));
    }

    @Test
    void discardsAReadThatFollowsARetriedCommand() throws Exception {
        harness.announceLeader(1, "x");
        harness.tell("one");
        harness.batchAt("x");
        CompletableFuture<String> reply = harness.say("two");
        harness.answer(harness.read(harness.batchAt("x"), "without one"));

        harness.announceLeader(2, "y");
        assertEquals(List.of("one", "two"), words(harness.batchAt("y")));
        harness.answer(harness.replied(1, "done"));
        harness.answer(harness.replied(2, "with one"));

        assertReply("with one", reply);
    }

    @Test
    void aTellTimesOutOnlyWithoutProgress() throws Exception {
        UndeliveredCommands undelivered = UndeliveredCommands.get(harness.kit.system());
        harness.announceLeader(1, "x");
        harness.proxy.tell(new Words.Say("one", harness.kit.system().ignoreRef()));
        harness.proxy.tell(new Words.Say("two", harness.kit.system().ignoreRef()));
        harness.batchAt("x");
        harness.advance(Duration.ofSeconds(15));
        harness.answer(harness.replied(1, "done"));

        harness.advance(Duration.ofSeconds(15));
        assertEquals(0, undelivered.count());
        harness.advance(Duration.ofSeconds(7));
        assertEquals(1, undelivered.count());
    }

    @Test
    void doesNotResendAnAnsweredCommandToTheSameLeader() throws Exception {
        harness.announceLeader(1, "x");
        harness.tell("one");
        harness.batchAt("x");
        CompletableFuture<String> reply = harness.say("two");
        harness.answer(harness.read(harness.batchAt("x"), "refused"));

        harness.advance(Duration.ofSeconds(21));

        assertEquals(List.of("one"), words(harness.batchAt("x")));
        assertReply("refused", reply);
    }
}
