package org.uitto.rocksdb.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.rocksdb.internal.NotebookCluster.TIMEOUT;
import static org.uitto.rocksdb.internal.NotebookCluster.join;

import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.scan.EntityScan;
import org.uitto.entity.internal.scan.ScanMessage;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.internal.testing.Waiting;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException;

/** {@code all}, {@code list} and {@code getAll} see one moment, and hold a state only while they need it. With both stores. */
@Tag("thorough")
@Tag("acceptance")
class RecordMomentTest {
    /** Runs when the next {@link Note} is created or deserialized. */
    private static final AtomicReference<Runnable> ON_NEXT_NOTE = new AtomicReference<>(() -> {});

    private static volatile boolean rejectsEmptyNotes;

    record Account(long cents, String padding) implements KryoSerializable {}

    record Note(String text) implements KryoSerializable {
        Note {
            ON_NEXT_NOTE.getAndSet(() -> {}).run();
            if (rejectsEmptyNotes && text.isEmpty()) {
                throw new IllegalArgumentException("The note is empty");
            }
        }
    }

    static final EntityTypeKey<RecordCommand<Account>> ACCOUNT = RecordBehavior.typeKey("Account");
    static final EntityTypeKey<RecordCommand<Note>> NOTE = RecordBehavior.typeKey("Note");
    static final View<Account, Done> BY_CENTS = View.of(
            ACCOUNT,
            "by-cents",
            1,
            (_, account) -> List.of(View.row(Key.of(account.cents())), View.row(Key.of(-account.cents()))));

    record Transfer(String from, String to) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            tx.update(ACCOUNT, from, account -> new Account(account.cents() - 10, account.padding()));
            tx.update(ACCOUNT, to, account -> new Account(account.cents() + 10, account.padding()));
            return true;
        }
    }

    /** Returns whether the first note that it has got was collected while it got the others. */
    record Join(int count) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            var _ = tx.stream(ACCOUNT).count();
            WeakReference<Note> first = new WeakReference<>(tx.get(NOTE, "0").orElseThrow());
            IntStream.range(1, count).forEach(i -> tx.get(NOTE, "" + i));
            System.gc();
            return first.refersTo(null);
        }
    }

    @TempDir
    private Path folder = Path.of("");

    @SuppressWarnings("NullAway.Init") // Each test starts them.
    private NotebookCluster cluster;

    @SuppressWarnings("NullAway.Init")
    private ActorSystem<Void> system;

    private void start(String store) {
        cluster = new NotebookCluster(folder, NotebookCluster.LINE + "uitto.entities.store = " + store, "a");
        system = cluster.startAll(List.of());
        ClusterSharding.get(system)
                .init(Entity.of(ACCOUNT, context -> new RecordBehavior<Account>(context) {})
                        .withViews(BY_CENTS));
        ClusterSharding.get(system).init(Entity.of(NOTE, context -> new RecordBehavior<Note>(context) {}));
    }

    @AfterEach
    void stop() {
        rejectsEmptyNotes = false;
        cluster.close();
    }

    private <T> Records<T> records(EntityTypeKey<RecordCommand<T>> type) {
        return Records.of(system, type).withTimeout(TIMEOUT);
    }

    private <T> List<String> fill(EntityTypeKey<RecordCommand<T>> type, int count, T value) {
        List<String> ids = IntStream.range(0, count).mapToObj(i -> "" + i).toList();
        ids.stream().map(id -> records(type).create(id, value)).toList().forEach(NotebookCluster::join);
        return ids;
    }

    private CompletionStage<Map<String, Account>> read(int number, List<String> ids) {
        Records<Account> accounts = records(ACCOUNT);
        return switch (number % 3) {
            case 0 -> accounts.all();
            case 1 -> accounts.list(accounts.query(BY_CENTS));
            default -> accounts.getAll(ids);
        };
    }

    private static List<Long> countAndTotalOf(Map<String, Account> accounts) {
        return List.of(
                (long) accounts.size(),
                accounts.values().stream().mapToLong(Account::cents).sum());
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void shortAndLongResultsHaveNoHalfTransferAlsoAThousandAtOnce(String store) {
        start(store);
        for (int count : List.of(30, 50)) { // The last 20 make the result exceed one reply.
            List<String> ids = fill(ACCOUNT, count, new Account(100, count == 30 ? "" : "x".repeat(8_000)));
            List<Long> expected = List.of((long) count, 100L * count);
            AtomicBoolean isRunning = new AtomicBoolean(true);
            CompletableFuture<Void> writer = CompletableFuture.runAsync(
                    () -> {
                        for (int i = 0; isRunning.get(); i++) {
                            join(Transactions.of(system)
                                    .withTimeout(TIMEOUT)
                                    .call(new Transfer("" + i % 10, "" + (count - 1 - i % 7))));
                        }
                    },
                    task -> Thread.ofPlatform().start(task));
            try {
                IntStream.range(0, 60).forEach(i -> assertEquals(expected, countAndTotalOf(join(read(i, ids)))));
                IntStream.range(0, 1_000)
                        .mapToObj(i -> read(i, ids).thenApply(RecordMomentTest::countAndTotalOf))
                        .toList()
                        .forEach(result -> assertEquals(expected, join(result)));
            } finally {
                isRunning.set(false);
                join(writer);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void aLongResultStartsAgainIfItsStateIsReleased(String store) {
        start(store);
        fill(NOTE, 200, new Note("x".repeat(30_000)));
        EntityNode node = ClusterSharding.get(system).groupsOf(NOTE).node();
        ON_NEXT_NOTE.set(() ->
                join(node.<Boolean>ask(NOTE.group(), replyTo -> new EntityCommand.Erase<>("7", replyTo), TIMEOUT)));

        Set<String> ids = join(records(NOTE).all()).keySet();

        assertFalse(ids.contains("7"));
        assertEquals(199, ids.size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void anUnreadableRecordFailsOnlyTheResultsThatContainIt(String store) {
        start(store);
        List<String> ids = fill(NOTE, 3, new Note("text"));
        var notes = records(NOTE).blocking();
        notes.create("empty", new Note(""));

        rejectsEmptyNotes = true;

        assertEquals(ids, List.copyOf(notes.getAll(ids).keySet()));
        assertThrows(ReplicationException.Rejected.class, () -> notes.getAll(List.of("0", "empty")));
        String message =
                assertThrows(ReplicationException.Rejected.class, notes::all).toString();
        assertTrue(message.contains("Note \"empty\""), message);
    }

    @Test
    void listsSkipFailedRowsAlsoOfATypeWhoseFactoryRefusesMostIds() {
        start("heap");
        List.of("n0", "n1", "n2").forEach(id -> join(records(NOTE).create(id, new Note("text"))));
        cluster.stopAll();
        system = cluster.startAll(List.of());
        View<Note, Done> byId =
                View.of(NOTE, "by-id", 1, (id, _) -> List.of(View.row(Key.of(2 / Integer.parseInt(id.substring(1))))));
        ClusterSharding.get(system)
                .init(Entity.of(NOTE, context -> {
                            if (!context.getEntityId().matches("n[0-2]")) {
                                throw new IllegalArgumentException("No such note");
                            }
                            return new RecordBehavior<Note>(context) {};
                        })
                        .withViews(byId));
        var notes = records(NOTE).blocking();
        Set<String> skipped = ConcurrentHashMap.newKeySet();

        assertEquals(
                List.of("n2", "n1"),
                List.copyOf(notes.list(notes.query(byId).skipFailed(skipped::addAll))
                        .keySet()));
        assertEquals(Set.of("n0"), skipped);
        assertThrows(ReplicationException.ViewUnavailable.class, () -> notes.list(notes.query(byId)));
        assertEquals(Set.of("n0", "n1", "n2"), notes.all().keySet());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void scansWhoseReadersAreGoneBlockNoShortListAndEndWithinSeconds(boolean haveReadersStarted) {
        start("heap");
        List<String> ids = fill(ACCOUNT, 3, new Account(100, ""));
        EntityNode node = ClusterSharding.get(system).groupsOf(ACCOUNT).node();
        var all = new ScanMessage.Selection(ACCOUNT.group(), 0, "", EntityTypeKey.SLICES, "", 0, ViewRange.ALL);
        List<CompletionStage<Boolean>> isOpened = IntStream.range(0, 600)
                .mapToObj(_ -> node.<ScanMessage.Opened>query(
                                ACCOUNT.group(),
                                Consistency.linearizable(),
                                replyTo -> new ScanMessage.Open<>(
                                        List.of(all), ScanMessage.Format.RECORDS, false, "", replyTo),
                                TIMEOUT)
                        .thenAccept(opened -> {
                            if (haveReadersStarted) {
                                opened.scanner()
                                        .tell(new ScanMessage.Fetch(
                                                ScanMessage.Fetch.HEARTBEAT, "", system.ignoreRef()));
                            }
                        })
                        .handle((_, failure) -> failure == null))
                .toList();
        assertTrue(isOpened.stream().map(NotebookCluster::join).toList().contains(false), "The limit was reached");

        IntStream.range(0, 3).forEach(i -> assertEquals(3, join(read(i, ids)).size()));
        var scan = new EntityScan(ClusterSharding.get(system)::groupsOf, List.of(ACCOUNT));
        Waiting.waitAtMost(Duration.ofSeconds(20))
                .ignoreExceptions()
                .until(() -> join(scan.records("", 0, ViewRange.ALL, TIMEOUT)).size() == 3);
    }

    @Test
    void aProcedureThatStreamsDoesNotKeepAllTheLargeRecordsThatItGets() {
        start("heap");
        int count = (int) (Runtime.getRuntime().maxMemory() / 1_000 / 30_000) + 3;
        fill(ACCOUNT, 1, new Account(100, ""));
        fill(NOTE, count, new Note("x".repeat(30_000)));

        assertTrue(join(Transactions.of(system).withTimeout(TIMEOUT).read(new Join(count))));
    }
}
