package org.uitto.entity.transactions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.transactions.TransactionCluster.TIMEOUT;
import static org.uitto.entity.transactions.TransactionCluster.joined;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.entity.transactions.Clinic.Owner;
import org.uitto.entity.transactions.Clinic.Pet;
import org.uitto.replicated.ReplicationException;

/** Which queries conflict, and whether a failure names its true cause. */
@Tag("thorough")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TransactionFailuresTest {
    private final TransactionCluster cluster = new TransactionCluster(LoopbackCluster.UNHURRIED, "a", "b");
    private final Transactions transactions = cluster.transactions;
    private final ViewQuery<Done> pets = ClusterSharding.get(cluster.client).query(Pet.BY_OWNER);
    private final AtomicInteger ids = new AtomicInteger();

    @AfterAll
    void stop() {
        cluster.close();
    }

    private static void assertFails(Class<? extends Throwable> type, String text, Executable call) {
        Throwable failure = assertThrows(type, call);
        assertTrue(failure.toString().contains(text), failure.toString());
    }

    /** Also works in the function of a transaction. */
    private <T> void putElsewhere(EntityTypeKey<RecordCommand<T>> type, String id, T value) {
        joined(CompletableFuture.runAsync(() -> cluster.records(type).put(id, value)));
    }

    /** Returns whether a pet that is added after the reads causes a second attempt. */
    private boolean conflicts(Function<Transaction, ?> reads, String owner, String name) {
        AtomicInteger attempts = new AtomicInteger();
        transactions.run(tx -> {
            Object result = reads.apply(tx);
            if (attempts.incrementAndGet() == 1) {
                putElsewhere(Pet.KEY, "pet-" + ids.incrementAndGet(), new Pet(owner, name));
            }
            return result;
        });
        return attempts.get() > 1;
    }

    @Test
    void aQueryConflictsOnlyWithTheRangeThatItHasRead() {
        List.of("d", "m", "s").forEach(name -> putElsewhere(Pet.KEY, name, new Pet("anna", name)));
        ViewQuery<Done> annas = pets.prefix("anna");

        assertEquals(
                List.of(false, true, false, true, false, true),
                List.of(
                        conflicts(tx -> tx.rows(annas, 1), "anna", "e"),
                        conflicts(tx -> tx.rows(annas, 1), "anna", "d"),
                        conflicts(tx -> tx.rows(annas.descending(), 1), "anna", "r"),
                        conflicts(tx -> tx.rows(annas.descending(), 1), "anna", "s"),
                        conflicts(tx -> tx.rows(annas), "annabel", "a"),
                        conflicts(tx -> tx.rows(annas), "anna", "z")));
    }

    @Test
    void queriesBeyondTheLimitOfPrefixesProtectTheirWholeType() {
        ViewQuery<Done> feed = pets.prefixes(
                IntStream.range(0, 5_000).mapToObj(i -> Key.of("friend-" + i)).toList());
        Function<Integer, Function<Transaction, ?>> repeated = count ->
                tx -> IntStream.range(0, count).map(_ -> tx.rows(feed).size()).sum();

        assertEquals(
                List.of(false, true, true),
                List.of(
                        conflicts(repeated.apply(10), "stranger", "a"),
                        conflicts(repeated.apply(11), "stranger", "b"),
                        conflicts(repeated.apply(1), "friend-4321", "a")));
    }

    @Test
    void aViewThatTheLeaderLacksWorksUnlessItsTypeKeepsChanging() {
        EntityTypeKey<RecordCommand<Pet>> key = RecordBehavior.typeKey("Cat");
        View<Pet, Done> view = View.of(key, "by-name", 1, (_, cat) -> List.of(View.row(Key.of(cat.name()))));
        var cats = Entity.of(key, context -> new RecordBehavior<Pet>(context) {});
        putElsewhere(Owner.KEY, "first", new Owner("first@"));
        String leader = joined(Raft.get(cluster.nodes.system("a"))
                        .operations()
                        .status(TransactionCluster.LOG, cluster.nodes.contact("a"), TIMEOUT))
                .group()
                .leader()
                .orElseThrow()
                .value();
        var canary = cluster.nodes.system(leader.equals("a") ? "b" : "a");
        ClusterSharding.get(cluster.nodes.system(leader)).init(cats);
        ClusterSharding.get(canary).init(cats.withViews(view));
        putElsewhere(key, "tom", new Pet("", "Tom"));
        ViewQuery<Done> toms = ClusterSharding.get(canary).query(view).prefix("Tom");
        Function<Integer, Integer> countAfterChanges = changes -> {
            AtomicInteger attempts = new AtomicInteger();
            return Transactions.of(canary).withTimeout(TIMEOUT).run(tx -> {
                int count = tx.list(toms).size();
                if (attempts.incrementAndGet() <= changes) {
                    putElsewhere(key, "cat-" + ids.incrementAndGet(), new Pet("", "Tom"));
                }
                return count;
            });
        };

        assertEquals(List.of(1, 3), List.of(countAfterChanges.apply(0), countAfterChanges.apply(2)));
        assertFails(
                ReplicationException.ViewUnavailable.class,
                "the leader's release lacks this version of the view",
                () -> countAfterChanges.apply(Integer.MAX_VALUE));
    }

    @Test
    void aRejectionNamesItsStepAndEntity() {
        putElsewhere(Owner.KEY, "holder", new Owner("taken@"));
        EntityTypeKey<RecordCommand<Pet>> misnamed = RecordBehavior.typeKey("Owner");
        Function<Function<Transaction, ?>, Executable> asSecond = write -> () -> transactions.run(tx -> {
            tx.create(Owner.KEY, "fine", new Owner("fine@"));
            return write.apply(tx);
        });
        String place = "write 1 (counted from 0) of the transaction, for Owner \"second\"";

        assertFails(
                ReplicationException.DuplicateKey.class,
                place,
                asSecond.apply(tx -> tx.create(Owner.KEY, "second", new Owner("taken@"))));
        assertFails(
                ReplicationException.Rejected.class,
                place,
                asSecond.apply(tx -> tx.create(misnamed, "second", new Pet("", ""))));
    }

    private String readChanging(Transaction tx) {
        tx.get(Owner.KEY, "busy");
        tx.get(Owner.KEY, "idle");
        putElsewhere(Owner.KEY, "busy", new Owner("busy-" + ids.incrementAndGet()));
        return "";
    }

    @Test
    void aConflictAdvisesAProcedure() {
        transactions.run(tx -> tx.get(Owner.KEY, "busy"));

        assertFails(
                ReplicationException.Conflict.class,
                "Owner \"busy\" has changed. Make the function a procedure",
                () -> transactions.withTimeout(Duration.ofSeconds(3)).run(this::readChanging));
    }

    @Test
    void anInterruptIsNoConflict() {
        TransactionClient interruptedInPause =
                new TransactionClient(TransactionClient.ID.apply(cluster.client).node, (future, limit) -> {
                    if (limit.compareTo(Duration.ofSeconds(1)) < 0) {
                        Thread.currentThread().interrupt();
                    } else {
                        future.handle((_, _) -> true).join();
                    }
                });
        var run = new TransactionRun<>(
                interruptedInPause, TransactionKey.NONE, TIMEOUT, WriteSteps.Purpose.CLOSURE, this::readChanging);

        assertFails(ReplicationException.NotLeader.class, "its thread was interrupted", run::run);
        assertTrue(Thread.interrupted());
    }

    @Test
    void aTypeThatWasNeverInitializedIsNamedAsTheCause() {
        EntityTypeKey<RecordCommand<Owner>> missing = RecordBehavior.typeKey("Missing");
        var records = Records.of(cluster.nodes.system("a"), missing).blocking();
        var read = CompletableFuture.runAsync(() -> assertFails(
                ReplicationException.NotLeader.class, "call ClusterSharding.init", () -> records.get("anna")));

        assertFails(
                ReplicationException.NotLeader.class,
                "ClusterSharding.init",
                () -> transactions.run(tx -> tx.get(missing, "anna")));
        joined(read);
        assertFails(
                ReplicationException.UnknownOutcome.class,
                "A read of the records of Missing timed out after 50 ms. Repeat it.",
                () -> records.withTimeout(Duration.ofMillis(50)).all());
    }
}
