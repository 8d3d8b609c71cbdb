package org.uitto.entity.transactions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.LoopbackCluster;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.Sequence;
import org.uitto.entity.transactions.Clinic.Pet;
import org.uitto.internal.testing.Waiting;
import org.uitto.replicated.ReplicationException;

/** The blocking APIs on virtual threads. */
@Tag("thorough")
class VirtualThreadsTest {
    /** More than the scheduler's 256 carrier threads at most, so that calls which held theirs could not all wait at once. */
    private static final int CALLERS = 300;

    record Rename(String id, String name) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            tx.put(Pet.KEY, id, new Pet(id, name));
            return true;
        }
    }

    private final TransactionCluster cluster = new TransactionCluster(LoopbackCluster.UNHURRIED, "a");
    private final BlockingRecords<Pet> pets = cluster.records(Pet.KEY);
    private final Sequence ids = Sequence.of(cluster.client, "pets");

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void manyCallersGetTheirOwnResults() throws Exception {
        Callable<String> caller = () -> {
            String id = Long.toString(ids.nextBlocking());
            assertTrue(pets.create(id, new Pet(id, "")));
            assertTrue(cluster.transactions.blocking().call(new Rename(id, "a")));
            pets.update(id, pet -> new Pet(id, pet.name() + "b"));
            assertEquals(Optional.of(new Pet(id, "ab")), cluster.transactions.run(tx -> tx.get(Pet.KEY, id)));
            return id;
        };
        Set<String> used = new HashSet<>();

        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<String> result : threads.invokeAll(Collections.nCopies(CALLERS, caller))) {
                used.add(result.get());
            }
        }

        assertEquals(CALLERS, used.size());
    }

    @Test
    void waitingCallsHoldNoCarrierAndEndWithAnInterrupt() {
        cluster.nodes.stop("a");
        List<Callable<?>> calls = List.of(
                ids::nextBlocking,
                () -> pets.create("rex", new Pet("anna", "Rex")),
                () -> cluster.transactions.blocking().call(new Rename("rex", "Max")),
                () -> cluster.transactions.run(tx -> tx.get(Pet.KEY, "rex")));
        List<FutureTask<?>> results = new ArrayList<>();
        for (Callable<?> call : calls) {
            for (int i = 0; i < CALLERS; i++) {
                results.add(new FutureTask<>(call));
            }
        }

        List<Thread> threads = results.stream().map(Thread::startVirtualThread).toList();
        Set<Thread.State> waiting = Set.of(Thread.State.WAITING, Thread.State.TIMED_WAITING);
        Waiting.waitAtMost(Duration.ofMinutes(1))
                .until(() -> threads.stream().map(Thread::getState).allMatch(waiting::contains));
        threads.forEach(Thread::interrupt);

        for (FutureTask<?> result : results) {
            Throwable failure =
                    assertThrows(ExecutionException.class, result::get).getCause();
            assertInstanceOf(ReplicationException.class, failure);
            assertTrue(String.valueOf(failure).contains("interrupted"), () -> String.valueOf(failure));
        }
    }
}
