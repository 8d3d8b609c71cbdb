package org.uitto.replicated.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.replicated.internal.replica.ReplicaHarness.TIMEOUT;

import com.esotericsoftware.kryo.io.Input;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EffectFactory;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.Done;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.Replied;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.replica.Words.Act;
import org.uitto.replicated.internal.replica.Words.Memory;
import org.uitto.replicated.internal.replica.Words.Said;
import org.uitto.role.internal.RaftInput.ConfirmReads;
import org.uitto.role.internal.StateMachineNotification.ReadsReady;

/** Tests commands on a leader: their effects, limits and failures. */
class CommandHandlingTest {
    private static Act act(BiFunction<EffectFactory<Said, Memory>, Memory, Effect<Said, Memory>> how) {
        return new Act(how);
    }

    private static void confirm(ReplicaHarness harness) {
        ConfirmReads confirm = harness.raft.expectMessageClass(ConfirmReads.class, TIMEOUT);
        harness.notices.tell(new ReadsReady(List.of(confirm.ticket())));
    }

    @Test
    void stepsRunInOrderOnceCommittedWithTheStateAfterTheCommand() throws Exception {
        try (ReplicaHarness harness = new ReplicaHarness()) {
            List<String> ran = new CopyOnWriteArrayList<>();
            harness.lead(1);
            harness.sendLocal(
                    act((effect, _) -> effect.persist(List.of(new Said("one"), new Said("two")))
                            .thenRun(after -> ran.add("first " + after.all()))
                            .thenRun(() -> ran.add("second"))
                            .thenReply(harness.asker.getRef(), Memory::all)
                            .thenNoReply()),
                    harness.say("three"));
            EntryBatch entries = harness.proposed();
            List<EntryKind> kinds = new ArrayList<>();
            entries.payloads().forEach((kind, _, _, _) -> kinds.add(kind));
            assertEquals(
                    List.of(EntryKind.NO_OP, EntryKind.EVENTS, EntryKind.EVENTS),
                    kinds,
                    "the events of a command form one entry, and their schemas precede the first of a term");
            harness.awaitProcessed();
            assertEquals(List.of(), ran);

            harness.committed(entries);

            assertEquals("one two", harness.reply());
            assertEquals("one two three", harness.reply());
            assertEquals(List.of("first one two", "second"), ran);
        }
    }

    @Test
    void aCommandWithoutEventsOrReplyNeedsOnlyAConfirmation() throws Exception {
        try (ReplicaHarness harness = new ReplicaHarness()) {
            harness.lead(1);

            long number = harness.sendLocal(
                    act((effect, _) -> effect.none()),
                    act((effect, _) -> effect.unhandled()),
                    act((effect, _) -> effect.noReply()),
                    act((effect, _) -> effect.persist(List.of())));
            harness.assertNoMessages();
            confirm(harness);

            assertEquals(
                    List.of(
                            new Done(number, 1),
                            new Failed(number + 1, 1, Failure.REJECTED, "It is unhandled in the current state"),
                            new Done(number + 2, 1),
                            new Done(number + 3, 1)),
                    harness.results());
            harness.raft.expectNoMessage(java.time.Duration.ofMillis(20));
        }
    }

    @Test
    void aStepWithoutEventsWaitsForItsLogEntry() throws Exception {
        try (ReplicaHarness harness = new ReplicaHarness()) {
            List<String> ran = new CopyOnWriteArrayList<>();
            harness.lead(1);
            harness.sendLocal(act((effect, _) -> effect.none().thenRun(() -> ran.add("ran"))));
            harness.awaitProcessed();
            assertEquals(List.of(), ran);
            harness.committed(harness.proposed());

            harness.results();
            assertEquals(List.of("ran"), ran);
        }
    }

    @Test
    void aFailingStepDoesNotPreventTheNext() throws Exception {
        try (ReplicaHarness harness = new ReplicaHarness()) {
            harness.lead(1);
            harness.sendLocal(act((effect, _) -> effect.persist(new Said("one"))
                    .thenRun(() -> {
                        throw new IllegalStateException("as asked");
                    })
                    .thenReply(harness.asker.getRef(), Memory::all)));

            harness.committed(harness.proposed());

            assertEquals("one", harness.reply());
            assertInstanceOf(Done.class, harness.results().getFirst());
        }
    }

    @Test
    void stopsOnlyOnceEarlierEventsAreCommitted() throws Exception {
        try (ReplicaHarness harness = new ReplicaHarness()) {
            harness.lead(1);
            harness.sendLocal(harness.say("one"), act((effect, _) -> effect.stop()));
            EntryBatch entries = harness.proposed();
            harness.sendLocal(harness.say("two"));
            harness.proposed();
            harness.committed(entries.upTo(entries.firstIndex()));
            assertEquals("one", harness.reply());

            harness.committed(entries.from(entries.lastIndex()));

            harness.asker.expectTerminated(harness.replica, TIMEOUT);
            assertEquals(
                    List.of(
                            "LeadershipGained[term=1] []",
                            "Applied[index=3] [one]",
                            "Applied[index=4] [one]",
                            "LeadershipLost[term=1] [one]"),
                    harness.signals);
            assertInstanceOf(Done.class, harness.results().getFirst(), "the first word");
            assertInstanceOf(Done.class, harness.results().getFirst(), "the stop");
            assertEquals(
                    Failure.LEADERSHIP_LOST,
                    assertInstanceOf(Failed.class, harness.results().getFirst()).failure(),
                    "the second word");
        }
    }

    @Test
    @DisplayName("a failed handler rejects its command and leaves no trace in the state")
    void aFailedHandlerLeavesNoTrace() throws Exception {
        try (ReplicaHarness harness = new ReplicaHarness()) {
            harness.lead(1);

            long number = harness.sendLocal(
                    act((_, _) -> {
                        throw new IllegalArgumentException("as asked");
                    }),
                    act((effect, _) -> effect.persist(List.of(new Said("half"), new Said("unspeakable")))),
                    harness.say("whole"));
            EntryBatch proposed = harness.proposed();
            confirm(harness);

            List<CommandResult> answers = harness.results();
            assertEquals(
                    new Failed(
                            number,
                            1,
                            Failure.REJECTED,
                            "Its handler failed: java.lang.IllegalArgumentException: as asked",
                            ErrorCode.HANDLER_FAILED),
                    answers.get(0));
            assertEquals(
                    Failure.REJECTED,
                    assertInstanceOf(Failed.class, answers.get(1)).failure());
            assertEquals(3, proposed.payloads().count(), "the rejections are logged before the write");
            harness.committed(proposed);
            assertEquals("whole", harness.reply());
        }
    }

    @Test
    void anErrorInAHandlerRejectsOnlyItsCommand() throws Exception {
        try (ReplicaHarness harness = new ReplicaHarness()) {
            harness.lead(1);
            harness.sendLocal(
                    act((_, _) -> {
                        throw new StackOverflowError();
                    }),
                    act((_, _) -> {
                        throw new NoClassDefFoundError("gone/Helper");
                    }),
                    harness.say("next"));
            EntryBatch proposed = harness.proposed();
            confirm(harness);

            for (CommandResult answer : harness.results()) {
                assertEquals(
                        Failure.REJECTED, assertInstanceOf(Failed.class, answer).failure());
            }
            harness.committed(proposed);
            assertEquals("next", harness.reply());
        }
    }

    @Test
    @DisplayName("K10 C28 commands beyond the uncommitted limit are refused as overload, until some are committed")
    void refusesCommandsBeyondTheUncommittedLimit() throws Exception {
        try (ReplicaHarness harness =
                new ReplicaHarness(ReplicaHarness.settings(2, 1_000_000, 10_000, 10_000, Long.MAX_VALUE))) {
            harness.lead(1);

            long number =
                    harness.sendLocal(harness.say("one"), harness.recall(), harness.say("three"), harness.recall());

            List<CommandResult> refused = harness.results();
            assertEquals(2, refused.size());
            Failed failed = assertInstanceOf(Failed.class, refused.getFirst());
            assertEquals(number + 2, failed.number());
            assertEquals(Failure.OVERLOADED, failed.failure());
            assertTrue(failed.message().contains("uitto.replica.max-uncommitted-commands"), failed.message());
            harness.committed(harness.proposed());
            confirm(harness);
            assertEquals("one", harness.reply());
            assertEquals("one", harness.reply());
            harness.acknowledgeAll();
            harness.sendLocal(harness.say("two"));
            harness.committed(harness.proposed());
            assertEquals("one two", harness.reply());
        }
    }

    @Test
    @DisplayName("C28 event bytes beyond the uncommitted limit are refused as overload, until some are committed")
    void refusesEventBytesBeyondTheUncommittedLimit() throws Exception {
        try (ReplicaHarness harness =
                new ReplicaHarness(ReplicaHarness.settings(1_000, 300, 10_000, 10_000, Long.MAX_VALUE))) {
            harness.lead(1);
            harness.sendLocal(harness.say("x".repeat(300)), harness.say("more"));

            assertEquals(
                    Failure.OVERLOADED,
                    assertInstanceOf(Failed.class, harness.results().getFirst()).failure());

            harness.committed(harness.proposed());
            harness.reply();
            harness.acknowledgeAll();
            harness.sendLocal(harness.say("again"));
            assertEquals(1, harness.proposed().payloads().count());
        }
    }

    @Test
    void eventsLargerThanAllowedAreRejectedWithoutATrace() throws Exception {
        try (ReplicaHarness harness = new ReplicaHarness()) {
            harness.lead(1);

            harness.sendLocal(harness.say("x".repeat(9 << 20)), harness.say("small"));
            EntryBatch proposed = harness.proposed();
            confirm(harness);

            Failed failed = assertInstanceOf(Failed.class, harness.results().getFirst());
            assertEquals(Failure.REJECTED, failed.failure());
            assertTrue(failed.message().contains(" are allowed (uitto.pieces.max-bytes)"), failed.message());
            harness.committed(proposed);
            assertEquals("small", harness.reply());
        }
    }

    @Test
    void rejectsAnUnknownCommand() throws Exception {
        try (ReplicaHarness harness = new ReplicaHarness()) {
            harness.lead(1);
            long number = harness.sent(new ReplicaInput.LocalCommands(List.of("no command")));
            confirm(harness);

            Failed failed = assertInstanceOf(Failed.class, harness.results().getFirst());

            assertEquals(number, failed.number());
            assertEquals(Failure.REJECTED, failed.failure());
            assertTrue(failed.message().contains("java.lang.String"), failed.message());
        }
    }

    @Test
    void remoteRepliesAreSentWithTheResults() throws Exception {
        try (ReplicaHarness harness = new ReplicaHarness()) {
            harness.lead(1);
            long number = harness.sendRemote(harness.say("one"), harness.say("two"));

            harness.committed(harness.proposed());

            List<CommandResult> answers = harness.results();
            assertEquals(2, answers.size());
            for (int i = 0; i < 2; i++) {
                Replied replied = assertInstanceOf(Replied.class, answers.get(i));
                assertEquals(number + i, replied.number());
                Object value = harness.codec.read(new Input(replied.value().toArrayUnsafe()));
                assertEquals(i == 0 ? "one" : "one two", value);
            }
            harness.assertNoMessages();
        }
    }

    @Test
    void rejectsAReadWithAnOversizedReply() throws Exception {
        try (ReplicaHarness harness =
                new ReplicaHarness(ReplicaHarness.settings(1_000, 1_000_000, 10_000, 100, Long.MAX_VALUE))) {
            harness.lead(1);
            harness.sendLocal(harness.say("x".repeat(200)));
            harness.committed(harness.proposed());
            harness.reply();
            harness.results();

            harness.sendRemote(harness.recall());
            confirm(harness);

            Failed failed = assertInstanceOf(Failed.class, harness.results().getFirst());
            assertEquals(Failure.REJECTED, failed.failure());
            assertTrue(failed.message().contains("uitto.replica.max-answer-bytes"), failed.message());
        }
    }

    @Test
    void splitsResultsAcrossSeveralMessages() throws Exception {
        try (ReplicaHarness harness =
                new ReplicaHarness(ReplicaHarness.settings(1_000, 1_000_000, 10_000, 500, Long.MAX_VALUE))) {
            harness.lead(1);
            String word = "x".repeat(100);
            harness.sendRemote(harness.say(word), harness.say(word), harness.say(word));

            harness.committed(harness.proposed());

            assertEquals(2, harness.results().size());
            assertEquals(1, harness.results().size());
        }
    }

    @Test
    void rejectsAnUnreadableCommandAndHandlesTheNext() throws Exception {
        try (ReplicaHarness harness = new ReplicaHarness()) {
            harness.lead(1);
            byte[] bad = {(byte) 0xc6, 2, 0, 0, (byte) 0x83, '9', '9', 1, 0, 0, 0, 0};
            byte[] good = harness.codec.write(List.of(harness.say("good")));
            ByteString both = ByteString.fromArray(bad).concat(ByteString.fromArray(good));
            harness.sent(new ReplicaInput.SerializedCommands(2, both));
            EntryBatch proposed = harness.proposed();
            confirm(harness);

            List<CommandResult> refused = harness.results();
            assertEquals(1, refused.size(), refused.toString());
            assertEquals(
                    Failure.REJECTED,
                    assertInstanceOf(Failed.class, refused.getFirst()).failure());
            harness.committed(proposed);
            assertInstanceOf(Replied.class, harness.results().getFirst());
        }
    }

    @Test
    void sendsAReplyToAThirdPartyDirectly() throws Exception {
        try (ReplicaHarness harness = new ReplicaHarness()) {
            TestProbe<String> other = harness.kit.createTestProbe();
            harness.lead(1);
            harness.sendLocal(
                    act((effect, _) -> effect.persist(new Said("one")).thenReply(other.getRef(), Memory::all)));

            harness.committed(harness.proposed());

            assertEquals("one", other.receiveMessage(TIMEOUT));
            assertInstanceOf(Done.class, harness.results().getFirst());
        }
    }
}
