package org.uitto.log.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.uitto.damage.DamagedEvents;
import org.uitto.internal.testing.ScriptedJournal;
import org.uitto.internal.testing.ScriptedJournal.Script;
import org.uitto.internal.testing.ScriptedJournal.Treatment;
import org.uitto.log.Configuration;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.GroupId;
import org.uitto.log.LogMutation;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogMutation.LogDiscarded;
import org.uitto.log.LogMutation.PrefixCompacted;
import org.uitto.log.LogMutation.SnapshotInstalled;
import org.uitto.log.LogMutation.Started;
import org.uitto.log.LogMutation.StorageSaved;
import org.uitto.log.LogMutation.TermAndVoteSaved;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.Payloads;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.StorageId;
import org.uitto.log.StorageRecord;
import org.uitto.log.StoredSnapshot;
import org.uitto.log.TermAndVote;
import org.uitto.log.internal.InMemoryLog;
import org.uitto.log.internal.LogView;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.log.store.LogNotice.LogFailed;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.log.store.LogNotice.Recovered;

/** Tests the durable log on a scripted Pekko journal. */
class LogStoreTest {
    private static final GroupId GROUP = new GroupId("g");
    private static final NodeId SELF = new NodeId("a");
    private static final String PERSISTENCE_ID = LogStore.persistenceId(GROUP, SELF, 1);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private ActorTestKit kit;
    private Script script;
    private int stores;

    @BeforeEach
    void start(TestInfo test) {
        String name = test.getDisplayName();
        script = ScriptedJournal.of(name);
        kit = ActorTestKit.create(ConfigFactory.parseString("scripted { class = \"" + ScriptedJournal.class.getName()
                        + "\", plugin-dispatcher = \"pekko.actor.default-dispatcher\" }")
                .withValue("scripted.script", com.typesafe.config.ConfigValueFactory.fromAnyRef(name))
                .withFallback(ConfigFactory.parseString(LogStore.JOURNAL_SETTING + " = scripted"))
                .withFallback(ConfigFactory.load()));
    }

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    private ActorRef store(TestProbe<LogNotice> owner) {
        stores++;
        return ((ExtendedActorSystem) Adapter.toClassic(kit.system()))
                .systemActorOf(
                        LogStore.props(PERSISTENCE_ID, new SplittableRandom(stores)::nextLong, owner.getRef()),
                        "store-" + stores);
    }

    private void stopStore(ActorRef store) {
        store.tell(PoisonPill.getInstance(), ActorRef.noSender());
        kit.<LogNotice>createTestProbe().expectTerminated(Adapter.toTyped(store), TIMEOUT);
    }

    private Recovered recoverOnce() {
        TestProbe<LogNotice> owner = kit.createTestProbe();
        ActorRef store = store(owner);
        Recovered recovered = owner.expectMessageClass(Recovered.class, TIMEOUT);
        stopStore(store);
        return recovered;
    }

    private static void write(ActorRef store, long number, LogMutation... mutations) {
        store.tell(new LogStore.Write(number, List.of(mutations)), ActorRef.noSender());
    }

    private static EntriesAppended appended(LogPosition prev, long... terms) {
        List<EntryBatch> batches = new ArrayList<>();
        for (long term : terms) {
            LogPosition at = new LogPosition(term, prev.index() + batches.size() + 1);
            batches.add(new EntryBatch(
                    at,
                    Payloads.single(
                            EntryKind.EVENTS, at.toString().getBytes(java.nio.charset.StandardCharsets.UTF_8))));
        }
        return new EntriesAppended(prev, batches);
    }

    private static TermAndVoteSaved saved(long term, String votedFor) {
        return new TermAndVoteSaved(new TermAndVote(term, Optional.of(new NodeId(votedFor))));
    }

    private static List<EntryBatch> contents(LogView log) {
        return LongStream.rangeClosed(1, log.last().index())
                .mapToObj(index -> log.read(index, index, Long.MAX_VALUE).getFirst())
                .toList();
    }

    @Test
    void startsEmpty() {
        Recovered recovered = recoverOnce();

        assertEquals(LogPosition.ZERO, recovered.log().last());
        assertEquals(TermAndVote.INITIAL, recovered.saved());
        assertEquals(1, recovered.start().incarnation());
    }

    @Test
    @DisplayName("K1 persists a new incarnation on each start, before reporting recovery")
    void countsEachStart() {
        for (long start = 1; start <= 5; start++) {
            NodeIncarnation recovered = recoverOnce().start();
            assertEquals(start, recovered.incarnation());
            LogMutations event = (LogMutations) script.events().get((int) start - 1);
            assertEquals(
                    new Started(start, recovered.nonce()), event.mutations().getFirst());
        }
    }

    @Test
    void recoversWhatWasReportedDurable() {
        TestProbe<LogNotice> owner = kit.createTestProbe();
        ActorRef store = store(owner);
        owner.expectMessageClass(Recovered.class, TIMEOUT);

        write(store, 1, saved(2, "b"), appended(LogPosition.ZERO, 1, 1, 2));
        assertEquals(new Persisted(1, new LogPosition(2, 3), saved(2, "b").value()), owner.receiveMessage(TIMEOUT));
        write(store, 2, appended(new LogPosition(1, 1), 3));
        assertEquals(new Persisted(2, new LogPosition(3, 2), saved(2, "b").value()), owner.receiveMessage(TIMEOUT));
        stopStore(store);

        Recovered recovered = recoverOnce();
        assertEquals(saved(2, "b").value(), recovered.saved());
        assertEquals(2, recovered.start().incarnation());
        assertEquals(new LogPosition(3, 2), recovered.log().last());
        assertEquals(1, recovered.log().termAt(1));
    }

    @Test
    @DisplayName("C17 durability is reported by position: after a truncation the index may be smaller")
    void reportsDurabilityByPosition() {
        TestProbe<LogNotice> owner = kit.createTestProbe();
        ActorRef store = store(owner);
        owner.expectMessageClass(Recovered.class, TIMEOUT);
        script.treatWritesWith(Treatment.HOLD);

        write(store, 1, appended(LogPosition.ZERO, 1, 1, 1));
        write(store, 2, appended(new LogPosition(1, 1), 2));
        script.release();

        assertEquals(
                new LogPosition(1, 3),
                owner.expectMessageClass(Persisted.class, TIMEOUT).last());
        assertEquals(
                new LogPosition(2, 2),
                owner.expectMessageClass(Persisted.class, TIMEOUT).last());
    }

    @Test
    void batchesWritesThatArriveDuringAWrite() {
        TestProbe<LogNotice> owner = kit.createTestProbe();
        ActorRef store = store(owner);
        owner.expectMessageClass(Recovered.class, TIMEOUT);
        script.treatWritesWith(Treatment.HOLD);
        write(store, 1, appended(LogPosition.ZERO, 1));
        waitAtMost(TIMEOUT).untilAsserted(() -> assertEquals(1, script.heldCount()));

        for (long i = 2; i <= 500; i++) {
            write(store, i, appended(new LogPosition(1, i - 1), 1));
        }
        TestProbe<LogNotice> askedBehind = kit.createTestProbe();
        store.tell(
                new org.apache.pekko.actor.Identify(1),
                Adapter.toClassic(askedBehind.getRef().unsafeUpcast()));
        askedBehind.receiveMessage(TIMEOUT);
        assertEquals(1, script.heldCount());
        script.release();

        assertEquals(1, owner.expectMessageClass(Persisted.class, TIMEOUT).writeNumber());
        assertEquals(500, owner.expectMessageClass(Persisted.class, TIMEOUT).writeNumber());
        assertEquals(3, script.events().size(), "the start, the first write, all the others");
        assertEquals(499, ((LogMutations) script.events().get(2)).mutations().size());
    }

    @Test
    @DisplayName("K12 every prefix of the events gives the log as it was at that time")
    void everyPrefixOfTheEventsGivesTheLogAsItWas() {
        record AtThatTime(List<EntryBatch> log, TermAndVote saved) {}
        SplittableRandom random = new SplittableRandom(12);
        InMemoryLog log = new InMemoryLog();
        TermAndVote saved = TermAndVote.INITIAL;
        List<LogMutations> events = new ArrayList<>();
        List<AtThatTime> history = new ArrayList<>(List.of(new AtThatTime(List.of(), saved)));
        for (int i = 0; i < 60; i++) {
            List<LogMutation> mutations = new ArrayList<>();
            if (random.nextInt(3) == 0) {
                saved = new TermAndVote(saved.term() + 1, Optional.of(SELF));
                mutations.add(new TermAndVoteSaved(saved));
            }
            long keep = random.nextBoolean()
                    ? log.last().index()
                    : random.nextLong(log.last().index() + 1);
            long term = Math.max(saved.term(), log.termAt(keep)) + 1;
            EntriesAppended appended = appended(log.positionAt(keep), term, term, term + 1);
            log.apply(appended);
            mutations.add(appended);
            events.add(new LogMutations(mutations));
            history.add(new AtThatTime(contents(log), saved));
        }

        for (int prefix = 0; prefix <= events.size(); prefix++) {
            script.stored(PERSISTENCE_ID, events.subList(0, prefix));
            Recovered recovered = recoverOnce();

            assertEquals(history.get(prefix).log(), contents(recovered.log()), "after " + prefix + " events");
            assertEquals(history.get(prefix).saved(), recovered.saved());
        }
    }

    @ParameterizedTest(name = "H1 K6 nothing is acknowledged or written after a write ends with {0}")
    @EnumSource(
            value = Treatment.class,
            names = {"FAIL", "REJECT"})
    void acknowledgesNothingAfterAFailedWrite(Treatment treatment) {
        TestProbe<LogNotice> owner = kit.createTestProbe();
        ActorRef store = store(owner);
        owner.expectMessageClass(Recovered.class, TIMEOUT);
        write(store, 1, appended(LogPosition.ZERO, 1));
        owner.expectMessageClass(Persisted.class, TIMEOUT);
        int eventsBefore = script.events().size();
        script.treatWritesWith(treatment);

        write(store, 2, appended(new LogPosition(1, 1), 1));
        write(store, 3, appended(new LogPosition(1, 2), 1));

        LogFailed failed = owner.expectMessageClass(LogFailed.class, TIMEOUT);
        assertTrue(
                failed.reason().startsWith("Storage failure: the Raft log uitto/g/a in journal scripted "),
                failed.reason());
        String cause = treatment == Treatment.FAIL ? "the disk is gone" : "not this one";
        assertTrue(failed.reason().contains(cause), failed.reason());
        script.treatWritesWith(Treatment.STORE);
        owner.expectTerminated(Adapter.toTyped(store), TIMEOUT);
        assertEquals(eventsBefore, script.events().size(), "never tried again");
        owner.expectNoMessage(Duration.ofMillis(50));
    }

    @Test
    @DisplayName("H1 K6 the start fails if the incarnation cannot be persisted")
    void startFailsIfTheIncarnationCannotBePersisted() {
        script.treatWritesWith(Treatment.FAIL);
        TestProbe<LogNotice> owner = kit.createTestProbe();

        store(owner);

        owner.expectMessageClass(LogFailed.class, TIMEOUT);
    }

    private void assertFailsToRecover(String reason) {
        TestProbe<LogNotice> owner = kit.createTestProbe();
        ActorRef store = store(owner);

        LogFailed failed = owner.expectMessageClass(LogFailed.class, TIMEOUT);
        assertTrue(failed.reason().contains("cannot be recovered"), failed.reason());
        assertTrue(failed.reason().contains(reason), failed.reason());
        owner.expectTerminated(Adapter.toTyped(store), TIMEOUT);
    }

    @Test
    @DisplayName("H16 an unreadable log is not recreated")
    void unreadableLogIsNotRecreated() {
        List<LogMutations> events = List.of(new LogMutations(List.of(appended(LogPosition.ZERO, 1, 1))));
        script.stored(PERSISTENCE_ID, events);
        script.failReplays(new IllegalStateException("record 7 is damaged"));

        assertFailsToRecover("record 7 is damaged");
        assertEquals(events, script.events());
    }

    @Test
    void recoveryFailsWithoutTheHighestSequenceNumber() {
        script.failReadingTheHighestNumber(new IllegalStateException("no such directory"));

        assertFailsToRecover("no such directory");
    }

    @Test
    @DisplayName("K7 K12 inconsistent events fail the recovery")
    void recoveryFailsOnInconsistentEvents() {
        script.stored(
                PERSISTENCE_ID,
                List.of(
                        new LogMutations(List.of(appended(LogPosition.ZERO, 1, 1))),
                        new LogMutations(List.of(appended(new LogPosition(2, 2), 2)))));

        assertFailsToRecover("Cannot append entries after 2/2: the log does not contain that entry, and ends with 1/2");
    }

    @Test
    @DisplayName("H10 an event missing in the middle or at the end fails the recovery")
    void recoveryFailsIfAnEventIsMissing() {
        StoredSnapshot snapshot = new StoredSnapshot(
                SnapshotInfo.of(new LogPosition(1, 2), Configuration.of(List.of(SELF)), new byte[3]), 1, 1);
        List<LogMutations> events = List.of(
                new LogMutations(List.of(new Started(1, 7), appended(LogPosition.ZERO, 1, 1))),
                new LogMutations(List.of(saved(2, "b"))),
                new LogMutations(List.of(appended(new LogPosition(1, 2), 2, 2))),
                new LogMutations(List.of(new PrefixCompacted(snapshot, new LogPosition(1, 1)))),
                new LogMutations(List.of(appended(new LogPosition(2, 4), 2))),
                new LogMutations(List.of(new Started(2, 8))));
        for (long missing = 2; missing <= events.size(); missing++) {
            script.stored(PERSISTENCE_ID, events);
            script.lose(missing);
            TestProbe<LogNotice> owner = kit.createTestProbe();

            ActorRef store = store(owner);

            LogFailed failed = owner.expectMessageClass(LogFailed.class, TIMEOUT);
            assertTrue(failed.reason().contains("events are missing from the journal"), failed.reason());
            assertTrue(failed.reason().contains("sequence number " + (missing - 1)), failed.reason());
            assertTrue(failed.damaged(), "its peers have what it lacks");
            owner.expectTerminated(Adapter.toTyped(store), TIMEOUT);
        }
    }

    @Test
    @DisplayName("H10 a log that starts after an unknown compaction fails the recovery")
    void recoveryFailsIfThePrefixIsMissingWithoutASnapshot() {
        script.stored(
                PERSISTENCE_ID,
                List.of(
                        new LogMutations(List.of(appended(LogPosition.ZERO, 1, 1))),
                        new LogMutations(List.of(appended(new LogPosition(1, 2), 2, 2)))));
        script.lose(1);

        assertFailsToRecover("it starts after 1/2, but no snapshot reaches further than index 0");
    }

    @Test
    @DisplayName("D17 truncated entries may precede their replacements in an event that outlives a compaction")
    void recoversWhenTruncatedEntriesStartAfterTheLogBase() {
        LogPosition cutAt = new LogPosition(1, 8);
        StoredSnapshot snapshot = new StoredSnapshot(
                SnapshotInfo.of(new LogPosition(2, 9), Configuration.of(List.of(SELF)), new byte[3]), 1, 1);
        script.stored(
                PERSISTENCE_ID,
                List.of(
                        new LogMutations(List.of(appended(LogPosition.ZERO, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1))),
                        new LogMutations(
                                List.of(appended(new LogPosition(1, 11), 1, 1), saved(2, "b"), appended(cutAt, 2))),
                        new LogMutations(List.of(new PrefixCompacted(snapshot, cutAt)))));
        script.lose(1);

        InMemoryLog log = recoverOnce().log();

        assertEquals(cutAt, log.base());
        assertEquals(new LogPosition(2, 9), log.last());
    }

    @Test
    @DisplayName("D2 after a snapshot took the log's place its configuration is in force, also after a restart")
    void theConfigurationOfASnapshotIsInForceAfterARestart() {
        Configuration committed = Configuration.of(List.of(SELF, new NodeId("b"), new NodeId("c")));
        Configuration uncommitted = committed.with(new NodeId("b"), new StorageId(77));
        EntriesAppended readmission = new EntriesAppended(
                new LogPosition(1, 2),
                List.of(new EntryBatch(
                        new LogPosition(2, 3), Payloads.single(EntryKind.CONFIGURATION, uncommitted.toBytes()))));
        StoredSnapshot snapshot =
                new StoredSnapshot(SnapshotInfo.of(new LogPosition(3, 3), committed, new byte[3]), 1, 1);
        TestProbe<LogNotice> owner = kit.createTestProbe();
        ActorRef store = store(owner);
        owner.expectMessageClass(Recovered.class, TIMEOUT);
        write(store, 1, appended(LogPosition.ZERO, 1, 1), readmission);
        write(store, 2, new SnapshotInstalled(snapshot));
        owner.expectMessageClass(Persisted.class, TIMEOUT);
        owner.expectMessageClass(Persisted.class, TIMEOUT);
        stopStore(store);

        InMemoryLog log = recoverOnce().log();

        assertEquals(Optional.of(committed), log.configurationAt(3));
        assertEquals(3, log.configurationIndex());
    }

    @Test
    @DisplayName("A15 a storage keeps its id from its first start, also across a compaction")
    void storageIdSurvivesRestartsAndCompaction() {
        StorageRecord first = recoverOnce().storage();
        assertFalse(first.admitted(), "only the peers know whether it is the node's first storage");
        TestProbe<LogNotice> owner = kit.createTestProbe();
        ActorRef store = store(owner);
        assertEquals(first, owner.expectMessageClass(Recovered.class, TIMEOUT).storage());
        StorageRecord known = first.withPeerIfAbsent(new NodeId("b"), new StorageId(7))
                .withAdmission(StorageRecord.Admission.BY_THE_LOG);
        StoredSnapshot snapshot = new StoredSnapshot(
                SnapshotInfo.of(new LogPosition(1, 2), Configuration.of(List.of(SELF)), new byte[3]), 1, 1);
        write(store, 1, new StorageSaved(known), appended(LogPosition.ZERO, 1, 1, 1));
        write(store, 2, new PrefixCompacted(snapshot, new LogPosition(1, 2)));
        owner.expectMessageClass(Persisted.class, TIMEOUT);
        owner.expectMessageClass(Persisted.class, TIMEOUT);
        stopStore(store);

        Recovered recovered = recoverOnce();
        assertEquals(known, recovered.storage());
        assertEquals(known.own(), recovered.start().storage());
        assertEquals(3, recovered.start().incarnation());
        assertEquals(new LogPosition(1, 3), recovered.log().last());
    }

    @Test
    void reportsTheLastPositionOfALogThatWasRecoveredWithoutEntries() {
        LogPosition last = new LogPosition(1, 3);
        StoredSnapshot snapshot =
                new StoredSnapshot(SnapshotInfo.of(last, Configuration.of(List.of(SELF)), new byte[3]), 1, 1);
        script.stored(
                PERSISTENCE_ID,
                List.of(
                        new LogMutations(List.of(appended(LogPosition.ZERO, 1, 1, 1))),
                        new LogMutations(List.of(new PrefixCompacted(snapshot, last)))));
        script.lose(1);
        TestProbe<LogNotice> owner = kit.createTestProbe();

        ActorRef store = store(owner);
        assertEquals(
                last, owner.expectMessageClass(Recovered.class, TIMEOUT).log().last());
        write(store, 1, saved(2, "b"));
        assertEquals(last, owner.expectMessageClass(Persisted.class, TIMEOUT).last());
    }

    @Test
    @DisplayName("A15 a discarded log restarts empty, with its term and vote and a new storage id")
    void discardedLogRestartsWithANewStorageId() {
        TestProbe<LogNotice> owner = kit.createTestProbe();
        ActorRef store = store(owner);
        StorageRecord first = owner.expectMessageClass(Recovered.class, TIMEOUT).storage();
        StorageRecord renamed =
                first.withAdmission(StorageRecord.Admission.BY_THE_LOG).withNewStorageId(new StorageId(9));
        write(store, 1, saved(4, "b"), appended(LogPosition.ZERO, 1, 2, 4));
        write(store, 2, new LogDiscarded(), new StorageSaved(renamed));
        owner.expectMessageClass(Persisted.class, TIMEOUT);
        assertEquals(new Persisted(2, LogPosition.ZERO, saved(4, "b").value()), owner.receiveMessage(TIMEOUT));
        write(store, 3, appended(LogPosition.ZERO, 5));
        owner.expectMessageClass(Persisted.class, TIMEOUT);
        stopStore(store);

        Recovered recovered = recoverOnce();
        assertEquals(new LogPosition(5, 1), recovered.log().last());
        assertEquals(saved(4, "b").value(), recovered.saved());
        assertEquals(renamed, recovered.storage());
    }

    /** A journal exception that identifies the persistence id with corrupt events. */
    private static final class Damage extends RuntimeException implements DamagedEvents {
        private static final long serialVersionUID = 1L;

        private final transient Optional<String> persistenceId;

        Damage(Optional<String> persistenceId) {
            super("record 7 is damaged");
            this.persistenceId = persistenceId;
        }

        @Override
        public Optional<String> persistenceId() {
            return persistenceId;
        }
    }

    private boolean isReportedCorrupt(Optional<String> persistenceId) {
        script.stored(PERSISTENCE_ID, List.of(new LogMutations(List.of(appended(LogPosition.ZERO, 1)))));
        script.failReplays(new IllegalStateException("wrapped", new Damage(persistenceId)));
        TestProbe<LogNotice> owner = kit.createTestProbe();
        store(owner);
        return owner.expectMessageClass(LogFailed.class, TIMEOUT).damaged();
    }

    @Test
    @DisplayName("H16 a log is corrupt only if the journal reports that for its persistence id")
    void logIsCorruptOnlyIfTheJournalNamesIt() {
        assertTrue(isReportedCorrupt(Optional.of(PERSISTENCE_ID)));
        assertFalse(isReportedCorrupt(Optional.of("uitto/g/b")));
        assertFalse(isReportedCorrupt(Optional.empty()));
    }

    @Test
    void eachGenerationHasItsOwnPersistenceId() {
        assertEquals("uitto/g/a", LogStore.persistenceId(GROUP, SELF, 1));
        assertEquals("uitto/g/generation-2/a", LogStore.persistenceId(GROUP, SELF, 2));
    }
}
