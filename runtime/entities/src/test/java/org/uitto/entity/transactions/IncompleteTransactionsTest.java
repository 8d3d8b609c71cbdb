package org.uitto.entity.transactions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.transactions.TransactionCluster.TIMEOUT;
import static org.uitto.entity.transactions.TransactionCluster.balanceOf;
import static org.uitto.entity.transactions.TransactionCluster.failureOf;
import static org.uitto.entity.transactions.TransactionCluster.joined;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityErasure;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.HashCodeNoEnvelopeMessageExtractor;
import org.uitto.entity.Key;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.View;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.transactions.Account.Credit;
import org.uitto.entity.transactions.Account.Deposit;
import org.uitto.entity.transactions.Clinic.Pet;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.ReplicationException;

/** Functions that could commit only a part of their work. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("thorough")
class IncompleteTransactionsTest {
    record Tagged(List<String> tags) implements KryoSerializable {
        static final EntityTypeKey<RecordCommand<Tagged>> KEY = RecordBehavior.typeKey("Tagged");
        static final View<Tagged, Done> BY_TAG = View.of(
                KEY,
                "by-tag",
                1,
                (_, tagged) ->
                        tagged.tags().stream().map(tag -> View.row(Key.of(tag))).toList());
    }

    private final TransactionCluster cluster = new TransactionCluster("", "a");
    private final EntityRef<Account.Command> anna = cluster.account("anna");

    @AfterAll
    void stop() {
        cluster.close();
    }

    private void assertAborts(Class<? extends Throwable> type, String message, Function<Transaction, Object> rest) {
        Throwable failure = assertThrows(
                type,
                () -> cluster.transactions.run(tx -> {
                    tx.tell(anna, new Credit(1));
                    return rest.apply(tx);
                }));
        assertTrue(failure.toString().contains(message), failure.toString());
        assertEquals(0, balanceOf(anna));
    }

    @Test
    void aStepFromAnotherThreadOrAFutureAborts() {
        assertAborts(
                IllegalStateException.class,
                "parallel stream",
                tx -> failureOf(CompletableFuture.runAsync(() -> tx.tell(anna, new Credit(1)))));
        assertAborts(IllegalStateException.class, "returned a future", _ -> new CompletableFuture<Done>());
    }

    @Test
    void aFailedStepAbortsEvenIfTheFunctionCatchesIt() {
        assertAborts(
                ReplicationException.Rejected.class,
                "read",
                tx -> assertThrows(
                        ReplicationException.Rejected.class,
                        () -> tx.read(cluster.account("bert"), (ActorRef<Long> replyTo) -> new Deposit(1, replyTo))));
        assertAborts(
                IllegalStateException.class,
                "at most 1000 writes",
                tx -> assertThrows(IllegalStateException.class, () -> {
                    for (int i = 0; i < Writes.MAX_STEPS; i++) {
                        tx.tell(anna, new Credit(1));
                    }
                }));
    }

    @Test
    void aFailureOrAnEarlyReturnOfScalaAborts() {
        assertAborts(
                IllegalStateException.class,
                "Put the Try around",
                _ -> new scala.util.Failure<>(new ArithmeticException()));
        assertAborts(IllegalStateException.class, "return or break", tx -> {
            scala.util.Try<Object> jump = new scala.util.Failure<>(new scala.runtime.NonLocalReturnControl<>(tx, 1));
            return jump.get();
        });
    }

    @Test
    void theReferenceOfATypeCannotBypassTheTransaction() {
        ClusterSharding sharding = ClusterSharding.get(cluster.client);
        ActorRef<Object> region = sharding.init(Account.entity()).unsafeUpcast();
        ActorRef<Object> extracting = sharding.init(Account.entity()
                        .withMessageExtractor(new HashCodeNoEnvelopeMessageExtractor<Account.Command>(1) {
                            @Override
                            public String entityId(Account.Command command) {
                                return "anna";
                            }
                        }))
                .unsafeUpcast();

        Map.of(region, new ShardingEnvelope<>("anna", new Credit(1)), extracting, new Credit(1))
                .forEach((ref, command) -> assertAborts(IllegalStateException.class, "would bypass", _ -> {
                    ref.tell(command);
                    return Done.done();
                }));
    }

    @Test
    void anErasureCannotBypassTheTransaction() {
        assertAborts(
                IllegalStateException.class,
                "Erase the entity after",
                _ -> EntityErasure.of(cluster.client).erase(Account.KEY, "carl", TIMEOUT));
    }

    @Test
    void aRecordIsStoredAsItWasAtItsStep() {
        EntityTypeKey<RecordCommand<Tagged>> key = RecordBehavior.typeKey("Reused");
        ClusterSharding.get(cluster.nodes.system("a"))
                .init(Entity.of(key, context -> new RecordBehavior<Tagged>(context) {}));
        var records = cluster.records(key);
        records.create("b", new Tagged(List.of()));
        List<String> tags = new ArrayList<>();

        cluster.transactions.run(tx -> {
            for (String id : List.of("a", "b", "c")) {
                tags.clear();
                tags.add(id);
                tx.put(key, id, new Tagged(tags));
            }
            return Done.done();
        });

        for (String id : List.of("a", "b", "c")) {
            assertEquals(List.of(id), records.get(id).orElseThrow().tags());
        }
    }

    /** Follows the owners of pets, which are pets here, and runs {@code afterFirst} after the first read. */
    private static int depthOf(Transaction tx, String start, Runnable afterFirst) {
        int depth = 0;
        for (String id = start; !id.isEmpty(); depth++) {
            id = tx.get(Pet.KEY, id).orElseThrow().ownerId();
            if (depth == 0) {
                afterFirst.run();
            }
        }
        return depth;
    }

    private int nest(String parent, String child) {
        return cluster.transactions.run(tx -> {
            tx.put(Pet.KEY, parent, new Pet("", parent));
            tx.put(Pet.KEY, child, new Pet(parent, child));
            return 0;
        });
    }

    @Test
    void aCycleOfValuesFromTwoMomentsEndsTheAttempt() {
        nest("upper", "lower");
        Runnable swap = () -> joined(CompletableFuture.supplyAsync(() -> nest("lower", "upper")));

        assertEquals(1, cluster.transactions.<Integer>run(tx -> depthOf(tx, "lower", swap)));
    }

    @Test
    void aStoredCycleEndsAtTheTimeout() {
        nest("self", "self");

        Throwable failure = assertThrows(
                IllegalStateException.class,
                () -> cluster.transactions.withTimeout(Duration.ofSeconds(3)).run(tx -> depthOf(tx, "self", () -> {})));

        assertTrue(failure.toString().contains("endless loop"), failure.toString());
    }

    @Test
    void theLimitOfAListCountsRecords() {
        ClusterSharding.get(cluster.nodes.system("a"))
                .init(Entity.of(Tagged.KEY, context -> new RecordBehavior<Tagged>(context) {})
                        .withViews(Tagged.BY_TAG));
        var records = cluster.records(Tagged.KEY);
        List.of("a", "b", "c").forEach(id -> records.create(id, new Tagged(List.of(id + 1, id + 2, id + 3))));

        assertEquals(
                List.of("a", "b"),
                cluster.transactions.run(tx ->
                        List.copyOf(tx.list(records.query(Tagged.BY_TAG), 2).keySet())));
        assertEquals(
                List.of("a", "b", "c"),
                cluster.transactions.run(tx ->
                        List.copyOf(tx.list(records.query(Tagged.BY_TAG), 4).keySet())));
    }
}
