package org.uitto.replicated.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.replicated.internal.replica.ReplicaHarness.TIMEOUT;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.apache.pekko.actor.testkit.typed.javadsl.FishingOutcomes;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.log.EntryBatch;
import org.uitto.log.LogPosition;
import org.uitto.log.store.Drafts;
import org.uitto.log.store.SnapshotBytes;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.replicated.internal.Statuses;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReplicaStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput.TakeSnapshot;
import org.uitto.replicated.internal.session.Sessions;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.GetStatus;
import org.uitto.role.internal.RaftInput.SnapshotTaken;
import org.uitto.role.internal.RaftInput.StateMachineFailed;
import org.uitto.role.internal.StateMachineNotification;
import org.uitto.role.internal.StateMachineNotification.LogRecovered;
import org.uitto.role.internal.StateMachineNotification.SnapshotEnded;
import org.uitto.role.internal.StateMachineNotification.SnapshotRestored;

/** Tests when a replica takes a snapshot, and how it installs one. */
class ReplicaSnapshotTest {
    private ReplicaHarness harness;

    @BeforeEach
    void start() throws Exception {
        harness =
                new ReplicaHarness(ReplicaHarness.settings(1_000, 1_000_000, 10_000, 10_000, 1)); // After every entry.
        assertEquals(ReplicaHarness.SESSION, taken().index());
        harness.notices.tell(new SnapshotEnded(Optional.empty()));
    }

    private final Map<SnapshotTaken, ByteString> drafted = new HashMap<>();

    @AfterEach
    void stop() {
        harness.close();
    }

    private SnapshotTaken taken() {
        return harness.raft.expectMessageClass(SnapshotTaken.class, TIMEOUT);
    }

    /** Caches the bytes, because a draft can be read only once. */
    private ByteString bytesOf(SnapshotTaken taken) {
        return drafted.computeIfAbsent(taken, _ -> Drafts.bytesOf(taken.draft()));
    }

    private List<String> wordsOf(SnapshotTaken taken) throws Exception {
        Input input = new Input(bytesOf(taken).toArray());
        Sessions.read(input);
        return ((Words.Memory) harness.codec.read(input)).words();
    }

    private ReplicaStatus status() {
        TestProbe<ReplicaStatus> asker = harness.kit.createTestProbe();
        harness.replica.tell(new GetReplicaStatus(asker.getRef()));
        harness.raft.expectMessageClass(GetStatus.class, TIMEOUT).replyTo().tell(Statuses.follower(LogPosition.ZERO));
        return asker.receiveMessage(TIMEOUT);
    }

    @Test
    @DisplayName("D6 D7 a snapshot holds exactly the state at its index, despite concurrent commits")
    void aSnapshotHoldsTheStateAtItsIndex() throws Exception {
        List<String> said = new ArrayList<>();
        int taken = 0;
        while (said.size() < 200) {
            EntryBatch[] entries = new EntryBatch[10];
            for (int i = 0; i < entries.length; i++) {
                said.add("w" + said.size());
                entries[i] = harness.entryOf(1, said.getLast());
                harness.committed(entries[i]);
            }
            SnapshotTaken snapshot = taken();
            assertEquals(said.subList(0, (int) (snapshot.index() - ReplicaHarness.SESSION)), wordsOf(snapshot));
            harness.notices.tell(new SnapshotEnded(Optional.empty()));
            taken++;
        }
        assertTrue(taken >= 20);
    }

    @Test
    @DisplayName("D5 D21 one snapshot at a time: the next starts once the last has succeeded or failed")
    void takesOneSnapshotAtATime() throws Exception {
        harness.committed(harness.entryOf(1, "a"));
        assertEquals(2, taken().index());
        harness.committed(harness.entryOf(1, "b"));
        harness.committed(harness.entryOf(1, "c"));
        harness.assertNoMessages();
        harness.raft.expectNoMessage();

        harness.notices.tell(new SnapshotEnded(Optional.empty()));
        harness.committed(harness.entryOf(1, "d"));

        assertEquals(5, taken().index());
    }

    private SnapshotOutcome requestSnapshot(ReplicaHarness asking, Runnable meanwhile) {
        TestProbe<SnapshotOutcome> asker = asking.kit.createTestProbe();
        asking.replica.tell(new TakeSnapshot(asker.getRef()));
        meanwhile.run();
        return asker.receiveMessage(TIMEOUT);
    }

    @Test
    void takesARequestedSnapshotUnlessNothingIsNew() throws Exception {
        try (ReplicaHarness manual =
                new ReplicaHarness(ReplicaHarness.settings(1_000, 1_000_000, 10_000, 10_000, 1_000_000))) {
            manual.committed(manual.entryOf(1, "a"), manual.entryOf(1, "b"));
            manual.awaitProcessed();

            SnapshotOutcome outcome = requestSnapshot(manual, () -> {
                SnapshotTaken given = manual.raft.expectMessageClass(SnapshotTaken.class, TIMEOUT);
                assertEquals(3, given.index());
                manual.notices.tell(new SnapshotEnded(Optional.empty()));
            });

            assertEquals(new SnapshotOutcome(SnapshotOutcome.Result.TAKEN, 3, Optional.empty()), outcome);
            assertEquals(
                    new SnapshotOutcome(SnapshotOutcome.Result.NOTHING_NEW, 3, Optional.empty()),
                    requestSnapshot(manual, () -> {}));
        }
    }

    @Test
    void reportsWhyARequestedSnapshotFailed() throws Exception {
        try (ReplicaHarness manual =
                new ReplicaHarness(ReplicaHarness.settings(1_000, 1_000_000, 10_000, 10_000, 1_000_000))) {
            manual.committed(manual.entryOf(1, "a"));
            manual.awaitProcessed();

            SnapshotOutcome outcome = requestSnapshot(manual, () -> {
                manual.raft.expectMessageClass(SnapshotTaken.class, TIMEOUT);
                manual.notices.tell(new SnapshotEnded(Optional.of("the disk is full")));
            });

            assertEquals(
                    new SnapshotOutcome(SnapshotOutcome.Result.FAILED, 0, Optional.of("the disk is full")), outcome);
        }
    }

    @Tag("thorough")
    @Test
    void repeatsAForcedSnapshotThatTheLogStoreHasRefused() throws Exception {
        try (ReplicaHarness idle =
                new ReplicaHarness(ReplicaHarness.settings(1_000, 1_000_000, 10_000, 10_000, 1_000_000))) {
            idle.forceSnapshot();
            long index =
                    idle.raft.expectMessageClass(SnapshotTaken.class, TIMEOUT).index();

            idle.notices.tell(new SnapshotEnded(Optional.of("a peer is reading its slot")));

            assertEquals(
                    index,
                    idle.raft.expectMessageClass(SnapshotTaken.class, TIMEOUT).index());
        }
    }

    @Test
    void blamesTheHeapAndNotTheClassesIfASnapshotRunsOutOfMemory() throws Exception {
        try (ReplicaHarness manual =
                new ReplicaHarness(ReplicaHarness.settings(1_000, 1_000_000, 10_000, 10_000, 1_000_000))) {
            manual.committed(manual.entryOf(1, "a"));
            manual.awaitProcessed();

            SnapshotOutcome outcome = requestSnapshot(manual, () -> runOutOfMemory(manual));

            assertTrue(outcome.trouble().orElse("").contains("larger heap (-Xmx)"), outcome::toString);
        }
    }

    @Tag("thorough")
    @Test
    void repeatsAForcedSnapshotThatRanOutOfMemory() throws Exception {
        try (ReplicaHarness idle =
                new ReplicaHarness(ReplicaHarness.settings(1_000, 1_000_000, 10_000, 10_000, 1_000_000))) {
            idle.forceSnapshot();

            long index = runOutOfMemory(idle);

            assertEquals(
                    index,
                    idle.raft.expectMessageClass(SnapshotTaken.class, TIMEOUT).index());
        }
    }

    /** Fails the next snapshot, and returns its index. */
    private static long runOutOfMemory(ReplicaHarness replica) {
        SnapshotTaken taken = replica.raft.expectMessageClass(SnapshotTaken.class, TIMEOUT);
        taken.draft().fail(new OutOfMemoryError("Java heap space"));
        replica.notices.tell(new SnapshotEnded(Optional.of("it cannot be serialized")));
        return taken.index();
    }

    @Test
    void refusesARequestWhileASnapshotIsInProgress() throws Exception {
        harness.committed(harness.entryOf(1, "a"));
        taken();

        assertEquals(
                new SnapshotOutcome(SnapshotOutcome.Result.UNDER_WAY, 1, Optional.empty()),
                requestSnapshot(harness, () -> {}));
    }

    @Test
    void aHaltedReplicaCancelsAndRefusesSnapshots() throws Exception {
        harness.committed(harness.entryOf(1, "one"));
        SnapshotTaken inProgress = taken();

        harness.notices.tell(new StateMachineNotification.ParticipationEnded("its disk has failed"));
        harness.committed(harness.entryOf(1, "two"));
        status();

        assertThrows(CancellationException.class, () -> inProgress.draft().add(ByteString.fromString("more")));
        SnapshotOutcome outcome = requestSnapshot(harness, () -> {});
        assertEquals(SnapshotOutcome.Result.FAILED, outcome.result());
        assertTrue(outcome.trouble().orElse("").contains("has stopped participating"), outcome::toString);
    }

    @Test
    @DisplayName("D4 an installed snapshot replaces the state, and later entries are applied to it")
    void anInstalledSnapshotReplacesTheState() throws Exception {
        harness.committed(harness.entryOf(1, "mine"));
        taken();
        Output noSessions = new Output(16, -1);
        new Sessions().write(noSessions);
        SnapshotBytes theirs = harness.snapshotOf(noSessions.toBytes(), new Words.Memory(List.of("x", "y", "z")));

        harness.notices.tell(new SnapshotRestored(new LogPosition(0, 9), theirs));
        harness.notices.tell(new SnapshotEnded(Optional.empty())); // Ends its own snapshot, which is now obsolete.
        harness.committed(new EntryBatch(
                new LogPosition(2, 10), harness.entryOf(2, "after").payloads()));

        SnapshotTaken snapshot = taken();
        assertEquals(10, snapshot.index());
        assertEquals(List.of("x", "y", "z", "after"), wordsOf(snapshot));
        assertEquals(10, status().appliedIndex());
    }

    /** The Raft layer discards the snapshots of a state that it has replaced. */
    @Test
    void aSnapshotNamesTheGenerationOfItsState() throws Exception {
        Output noSessions = new Output(16, -1);
        new Sessions().write(noSessions);
        SnapshotBytes theirs = harness.snapshotOf(noSessions.toBytes(), new Words.Memory(List.of("x")));
        harness.committed(harness.entryOf(1, "mine"));
        assertEquals(0, taken().generation());
        harness.notices.tell(new SnapshotEnded(Optional.empty()));

        harness.notices.tell(new SnapshotRestored(new LogPosition(1, 9), theirs, 1));
        harness.committed(new EntryBatch(
                new LogPosition(2, 10), harness.entryOf(2, "after").payloads()));

        assertEquals(1, taken().generation());
    }

    /** Release 0.1 writes such a snapshot when it follows a leader that has recorded the schemas of its events. */
    @Test
    void appliesEventsAfterASnapshotWithoutSchemas() throws Exception {
        harness.committed(harness.entryOf(1, "mine"));
        taken();
        Output noSessions = new Output(16, -1);
        new Sessions().write(noSessions);
        harness.notices.tell(new SnapshotRestored(
                new LogPosition(2, 9), harness.snapshotOf(noSessions.toBytes(), new Words.Memory(List.of("x")))));
        harness.notices.tell(new SnapshotEnded(Optional.empty()));

        byte[] reply = harness.codec.write(List.of(new Words.Memory(List.of("x", "next"))));
        harness.committed(new EntryBatch(
                new LogPosition(2, 10),
                harness.entryOf(2, "next", Optional.of(reply)).payloads()));

        SnapshotTaken snapshot = taken();
        assertEquals(List.of("x", "next"), wordsOf(snapshot));

        harness.notices.tell(new SnapshotRestored(new LogPosition(2, 10), new SnapshotBytes.Held(bytesOf(snapshot))));
        harness.notices.tell(new SnapshotEnded(Optional.empty()));
        harness.committed(new EntryBatch(
                new LogPosition(2, 11),
                harness.entryOf(2, "last", Optional.of(reply)).payloads()));

        assertEquals(List.of("x", "next", "last"), wordsOf(taken()));
    }

    @Test
    @DisplayName("C26 an unreadable snapshot halts the replica with an error")
    void anUnreadableSnapshotHaltsTheReplica() {
        harness.notices.tell(new SnapshotRestored(
                new LogPosition(0, 9), new SnapshotBytes.Held(ByteString.fromArray(new byte[] {99, 1, 2}))));

        StateMachineFailed failed = harness.raft.expectMessageClass(StateMachineFailed.class, TIMEOUT);
        assertTrue(failed.reason().contains("The snapshot of the state after index 9"));
        assertEquals(Optional.empty(), failed.storageFailure());
    }

    @Test
    void aFailedReadOfASnapshotIsAStorageFailureAndIsRepeatedForARaftActorThatWasLoading() {
        harness.notices.tell(new SnapshotRestored(new LogPosition(0, 9), new SnapshotBytes() {
            @Override
            public long lengthBytes() {
                return 100;
            }

            @Override
            public InputStream from(long offset) {
                return new InputStream() {
                    @Override
                    public int read() throws IOException {
                        throw new IOException("Too many open files");
                    }

                    @Override
                    public int read(byte[] target, int start, int count) throws IOException {
                        return read();
                    }
                };
            }
        }));

        StateMachineFailed failed = harness.raft.expectMessageClass(StateMachineFailed.class, TIMEOUT);
        assertTrue(failed.storageFailure().isPresent());
        assertTrue(failed.reason().endsWith("Too many open files"), failed.reason());

        harness.notices.tell(new LogRecovered(new LogPosition(0, 9)));
        List<RaftInput> next = harness.raft.fishForMessage(
                TIMEOUT,
                input -> input instanceof RaftInput.GetStatus // A halted replica looks for a peer that can lead.
                        ? FishingOutcomes.continueAndIgnore()
                        : FishingOutcomes.complete());
        assertEquals(List.of(failed), next);
    }
}
