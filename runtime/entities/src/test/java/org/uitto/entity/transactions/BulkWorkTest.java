package org.uitto.entity.transactions;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.transactions.TransactionCluster.TIMEOUT;
import static org.uitto.entity.transactions.TransactionCluster.joined;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.entity.records.Records;
import org.uitto.entity.transactions.Clinic.Pet;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.ReplicationException.Rejected;

/** Has the recipes for bulk work of {@code docs/guide/recipes.md}. */
@Tag("thorough")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BulkWorkTest {
    record AddTitle(String id) implements Procedure<Optional<Pet>> {
        @Override
        public Optional<Pet> run(Transaction tx) {
            return tx.update(Pet.KEY, id, pet -> {
                if (pet.name().isEmpty()) {
                    throw new IllegalArgumentException("It has no name");
                }
                return new Pet(pet.ownerId(), "Sir " + pet.name());
            });
        }
    }

    private final TransactionCluster cluster = new TransactionCluster("", "a");
    private final ActorSystem<Void> system = cluster.client;
    private final Transactions transactions = cluster.transactions;
    private final Records<Pet> pets = Records.of(system, Pet.KEY).withTimeout(TIMEOUT);

    @AfterAll
    void stop() {
        cluster.close();
    }

    <T> List<String> forEach(Source<T, ?> items, Function<T, CompletionStage<?>> action) {
        return items.mapAsyncUnordered(
                        200,
                        item -> completedFuture(item).thenCompose(action::apply).handle((_, failure) -> {
                            if (failure != null
                                    && failure.getCause() instanceof ReplicationException e
                                    && !(e instanceof Rejected)) {
                                throw e;
                            }
                            return failure == null ? List.<String>of() : List.of(item + ": " + failure.getCause());
                        }))
                .mapConcat(problems -> problems)
                .runWith(Sink.seq(), system)
                .toCompletableFuture()
                .join();
    }

    private List<String> addTitles(ViewQuery<?> query) {
        return forEach(
                query.source(TIMEOUT).map(ViewRow::entityId),
                id -> transactions
                        .withIdempotencyKey("add-titles", id, "add-title")
                        .call(new AddTitle(id)));
    }

    @Test
    void anOutageStopsTheWork() {
        assertThrows(
                CompletionException.class,
                () -> forEach(Source.single(1), _ -> failedFuture(new ReplicationException.NotLeader("No leader"))));
    }

    /** A new name moves a row within the query, so the stream may meet its record again. */
    @Test
    void anUpdateChangesEachRecordOnce() {
        forEach(Source.range(0, 1_200), i -> pets.create("pet-" + i, new Pet("anna", i == 0 ? "" : "Rex")));

        for (int run = 0; run < 2; run++) {
            List<String> problems = addTitles(pets.query(Pet.BY_OWNER).prefix("anna"));

            assertEquals(1, problems.size(), problems::toString);
            assertTrue(problems.getFirst().matches("pet-0: .*It has no name"), problems::toString);
        }
        assertEquals(
                1_200, joined(pets.query(Pet.BY_OWNER).prefix("anna", "Sir Rex").count(TIMEOUT)));
    }
}
