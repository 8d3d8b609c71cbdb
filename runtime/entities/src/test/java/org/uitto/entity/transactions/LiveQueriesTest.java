package org.uitto.entity.transactions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.transactions.TransactionCluster.TIMEOUT;
import static org.uitto.entity.transactions.TransactionCluster.failureOf;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.entity.transactions.Clinic.Pet;
import org.uitto.internal.testing.Waiting;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.memory.HeapMonitor;
import org.uitto.replicated.internal.part.TransactionCounters;

/** Live queries on real nodes. */
class LiveQueriesTest {
    private static final CompletableFuture<Boolean> RELEASED = new CompletableFuture<>();
    private static final AtomicInteger BLOCKED_RUNS = new AtomicInteger();
    private static final CompletableFuture<Boolean> JAM_ENDED = new CompletableFuture<>();
    private static final AtomicInteger JAMMED_RUNS = new AtomicInteger();
    private static final AtomicInteger ENDLESS_RUNS = new AtomicInteger();

    record PetsOf(String ownerId) implements Procedure<List<Pet>> {
        @Override
        public List<Pet> run(Transaction tx) {
            return List.copyOf(
                    tx.<Pet>list(tx.query(Pet.BY_OWNER).prefix(ownerId)).values());
        }
    }

    /** Waits after its read, if that has found one pet. */
    record Blocked(String ownerId) implements Procedure<Integer> {
        @Override
        public Integer run(Transaction tx) {
            int count = new PetsOf(ownerId).run(tx).size();
            if (count == 1) {
                BLOCKED_RUNS.incrementAndGet();
                RELEASED.join();
            }
            return count;
        }
    }

    /** Waits for {@link #JAM_ENDED} in each run. */
    record Jammed(int number) implements Procedure<Integer> {
        @Override
        public Integer run(Transaction tx) {
            var _ = tx.get(Pet.KEY, "none");
            JAMMED_RUNS.incrementAndGet();
            JAM_ENDED.join();
            return number;
        }
    }

    record Endless() implements Procedure<Integer> {
        @Override
        public Integer run(Transaction tx) {
            var _ = tx.get(Pet.KEY, "none");
            ENDLESS_RUNS.incrementAndGet();
            try {
                while (tx.get(Pet.KEY, "none").isEmpty()) {
                    Thread.onSpinWait();
                }
                return 0;
            } finally {
                ENDLESS_RUNS.decrementAndGet();
            }
        }
    }

    record Large(int length) implements Procedure<String> {
        @Override
        public String run(Transaction tx) {
            return "x".repeat(length) + tx.stream(Pet.KEY).count();
        }
    }

    private static <R> List<R> watch(ActorSystem<?> system, Procedure<R> procedure) {
        List<R> results = new CopyOnWriteArrayList<>();
        var _ = Transactions.of(system).watch(procedure).runForeach(results::add, system);
        Waiting.waitAtMost(TIMEOUT).until(() -> !results.isEmpty());
        return results;
    }

    private static <R> void awaitLast(R expected, List<R> results) {
        Waiting.waitAtMost(TIMEOUT).untilAsserted(() -> assertEquals(expected, results.getLast()));
    }

    @Test
    void aSlowRunDelaysNeitherWritesNorOtherQueriesAndMissesNoChange() {
        try (var cluster = new TransactionCluster("", "a")) {
            var pets = cluster.records(Pet.KEY);
            Pet rex = new Pet("anna", "Rex");
            Pet tom = new Pet("anna", "Tom");
            assertEquals(List.of(), pets.all().keySet().stream().toList());
            List<List<Pet>> onNode = watch(cluster.nodes.system("a"), new PetsOf("anna"));
            List<List<Pet>> onClient = watch(cluster.client, new PetsOf("anna"));
            List<Integer> counts = watch(cluster.client, new Blocked("anna"));

            pets.create("rex", rex);
            Waiting.waitAtMost(TIMEOUT).until(() -> BLOCKED_RUNS.get() > 0);
            pets.create("tom", tom);
            awaitLast(List.of(rex, tom), onNode);
            awaitLast(List.of(rex, tom), onClient);
            RELEASED.complete(true);

            awaitLast(2, counts);
            assertEquals(List.of(0, 1, 2), counts);
        } finally {
            RELEASED.complete(true);
        }
    }

    @Test
    @Tag("thorough")
    void manySlowQueriesDelayNoneOfAnotherClass() {
        try (var cluster = new TransactionCluster("", "a")) {
            Pet rex = new Pet("anna", "Rex");
            List<List<Pet>> results = watch(cluster.client, new PetsOf("anna"));
            var live = TransactionCounters.of(cluster.client).liveQueries.ofProcedure(PetsOf.class.getName());
            Waiting.waitAtMost(TIMEOUT).until(() -> live.nanos().sum() > 0);
            List<CompletableFuture<Integer>> jammed = IntStream.range(0, 200)
                    .mapToObj(number -> cluster.transactions
                            .withTimeout(TIMEOUT.multipliedBy(2))
                            .watch(new Jammed(number))
                            .runWith(Sink.head(), cluster.client)
                            .toCompletableFuture())
                    .toList();
            Waiting.waitAtMost(TIMEOUT).until(() -> JAMMED_RUNS.get() >= 4);

            cluster.records(Pet.KEY).create("rex", rex);
            awaitLast(List.of(rex), results);

            JAM_ENDED.complete(true);
            assertEquals(
                    IntStream.range(0, 200).boxed().toList(),
                    jammed.stream().map(CompletableFuture::join).toList());
        } finally {
            JAM_ENDED.complete(true);
        }
    }

    @Test
    @Tag("thorough")
    void servesALargeResultAndEndsAnEndlessRun() {
        try (var cluster = new TransactionCluster("uitto.pieces.max-bytes = 1 MiB", "a")) {
            cluster.records(Pet.KEY).create("rex", new Pet("anna", "Rex"));
            List<String> results = watch(cluster.client, new Large(2_000_000));
            cluster.records(Pet.KEY).create("tom", new Pet("anna", "Tom"));
            Waiting.waitAtMost(TIMEOUT).until(() -> results.getLast().equals("x".repeat(2_000_000) + 2));

            Throwable failure = failureOf(cluster.transactions
                    .withTimeout(Duration.ofSeconds(2))
                    .watch(new Endless())
                    .runWith(Sink.head(), cluster.client));

            assertInstanceOf(ReplicationException.NotLeader.class, failure);
            Waiting.waitAtMost(TIMEOUT).until(() -> ENDLESS_RUNS.get() == 0);
        }
    }

    @Test
    @Tag("thorough")
    void continuesWhileItsReplicaLacksTheProcedureAndAfterItsUpdate() {
        String id = "uitto.kryo.registrations.\"" + PetsOf.class.getName() + "\" = ";
        try (var cluster = new TransactionCluster(id + 7_001, "a")) {
            cluster.nodes.stop("a");
            cluster.start("a", id + 7_002);
            var counts = TransactionCounters.of(cluster.client).ofProcedure(PetsOf.class.getName());
            Pet rex = new Pet("anna", "Rex");
            List<List<Pet>> results = watch(cluster.client, new PetsOf("anna"));
            cluster.records(Pet.KEY).create("rex", rex);
            awaitLast(List.of(rex), results);
            assertTrue(counts.fallbacks().sum() > 1);

            cluster.nodes.stop("a");
            cluster.start("a", "");
            Pet tom = new Pet("anna", "Tom");
            cluster.records(Pet.KEY).create("tom", tom);
            awaitLast(List.of(rex, tom), results);
            var live = TransactionCounters.of(cluster.client).liveQueries.ofProcedure(PetsOf.class.getName());
            Waiting.waitAtMost(TIMEOUT).until(() -> live.nanos().sum() > 0);
        }
    }

    @Test
    @Tag("thorough")
    void aFullHeapRefusesOnlyNewQueries() {
        try (var cluster = new TransactionCluster("uitto.memory.limit = 70%", "a")) {
            cluster.records(Pet.KEY).create("rex", new Pet("anna", "Rex"));
            List<List<Pet>> results = watch(cluster.client, new PetsOf("anna"));
            HeapMonitor heap = HeapMonitor.get(cluster.nodes.system("a"));
            var live = TransactionCounters.of(cluster.client).liveQueries.ofProcedure(PetsOf.class.getName());
            Waiting.waitAtMost(TIMEOUT).until(() -> live.nanos().sum() > 0);
            heap.reserve(1, (long) heap.limitBytes());
            List<byte[]> ballast = new ArrayList<>(); // The monitor takes a small excess for garbage.
            Waiting.waitAtMost(TIMEOUT).pollInterval(Duration.ofMillis(100)).until(() -> {
                ballast.add(new byte[ballast.size() < 20 ? 32 << 20 : 0]);
                return heap.isFull();
            });

            assertInstanceOf(
                    ReplicationException.Overloaded.class,
                    failureOf(cluster.transactions.watch(new PetsOf("ben")).runWith(Sink.head(), cluster.client)));
            cluster.records(Pet.KEY).delete("rex");
            awaitLast(List.of(), results);
        }
    }

    /** A default method could reach data that the read set lacks. */
    @Test
    void everyKindOfReadIsRecorded() throws NoSuchMethodException {
        for (Method read : Reads.class.getDeclaredMethods()) {
            assertTrue(
                    read.isSynthetic()
                            || Modifier.isStatic(read.getModifiers())
                            || RecordedReads.class
                                            .getMethod(read.getName(), read.getParameterTypes())
                                            .getDeclaringClass()
                                    == RecordedReads.class,
                    read::toString);
        }
    }
}
