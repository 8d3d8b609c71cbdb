package org.uitto.entity.transactions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.transactions.TransactionCluster.TIMEOUT;
import static org.uitto.entity.transactions.TransactionCluster.balanceOf;
import static org.uitto.entity.transactions.TransactionCluster.failureOf;
import static org.uitto.entity.transactions.TransactionCluster.joined;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.DoubleSummaryStatistics;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.Records;
import org.uitto.entity.records.Sequence;
import org.uitto.entity.transactions.Clinic.Owner;
import org.uitto.entity.transactions.Clinic.Pet;
import org.uitto.entity.transactions.ClinicProcedures.AddPet;
import org.uitto.entity.transactions.ClinicProcedures.DeleteOwner;
import org.uitto.entity.transactions.ClinicProcedures.NoOwner;
import org.uitto.entity.transactions.ClinicProcedures.Orphans;
import org.uitto.entity.transactions.ClinicProcedures.PetsOf;
import org.uitto.entity.transactions.ClinicProcedures.PutOwner;
import org.uitto.entity.transactions.ClinicProcedures.Total;
import org.uitto.entity.transactions.ClinicProcedures.Transfer;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.InvalidArgumentException;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.part.TransactionCounters;

/** Procedures on three real nodes. Subclasses repeat the tests where a procedure runs in another way. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public class ProceduresTest {
    /** The functions of {@link Custom}. All nodes are in this process. */
    private static final Map<String, Function<Transaction, Object>> FUNCTIONS = new ConcurrentHashMap<>();

    record Custom(String name) implements Procedure<Object> {
        @Override
        public Object run(Transaction tx) {
            return FUNCTIONS.getOrDefault(name, _ -> name).apply(tx);
        }
    }

    record Drain(List<String> ids) implements Procedure<Integer> {
        @Override
        public Integer run(Transaction tx) {
            int count = 0;
            while (!ids.isEmpty()) {
                String id = ids.removeFirst();
                tx.get(Owner.KEY, "drained");
                tx.put(Pet.KEY, id, new Pet("drained", "pet"));
                count++;
            }
            return count;
        }
    }

    record WithThread(Thread thread) implements Procedure<Integer> {
        @Override
        public Integer run(Transaction tx) {
            return 1;
        }
    }

    final class Inner implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            return tx.get(Owner.KEY, clientSettings() + "any").isPresent();
        }
    }

    record Receipt(Pending<Long> balance) implements KryoSerializable {}

    private TransactionCluster cluster;
    private Transactions transactions;

    String clientSettings() {
        return "";
    }

    /** Returns whether the caller's process is expected to run the procedures. */
    boolean fallsBack() {
        return false;
    }

    @BeforeAll
    void start() {
        cluster = new TransactionCluster("", clientSettings(), List.of("a", "b", "c"));
        transactions = cluster.transactions;
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private <R> R call(Procedure<R> procedure) {
        return joined(transactions.call(procedure));
    }

    private static Custom custom(Function<Transaction, Object> function) {
        String name = "function " + FUNCTIONS.size();
        FUNCTIONS.put(name, function);
        return new Custom(name);
    }

    /** Returns the failure of a function that runs after a write, which must have no effect. */
    private Throwable failureAfterWrite(Function<Transaction, Object> function) {
        Throwable failure = failureOf(transactions.call(custom(tx -> {
            tx.put(Owner.KEY, "never", new Owner("never"));
            return function.apply(tx);
        })));
        assertEquals(Optional.empty(), cluster.records(Owner.KEY).get("never"));
        return failure;
    }

    private static void assertRefused(String text, Throwable failure) {
        assertInstanceOf(IllegalStateException.class, failure);
        assertTrue(String.valueOf(failure.getMessage()).contains(text), failure.getMessage());
    }

    private void addOwner(String id) {
        call(new PutOwner(id, new Owner(id + "@example.org")));
    }

    @Test
    void readsAndWritesRecordsViewsAndUniqueKeys() {
        assertEquals(Optional.empty(), call(new PutOwner("anna", new Owner("old"))));
        assertEquals(Optional.of(new Owner("old")), call(new PutOwner("anna", new Owner("anna"))));
        assertTrue(call(new AddPet("anna-1", new Pet("anna", "Rex"), 2)));
        assertTrue(call(new AddPet("anna-2", new Pet("anna", "Tom"), 2)));
        assertFalse(call(new AddPet("anna-3", new Pet("anna", "Zoe"), 2)));

        assertEquals(List.of("Tom", "Rex"), call(new PetsOf("anna", "anna")));
        assertEquals(List.of("Tom", "Rex"), joined(transactions.read(new PetsOf("anna", "anna"))));
        assertEquals(List.of(), joined(transactions.read(new PetsOf("old", "anna"))));
        assertEquals(2, call(new DeleteOwner("anna")));
        assertEquals(Optional.empty(), cluster.records(Pet.KEY).get("anna-1"));

        var counts = TransactionCounters.of(cluster.client).ofProcedure(PetsOf.class.getName());
        assertEquals(fallsBack() ? counts.calls().sum() : 0, counts.fallbacks().sum());
    }

    @Test
    void readSeesTheWritesOfItsToken() {
        addOwner("token");
        call(new AddPet("token-1", new Pet("token", "Rex"), 1));
        var token = joined(ClusterSharding.get(cluster.client).token(Pet.KEY, TIMEOUT));

        assertEquals(
                List.of("Rex"),
                joined(transactions.read(Consistency.after(token), new PetsOf("token@example.org", "token"))));
    }

    @Test
    void queriesMergePrefixesAndStopAtTheirLimit() {
        for (String owner : List.of("m1", "m2")) {
            addOwner(owner);
            for (String name : List.of("a", "b")) {
                call(new AddPet(owner + name, new Pet(owner, name), 2));
            }
        }

        assertEquals(
                List.of("m1a", "m2a", "m1b"),
                call(custom(tx ->
                        List.copyOf(tx.list(tx.query(Pet.BY_OWNER).prefixes(List.of(Key.of("m1"), Key.of("m2"))), 3)
                                .keySet()))));
    }

    @Test
    void exceptionReachesTheCallerWithItsFieldsAndItsPlace() {
        Throwable failure = failureOf(transactions.call(new AddPet("stray", new Pet("nobody", "Rex"), 1)));

        assertEquals("nobody", assertInstanceOf(NoOwner.class, failure).ownerId);
        assertTrue(Arrays.stream(failure.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals(AddPet.class.getName())));
    }

    @Test
    void stackOverflowAndEndlessReadsFailOnlyTheirCall() {
        assertInstanceOf(StackOverflowError.class, failureAfterWrite(_ -> depthOf(0)));
        Throwable failure = failureOf(transactions
                .withTimeout(fallsBack() ? Duration.ofSeconds(5) : TIMEOUT)
                .call(custom(tx -> {
                    tx.put(Owner.KEY, "never", new Owner("never"));
                    while (tx.get(Owner.KEY, "never").isPresent()) {
                        tx.get(Pet.KEY, "never");
                    }
                    return 0;
                })));

        assertRefused("endless loop", failure);
        assertRefused(fallsBack() ? "timeout" : Custom.class.getName() + " had no effect", failure);
        assertEquals(Optional.empty(), cluster.records(Owner.KEY).get("never"));
    }

    /** The function of the view counts the work, which would be quadratic if each query examined all earlier writes. */
    @Test
    void importExaminesEachOfItsWritesOnce() {
        AtomicInteger calls = new AtomicInteger();
        View<Pet, Done> counting = View.of(Pet.KEY, "by-owner", 1, (id, pet) -> {
            calls.incrementAndGet();
            return Pet.BY_OWNER.rowsOf(id, pet);
        });
        int count = fallsBack() ? 50 : 900;

        Object examined = call(custom(tx -> {
            calls.set(0);
            for (int i = 0; i < count; i++) {
                if (tx.rows(tx.query(counting).prefix("import", "pet " + i)).isEmpty()) {
                    tx.create(Pet.KEY, "import-" + i, new Pet("import", "pet " + i));
                }
            }
            return calls.get();
        }));

        assertEquals(count - 1, examined);
        assertEquals(count, call(new DeleteOwner("import")));
    }

    @Test
    void queryIsRefusedOnlyForTheFirstAndTheLatestValueOfAWrittenRecord() {
        addOwner("from");
        call(new AddPet("moved", new Pet("from", "Rex"), 1));
        Function<String, Function<Transaction, Object>> listing = owner -> tx -> {
            tx.put(Pet.KEY, "moved", new Pet("via", "Rex"));
            tx.rows(tx.query(Pet.BY_OWNER).prefix("other"));
            tx.put(Pet.KEY, "moved", new Pet("to", "Rex"));
            return tx.rows(tx.query(Pet.BY_OWNER).prefixes(List.of(Key.of("a"), Key.of(owner))))
                    .size();
        };

        assertRefused("after its write to Pet \"moved\"", failureAfterWrite(listing.apply("from")));
        assertRefused("after its write to Pet \"moved\"", failureAfterWrite(listing.apply("to")));
        assertRefused("after its write to Owner", failureAfterWrite(tx -> tx.find(Owner.EMAIL, Key.of("never"))));
        assertEquals(0, call(custom(listing.apply("via"))));
        assertEquals(1, call(new DeleteOwner("to")));
    }

    @Test
    @SuppressWarnings("NullAway")
    void nullIdIsNamed() {
        List<Function<Transaction, Object>> uses = List.of(
                tx -> tx.get(Pet.KEY, null),
                tx -> tx.create(Pet.KEY, null, new Pet("a", "b")),
                tx -> tx.delete(Pet.KEY, null),
                tx -> tx.entityRefFor(Account.KEY, null),
                tx -> tx.find(Owner.EMAIL, Key.of("nobody")).or(() -> tx.get(Owner.KEY, null)));

        for (Function<Transaction, Object> use : uses) {
            Throwable failure = assertInstanceOf(InvalidArgumentException.class, failureAfterWrite(use));
            assertTrue(String.valueOf(failure.getMessage()).contains("id must not be null"), failure.getMessage());
        }
    }

    private static int depthOf(int depth) {
        return depth < 0 ? 0 : depthOf(depth + 1) + 1;
    }

    @Test
    void rejectionsAndRefusalsHaveNoEffect() {
        addOwner("taken");
        joined(cluster.account("poor").<Long>ask(replyTo -> new Account.Deposit(5, replyTo), TIMEOUT));

        assertInstanceOf(
                ReplicationException.DuplicateKey.class,
                failureOf(transactions.call(new PutOwner("second", new Owner("taken@example.org")))));
        var refused = assertInstanceOf(
                ReplicationException.Refused.class,
                failureOf(transactions.call(new Transfer(Account.KEY, "poor", "rich", 6))));
        assertEquals(1, refused.step());
        assertTrue(String.valueOf(refused.getMessage()).contains("Account \"poor\" has refused"), refused.getMessage());
        assertEquals(0, balanceOf(cluster.account("rich")));
        assertEquals(0, call(new Transfer(Account.KEY, "poor", "rich", 0)).get().getValue());
        assertEquals(5, balanceOf(cluster.account("rich")));
    }

    @Test
    void keyStoresTheFirstResult() {
        Transactions once = transactions.withIdempotencyKey("anna", "put-keyed", "keyed");

        assertEquals(Optional.empty(), joined(once.call(new PutOwner("keyed", new Owner("first")))));
        assertEquals(Optional.empty(), joined(once.call(new PutOwner("keyed", new Owner("second")))));
        assertEquals(Optional.of(new Owner("first")), cluster.records(Owner.KEY).get("keyed"));
        assertInstanceOf(
                ReplicationException.IdempotencyKeyReused.class,
                failureOf(transactions
                        .withIdempotencyKey("anna", "put-keyed", "other")
                        .call(new DeleteOwner("keyed"))));
        assertThrows(InvalidArgumentException.class, () -> once.read(new Orphans()));
    }

    @Test
    void eachRunHasTheArgumentsOfTheCall() {
        addOwner("drained");

        Drain drain = new Drain(new ArrayList<>(List.of("drained-1", "drained-2")));
        assertEquals(2, call(drain));
        assertEquals(2, call(drain));
        assertEquals(2, call(new DeleteOwner("drained")));
    }

    @Test
    void refusesWhatAnotherProcessCouldNotRead() {
        assertThrows(InvalidArgumentException.class, () -> transactions.call(_ -> 1));
        assertThrows(InvalidArgumentException.class, () -> transactions.call(new Inner()));
        assertThrows(InvalidArgumentException.class, () -> transactions.call(new WithThread(Thread.currentThread())));
        assertRefused("must be serializable", failureAfterWrite(_ -> Thread.currentThread()));
    }

    @Test
    void refusesAResultThatCannotBeSent() {
        assertRefused("uitto.pieces.max-bytes", failureAfterWrite(_ -> new byte[9 << 20]));
    }

    record Report(Collection<Pet> pets, Map.Entry<String, List<Pet>> first, LongSummaryStatistics lengths)
            implements KryoSerializable {}

    @Test
    @SuppressWarnings("JdkObsolete") // A procedure may use any collection.
    void returnsWhatTheCollectionsAndCollectorsOfTheJdkReturn() {
        addOwner("jdk");
        List.of("a", "bb", "ccc").forEach(name -> call(new AddPet("jdk-" + name, new Pet("jdk", name), 3)));
        Function<Transaction, Map<String, Pet>> pets =
                tx -> tx.list(tx.query(Pet.BY_OWNER).prefix("jdk"));
        List<Pet> expected = List.of(new Pet("jdk", "a"), new Pet("jdk", "bb"), new Pet("jdk", "ccc"));
        Map<String, Pet> local = new LinkedHashMap<>();
        expected.forEach(pet -> local.put("jdk-" + pet.name(), pet));
        List<Function<Map<String, Pet>, Object>> results = List.of(
                Map::keySet,
                Map::entrySet,
                all -> new ConcurrentHashMap<>(all).keySet(),
                all -> new ArrayList<>(all.values()).subList(0, 2),
                all -> new ArrayList<>(all.values()).reversed(),
                all -> new LinkedList<>(all.values()).reversed(),
                all -> List.copyOf(all.values()).reversed(),
                all -> new LinkedHashMap<>(all).reversed(),
                all -> new TreeMap<>(all).headMap("jdk-c"),
                all -> new TreeMap<>(all).descendingMap(),
                all -> all.entrySet().stream().max(Map.Entry.comparingByKey()),
                all -> all.entrySet().stream().toList(),
                all -> Map.entry("all", all.keySet()),
                all -> all.values().stream()
                        .collect(Collectors.partitioningBy(pet -> pet.name().length() > 1)));

        for (Function<Map<String, Pet>, Object> result : results) {
            Object returned = call(custom(result.compose(pets)));
            assertEquals(result.apply(local), returned);
            assertEquals(result.apply(local).toString(), returned.toString());
        }
        assertEquals(expected, List.copyOf((Collection<?>)
                call(custom(tx -> pets.apply(tx).values()))));
        assertEquals(
                6,
                ((IntSummaryStatistics) call(custom(pets.andThen(all -> all.values().stream()
                                .collect(Collectors.summarizingInt(
                                        pet -> pet.name().length()))))))
                        .getSum());
        var byOwner = (Map<?, ?>) call(custom(pets.andThen(all -> all.values().stream()
                .collect(Collectors.groupingBy(
                        Pet::ownerId,
                        Collectors.summarizingDouble(pet -> pet.name().length() / 2.0))))));
        assertEquals(
                0.5,
                assertInstanceOf(DoubleSummaryStatistics.class, byOwner.get("jdk"))
                        .getMin());
        var infinite = (DoubleSummaryStatistics) call(custom(pets.andThen(all -> all.values().stream()
                .collect(Collectors.summarizingDouble(pet -> (pet.name().length() - 1.5) / 0.0)))));
        assertEquals(3, infinite.getCount());
        assertEquals(
                List.of(Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY, Double.NaN),
                List.of(infinite.getMin(), infinite.getMax(), infinite.getSum()));

        Custom report = custom(pets.andThen(all -> new Report(
                all.values(),
                Map.entry("two", new ArrayList<>(all.values()).subList(0, 2)),
                all.values().stream()
                        .collect(Collectors.summarizingLong(pet -> pet.name().length())))));
        for (int repeat = 0; repeat < 2; repeat++) {
            Report stored = (Report) joined(
                    transactions.withIdempotencyKey("anna", "jdk", "report").call(report));
            assertEquals(expected, List.copyOf(stored.pets()));
            assertEquals(Map.entry("two", expected.subList(0, 2)), stored.first());
            LongSummaryStatistics lengths = stored.lengths();
            assertEquals(
                    List.of(3L, 1L, 3L, 6L),
                    List.of(lengths.getCount(), lengths.getMin(), lengths.getMax(), lengths.getSum()));
        }
        assertEquals(3, call(new DeleteOwner("jdk")));
    }

    @Test
    @Tag("thorough")
    void namesATypeThatNoNodeHasInitialized() {
        Custom procedure = custom(tx -> {
            tx.get(Owner.KEY, "any");
            return tx.get(RecordBehavior.<Pet>typeKey("Ordre"), "any");
        });
        CompletionStage<?> read =
                Records.of(cluster.client, RecordBehavior.<Pet>typeKey("Ordre")).get("any");
        CompletionStage<?> shortCall =
                transactions.withTimeout(Duration.ofSeconds(8)).call(procedure);

        for (CompletionStage<?> request : List.of(transactions.call(procedure), shortCall, read)) {
            Throwable failure = assertInstanceOf(ReplicationException.NotLeader.class, failureOf(request));
            assertTrue(
                    String.valueOf(failure.getMessage()).contains("No node has initialized the entity type Ordre"),
                    failure.getMessage());
        }
    }

    @Test
    void refusesAResultThatContainsAPending() {
        Function<Transaction, Receipt> deposit = tx -> new Receipt(
                tx.write(tx.entityRefFor(Account.KEY, "never"), replyTo -> new Account.Deposit(1, replyTo)));

        assertRefused("contains a Pending", failureAfterWrite(deposit::apply));
        assertRefused("contains a Pending", failureAfterWrite(tx -> List.of(deposit.apply(tx))));
    }

    @Test
    void refusesABrokenRuleEvenIfThatIsCaught() {
        Map<String, Function<Transaction, Object>> uses = Map.of(
                "after its write", tx -> tx.all(Owner.KEY),
                "cannot be nested", _ -> transactions.call(new Orphans()),
                "skip", tx -> tx.rows(tx.query(Pet.BY_OWNER).skip(1)));

        uses.forEach((text, use) -> assertRefused(text, failureAfterWrite(tx -> {
            try {
                return use.apply(tx);
            } catch (IllegalStateException _) {
                return 0;
            }
        })));
    }

    @Test
    void callThatWaitsForAMissingTypeDelaysNoOther() {
        CompletableFuture<Object> waiting = transactions
                .call(custom(tx -> {
                    tx.get(Owner.KEY, "any");
                    return tx.get(RecordBehavior.<Pet>typeKey("Missing"), "any");
                }))
                .toCompletableFuture();

        for (int i = 0; i < 5; i++) { // The first ones may precede its request for the missing type.
            addOwner("not-delayed");
        }
        assertFalse(waiting.isDone());
    }

    @Test
    void cancellationEndsAProcedureThatStreams() {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        CompletionStage<Object> result = transactions
                .withTimeout(TIMEOUT.multipliedBy(10))
                .read(custom(tx -> {
                    var _ = tx.stream(Owner.KEY).findAny();
                    started.complete(true);
                    try {
                        while (true) {
                            var _ = tx.stream(Owner.KEY).findAny();
                            LockSupport.parkNanos(10_000_000);
                        }
                    } finally {
                        ended.complete(true);
                    }
                }));
        if (fallsBack()) {
            assertRefused("a replica whose release has the procedure's class", failureOf(result));
            return;
        }
        joined(started);

        result.toCompletableFuture().cancel(false);

        assertTrue(joined(ended));
    }

    @Test
    void refusesEachRequestThatBypassesTxEvenIfThatIsCaught() {
        Sequence sequence = Sequence.of(cluster.client, "bypass");
        sequence.nextBlocking(); // It has a block.
        var proxy = Raft.get(cluster.client).ref(Object.class, TransactionCluster.LOG);
        List<Function<Transaction, Object>> requests = List.of(
                _ -> sequence.nextBlocking(),
                _ -> cluster.records(Pet.KEY).get("any"),
                _ -> balanceOf(cluster.account("any")),
                tx -> joined(tx.query(Pet.BY_OWNER).count(TIMEOUT)),
                _ -> joined(cluster.account("any").<Long>read(Consistency.local(), Account.GetBalance::new, TIMEOUT)),
                _ -> {
                    proxy.tell("any");
                    return 0;
                });

        for (Function<Transaction, Object> request : requests) {
            assertRefused("bypass", failureAfterWrite(tx -> {
                try {
                    return request.apply(tx);
                } catch (RuntimeException _) {
                    return 0;
                }
            }));
        }
    }

    @Test
    void refusesWritesInAReadAndRecordsOfOtherEntities() {
        assertRefused("Use call", failureOf(transactions.read(new PutOwner("never", new Owner("never")))));
        assertRefused(
                "is not a type of records",
                failureAfterWrite(tx -> tx.get(RecordBehavior.<Pet>typeKey("Account"), "a")));
    }

    @Test
    void refusesMoreThanItsLimitOfReads() {
        addOwner("many");
        joined(transactions.submit(tx -> {
            IntStream.range(1, 200).forEach(i -> tx.create(Pet.KEY, "many-" + i, new Pet("many", "pet")));
            return tx.create(Pet.KEY, "many-0", new Pet("many", "pet"));
        }));
        Function<Integer, Custom> reading = times -> custom(tx -> IntStream.range(0, times)
                .map(_ -> tx.rows(tx.query(Pet.BY_OWNER).prefix("many")).size())
                .sum());

        assertEquals(Procedure.MAX_READS, call(reading.apply(50)));
        assertRefused("at most 10000 records and rows", failureOf(transactions.call(reading.apply(51))));
        assertEquals(200, call(new DeleteOwner("many")));
    }

    /** Each query has to see the rows of the uncommitted calls before it. */
    @Test
    void racingCascadesLeaveNoOrphanAndNoExcessPet() {
        for (int round = 0; round < 3; round++) {
            String owner = "race-" + round;
            addOwner(owner);
            List<CompletableFuture<Boolean>> added = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                added.add(tryToAdd(owner + "-" + i, owner, 3));
            }
            assertEquals(3, added.stream().filter(CompletableFuture::join).count());

            added.clear();
            IntStream.range(8, 12).forEach(i -> added.add(tryToAdd(owner + "-" + i, owner, 100)));
            CompletionStage<Integer> deleted = transactions.call(new DeleteOwner(owner));
            IntStream.range(12, 16).forEach(i -> added.add(tryToAdd(owner + "-" + i, owner, 100)));

            assertEquals(3 + added.stream().filter(CompletableFuture::join).count(), (long) joined(deleted));
        }
        assertEquals(List.of(), joined(transactions.read(new Orphans())));
    }

    private CompletableFuture<Boolean> tryToAdd(String id, String owner, int maxCount) {
        return transactions
                .call(new AddPet(id, new Pet(owner, id), maxCount))
                .handle((isAdded, failure) -> {
                    if (failure != null) {
                        assertInstanceOf(NoOwner.class, failure);
                    }
                    return failure == null && isAdded;
                })
                .toCompletableFuture();
    }

    /** Each write to a ported account has a barrier, so the calls wait in its mailbox, and are expanded again. */
    @Test
    void callsWaitForBusyEntitiesAndNoReadSeesHalfATransfer() {
        List<String> ids = List.of("p0", "p1", "p2");
        joined(cluster.ported("p0").<Long>ask(replyTo -> new Account.Deposit(100, replyTo), TIMEOUT));
        List<CompletionStage<?>> transfers = new ArrayList<>();
        List<CompletionStage<Long>> totals = new ArrayList<>();

        for (int i = 0; i < 12; i++) {
            transfers.add(transactions.call(new Transfer(Account.PORTED, ids.get(i % 3), ids.get((i + 1) % 3), 0)));
            totals.add(transactions.call(new Total(Account.PORTED, ids)));
            totals.add(transactions.read(new Total(Account.PORTED, ids)));
        }

        transfers.forEach(TransactionCluster::joined);
        totals.forEach(total -> assertEquals(100, joined(total)));
    }

    /** Deposits 1, and returns whether the side effect of the previous deposit had run before its read. */
    record AnnounceNext(String id) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            var account = tx.entityRefFor(Account.PORTED, id);
            long balance = tx.<Account.Command, Long>read(account, Account.GetBalance::new);
            var _ = tx.<Account.Command, Long>write(account, replyTo -> new Account.Announce(1, replyTo));
            return balance == 0 || Account.ANNOUNCED.contains(id + " " + balance);
        }
    }

    @Test
    void aCallWaitsForTheSideEffectsOfAnEntityWithBarriers() {
        List<CompletionStage<Boolean>> calls = new ArrayList<>();

        for (int i = 0; i < 30; i++) {
            calls.add(transactions.call(new AnnounceNext("in-turn")));
        }

        calls.forEach(call -> assertEquals(true, joined(call)));
    }
}
