package org.uitto.rocksdb.internal;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summingLong;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.rocksdb.internal.NotebookCluster.TIMEOUT;
import static org.uitto.rocksdb.internal.NotebookCluster.join;

import java.lang.ref.Reference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityErasure;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.ReplicationException;

/** Procedures that stream, and long lists of records, with both stores. */
@Tag("thorough")
class LargeReadTest {
    record Customer(String name) implements KryoSerializable {}

    record Invoice(String customer, long cents, boolean paid) implements KryoSerializable {}

    static final EntityTypeKey<RecordCommand<Customer>> CUSTOMER = RecordBehavior.typeKey("Customer");
    static final EntityTypeKey<RecordCommand<Invoice>> INVOICE = RecordBehavior.typeKey("Invoice");
    static final View<Invoice, Long> BY_CUSTOMER = View.of(
            INVOICE,
            "by-customer",
            1,
            (_, invoice) -> List.of(
                    View.row(Key.of(invoice.customer(), invoice.cents()), invoice.cents()),
                    View.row(Key.of("total", invoice.cents()), invoice.cents())));

    record DueByName() implements Procedure<Map<String, Long>> {
        @Override
        public Map<String, Long> run(Transaction tx) {
            return tx.stream(INVOICE)
                    .map(Map.Entry::getValue)
                    .filter(invoice -> !invoice.paid())
                    .collect(groupingBy(
                            invoice -> tx.get(CUSTOMER, invoice.customer())
                                    .orElseThrow()
                                    .name(),
                            summingLong(Invoice::cents)));
        }
    }

    /** The functions of {@link Custom}. The nodes are in this process. */
    private static final Map<String, Function<Transaction, Object>> FUNCTIONS = new ConcurrentHashMap<>();

    record Custom(String name) implements Procedure<Object> {
        @Override
        public Object run(Transaction tx) {
            return Objects.requireNonNull(FUNCTIONS.get(name)).apply(tx);
        }
    }

    @TempDir
    private Path folder = Path.of("");

    private NotebookCluster start(String settings, int invoiceCount) {
        NotebookCluster cluster = new NotebookCluster(folder, settings, "a");
        ActorSystem<Void> system = cluster.startAll(List.of());
        ClusterSharding.get(system).init(Entity.of(CUSTOMER, context -> new RecordBehavior<Customer>(context) {}));
        ClusterSharding.get(system)
                .init(Entity.of(INVOICE, context -> new RecordBehavior<Invoice>(context) {})
                        .withViews(BY_CUSTOMER));
        join(Records.of(system, CUSTOMER).withTimeout(TIMEOUT).create("c0", new Customer("Anna")));
        join(Records.of(system, CUSTOMER).withTimeout(TIMEOUT).create("c1", new Customer("Ben")));
        for (int first = 0; first < invoiceCount; first += 500) {
            IntStream.range(first, Math.min(invoiceCount, first + 500))
                    .mapToObj(i -> invoices(cluster).create("i" + i, invoice(i)))
                    .toList()
                    .forEach(NotebookCluster::join);
        }
        return cluster;
    }

    private static Invoice invoice(int number) {
        return new Invoice("c" + number % 2, number, number % 3 == 0);
    }

    private static Records<Invoice> invoices(NotebookCluster cluster) {
        return Records.of(cluster.system("a"), INVOICE).withTimeout(TIMEOUT);
    }

    private static Transactions transactions(NotebookCluster cluster) {
        return Transactions.of(cluster.system("a")).withTimeout(TIMEOUT);
    }

    private static Custom custom(Function<Transaction, Object> function) {
        String name = UUID.randomUUID().toString();
        FUNCTIONS.put(name, function);
        return new Custom(name);
    }

    private static void assertFails(Class<?> type, String message, CompletionStage<?> result) {
        Throwable cause = StageFailures.causeOf(assertThrows(CompletionException.class, () -> join(result)));
        assertTrue(type.isInstance(cause) && String.valueOf(cause.getMessage()).contains(message), cause::toString);
    }

    @Test
    void aReportOverSeveralTypesRunsOnce() {
        try (NotebookCluster cluster = start(NotebookCluster.LINE, 3)) {
            AtomicInteger runCount = new AtomicInteger();

            Object count = join(transactions(cluster).read(custom(tx -> {
                long invoiceCount = tx.stream(INVOICE).count();
                runCount.incrementAndGet();
                return invoiceCount + tx.stream(CUSTOMER).count();
            })));

            assertEquals(List.of(5L, 1), List.of(count, runCount.get()));
        }
    }

    @Test
    void groupsAndJoinsInPlainJava() {
        try (NotebookCluster cluster = start(NotebookCluster.LINE, 6)) {
            Transactions transactions = transactions(cluster);

            Map<String, Long> due = transactions.blocking().read(new DueByName());

            assertEquals(Map.of("Anna", 6L, "Ben", 6L), due);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void seesOneMomentWhileItsLogContinues(String store) {
        int count = Procedure.MAX_READS + 500;
        long sum = LongStream.range(0, count).sum();
        try (NotebookCluster cluster = start(NotebookCluster.LINE + "uitto.entities.store = " + store, count)) {
            cluster.snapshot("a");
            join(invoices(cluster).delete("i0"));
            join(invoices(cluster).put("i1", new Invoice("c1", 1, true)));
            CompletableFuture<Boolean> hasStarted = new CompletableFuture<>();
            CompletableFuture<Boolean> mayContinue = new CompletableFuture<>();
            CompletionStage<Object> result = transactions(cluster).read(custom(tx -> {
                var all = tx.stream(INVOICE);
                hasStarted.complete(true);
                join(mayContinue);
                return List.of(
                        all.parallel()
                                .mapToLong(each -> each.getValue().cents())
                                .sum(),
                        tx.stream(INVOICE, tx.query(BY_CUSTOMER)).count(),
                        tx.streamRows(tx.query(BY_CUSTOMER).prefix("total"))
                                .mapToLong(row -> tx.get(INVOICE, row.entityId())
                                                .orElseThrow()
                                                .cents()
                                        + row.value())
                                .sum(),
                        tx.stream(
                                        INVOICE,
                                        tx.query(BY_CUSTOMER)
                                                .prefixes(List.of(Key.of("c0"), Key.of("c1")))
                                                .descending())
                                .map(Map.Entry::getKey)
                                .toList(),
                        List.copyOf(
                                tx.list(tx.query(BY_CUSTOMER).prefix("c0"), 2).keySet()),
                        tx.get(INVOICE, "i1").orElseThrow().paid());
            }));

            join(hasStarted);
            join(invoices(cluster).delete("i2"));
            join(invoices(cluster).put("i1", new Invoice("c0", -5, false)));
            join(invoices(cluster).create("new", new Invoice("c0", 7, false)));
            cluster.snapshot("a");
            mayContinue.complete(true);

            List<String> descending =
                    IntStream.range(1, count).mapToObj(i -> "i" + (count - i)).toList();
            assertEquals(List.of(sum, count - 1L, 2 * sum, descending, List.of("i2", "i4"), true), join(result));
        }
    }

    @Test
    void moreProceduresThanHeldStatesWaitForTheirTurn() {
        try (NotebookCluster cluster = start(NotebookCluster.LINE, 6)) {
            Transactions transactions = transactions(cluster);

            IntStream.range(0, 600)
                    .mapToObj(_ -> transactions.read(new DueByName()))
                    .toList()
                    .forEach(due -> assertEquals(Map.of("Anna", 6L, "Ben", 6L), join(due)));
        }
    }

    @Test
    void endsWhenTheHeapIsFull() {
        byte[] ballast = new byte[(int) (Runtime.getRuntime().maxMemory() / 20)]; // Beyond the garbage that is assumed.
        try (NotebookCluster cluster = start(NotebookCluster.LINE, 6)) {
            cluster.stopAll();
            ActorSystem<Void> system = cluster.start("a", "uitto.memory.limit = 1%", List.of());
            ClusterSharding.get(system).init(Entity.of(INVOICE, context -> new RecordBehavior<Invoice>(context) {}));
            System.gc(); // Moves the ballast to the old generation.

            assertFails(
                    ReplicationException.Rejected.class,
                    "heap is full",
                    transactions(cluster).read(endless(new CompletableFuture<>(), new CompletableFuture<>())));
        } finally {
            Reference.reachabilityFence(ballast);
        }
    }

    @Test
    void failsClearly() {
        try (NotebookCluster cluster = start(NotebookCluster.LINE, 6)) {
            Transactions transactions = transactions(cluster);
            Class<?> misuse = IllegalStateException.class;

            assertFails(misuse, "passed to Transactions.read", transactions.call(new DueByName()));
            assertFails(
                    misuse, "passed to Transactions.read", transactions.runAsync(Runnable::run, new DueByName()::run));
            assertFails(misuse, "Use call", transactions.read(custom(tx -> {
                tx.stream(INVOICE).forEach(each -> tx.delete(INVOICE, each.getKey()));
                return true;
            })));
            assertFails(
                    misuse,
                    "that streams cannot read an entity",
                    transactions.read(custom(tx -> tx.stream(INVOICE)
                            .map(each ->
                                    tx.read(tx.entityRefFor(INVOICE, each.getKey()), RecordCommand.Get<Invoice>::new))
                            .toList())));
            assertFails(
                    ArithmeticException.class,
                    "zero",
                    transactions.read(custom(tx -> tx.stream(INVOICE)
                            .mapToLong(each -> 1 / each.getValue().cents())
                            .sum())));

            CompletableFuture<Boolean> hasEnded = new CompletableFuture<>();
            CompletableFuture<Boolean> hasStarted = new CompletableFuture<>();
            assertFails(
                    ReplicationException.NotLeader.class,
                    "withTimeout",
                    transactions.withTimeout(Duration.ofSeconds(4)).read(endless(new CompletableFuture<>(), hasEnded)));
            join(hasEnded);
            CompletionStage<Object> erased = transactions.read(endless(hasStarted, new CompletableFuture<>()));
            join(hasStarted);
            join(EntityErasure.of(cluster.system("a")).erase(INVOICE, "i5", TIMEOUT));
            assertFails(ReplicationException.Rejected.class, "was erased", erased);
        }
    }

    private static Custom endless(CompletableFuture<Boolean> hasStarted, CompletableFuture<Boolean> hasEnded) {
        return custom(tx -> {
            long count = tx.stream(INVOICE).count();
            hasStarted.complete(true);
            try {
                while (tx.get(INVOICE, "i1").isPresent()) {
                    LockSupport.parkNanos(10_000_000);
                }
                return count;
            } finally {
                hasEnded.complete(true);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"store = heap, groups = 3", "store = disk, shared-log = main"})
    void readsALongListAtOnce(String settings) {
        try (NotebookCluster cluster = start("uitto.entities { " + settings + " }", 1_200)) {
            ClusterSharding sharding = ClusterSharding.get(cluster.system("a"));
            ViewQuery<Long> query = sharding.query(BY_CUSTOMER)
                    .prefixes(List.of(Key.of("c1"), Key.of("total")))
                    .descending();
            var descending = IntStream.range(0, 1_200)
                    .mapToObj(i -> Map.entry("i" + (1_199 - i), invoice(1_199 - i)))
                    .toList();
            var byId = descending.stream().sorted(Map.Entry.comparingByKey()).toList();

            assertEquals(
                    descending,
                    List.copyOf(join(sharding.readRecords(INVOICE, Optional.of(query), TIMEOUT))
                            .entrySet()));
            assertEquals(
                    byId,
                    List.copyOf(join(sharding.readRecords(INVOICE, Optional.empty(), TIMEOUT))
                            .entrySet()));
            assertEquals(
                    descending, List.copyOf(join(invoices(cluster).list(query)).entrySet()));
            assertEquals(byId, List.copyOf(join(invoices(cluster).all()).entrySet()));
            assertEquals(
                    300,
                    join(invoices(cluster)
                                    .list(sharding.query(BY_CUSTOMER)
                                            .prefix("c1")
                                            .skip(300)))
                            .size());

            NotebookCluster.init(cluster.system("a"), NotebookCluster.PLAIN);
            NotebookCluster.add(cluster.system("a"), NotebookCluster.PLAIN, "anna", "secret");
            assertFails(
                    ReplicationException.Rejected.class,
                    "it is not a record",
                    sharding.readRecords(NotebookCluster.key(NotebookCluster.PLAIN), Optional.empty(), TIMEOUT));
        }
    }
}
