package org.uitto.entity.transactions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertThrowsExactly;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.transactions.TransactionCluster.TIMEOUT;
import static org.uitto.entity.transactions.TransactionCluster.balanceOf;
import static org.uitto.entity.transactions.TransactionCluster.failureOf;
import static org.uitto.entity.transactions.TransactionCluster.joined;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.uitto.Raft;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.entity.records.Sequence;
import org.uitto.entity.transactions.Account.Announce;
import org.uitto.entity.transactions.Account.Credit;
import org.uitto.entity.transactions.Account.Decline;
import org.uitto.entity.transactions.Account.Defer;
import org.uitto.entity.transactions.Account.Deposit;
import org.uitto.entity.transactions.Account.Forward;
import org.uitto.entity.transactions.Account.GetBalance;
import org.uitto.entity.transactions.Account.Withdraw;
import org.uitto.entity.transactions.Clinic.Owner;
import org.uitto.entity.transactions.Clinic.Pet;
import org.uitto.internal.testing.Waiting;
import org.uitto.metrics.UittoMetrics;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.ReplicationException.Refused;

/** Runs transactions from a client of real nodes with default settings. The tests share the cluster, and use different entities. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TransactionsTest {
    private final TransactionCluster cluster =
            new TransactionCluster("uitto.entities.shared-log-by-type { UittoSequence = none }", "a", "b", "c");
    private final Transactions transactions = cluster.transactions;
    private final BlockingRecords<Owner> owners = cluster.records(Owner.KEY);
    private final BlockingRecords<Pet> pets = cluster.records(Pet.KEY);

    @AfterAll
    void stop() {
        cluster.close();
    }

    private CompletionStage<StatusReply<Long>> transfer(
            Transactions by, EntityRef<Account.Command> from, EntityRef<Account.Command> to, long amount) {
        return by.submit(tx -> {
            tx.<Account.Command, Long>write(to, replyTo -> new Deposit(amount, replyTo));
            return tx.write(from, replyTo -> new Withdraw(amount, replyTo));
        });
    }

    /** Runs {@code other} on another thread, during the first attempt only. */
    private static void inFirst(AtomicInteger attempts, Runnable other) {
        if (attempts.incrementAndGet() == 1) {
            joined(CompletableFuture.runAsync(other));
        }
    }

    private static void assertMessage(String expected, Throwable failure) {
        assertTrue(String.valueOf(failure.getMessage()).contains(expected), failure.toString());
    }

    @Test
    void unchangedReadsOfDifferentClassesNeverConflict() {
        cluster.records(Owner.KEY).create("unchanged", new Owner("unchanged@example.com"));
        cluster.records(Pet.KEY).create("unchanged", new Pet("unchanged", "Rex"));
        AtomicInteger attemptCount = new AtomicInteger();
        int rounds = 5;

        for (int round = 0; round < rounds; round++) {
            cluster.transactions.run(tx -> {
                attemptCount.incrementAndGet();
                tx.get(Owner.KEY, "never stored");
                tx.get(Owner.KEY, "unchanged");
                tx.get(Pet.KEY, "never stored");
                return tx.get(Pet.KEY, "unchanged");
            });
        }

        assertEquals(rounds, attemptCount.get());
        cluster.records(Pet.KEY).delete("unchanged");
        cluster.records(Owner.KEY).delete("unchanged");
    }

    @Test
    void aTransferFollowsEarlierCommandsAndCommitsWholeOrNotAtAll() {
        var anna = cluster.account("anna");
        var bert = cluster.ported("bert");
        anna.tell(new Credit(100));

        assertEquals(70, joined(transfer(transactions, anna, bert, 30)).getValue());
        Refused refused = assertInstanceOf(Refused.class, failureOf(transfer(transactions, anna, bert, 71)));

        assertEquals(1, refused.step());
        assertMessage("Account \"anna\" has refused", refused);
        assertTrue(((StatusReply<?>) refused.reply().orElseThrow()).isError());
        assertEquals(List.of(70L, 30L), List.of(balanceOf(anna), balanceOf(bert)));
    }

    @Test
    void sideEffectsAndMessagesFollowOnlyACommit() {
        var sender = cluster.account("sender");
        var receiver = cluster.account("receiver");
        var announcer = cluster.ported("announcer");
        Function<Long, CompletionStage<StatusReply<Long>>> withdrawing = amount -> transactions.submit(tx -> {
            tx.tell(sender, new Forward(receiver, amount));
            tx.<Account.Command, Long>write(announcer, replyTo -> new Announce(amount, replyTo));
            tx.tell(sender, new Credit(5));
            return tx.write(sender, replyTo -> new Withdraw(amount, replyTo));
        });

        assertInstanceOf(Refused.class, failureOf(withdrawing.apply(6L)));
        assertEquals(1, joined(withdrawing.apply(4L)).getValue());

        assertEquals(4, balanceOf(announcer));
        assertEquals(
                List.of("announcer 4"),
                Account.ANNOUNCED.stream()
                        .filter(line -> line.startsWith("announcer"))
                        .toList());
        Waiting.await().until(() -> balanceOf(receiver) == 4);
    }

    @Test
    void aToldCommandRepliesToItsActorAfterTheCommit() {
        var rita = cluster.account("rita");
        TestProbe<StatusReply<Long>> probe = TestProbe.create(cluster.client);
        Supplier<CompletionStage<Done>> withdrawal =
                () -> transactions.submit(tx -> tx.tell(rita, new Withdraw(1, probe.ref())));

        assertMessage("The balance is 0", failureOf(withdrawal.get()));
        rita.tell(new Credit(3));
        joined(withdrawal.get());

        assertEquals(2, probe.receiveMessage(TIMEOUT).getValue());
    }

    @Test
    void aRefusalKeepsTheExceptionOfItsReply() {
        Refused refused =
                (Refused) failureOf(transactions.submit(tx -> tx.write(cluster.account("carl"), Decline::new)));

        assertInstanceOf(
                ArithmeticException.class, ((StatusReply<?>) refused.reply().orElseThrow()).getError());
    }

    @Test
    void stepsThatCannotTakePartAreRejected() {
        var plain = cluster.account("dora");
        var ported = cluster.ported("dora");

        assertMessage("was stashed", failureOf(transactions.submit(tx -> tx.tell(ported, new Defer()))));
        assertMessage("persisted nothing", failureOf(transactions.submit(tx -> tx.write(plain, GetBalance::new))));
        assertMessage(
                "A reply from thenRun is dropped",
                failureOf(transactions.<Long>submit(tx -> tx.write(plain, replyTo -> new Announce(1, replyTo)))));
        assertMessage("Combine the two commands", failureOf(transactions.submit(tx -> {
            tx.<Account.Command, Long>write(ported, replyTo -> new Announce(1, replyTo));
            return tx.tell(ported, new Credit(1));
        })));
        assertMessage(
                "Use write",
                assertThrows(
                        ReplicationException.Rejected.class,
                        () -> transactions.<Long>run(tx -> tx.read(plain, replyTo -> new Deposit(1, replyTo)))));

        assertEquals(List.of(0L, 0L), List.of(balanceOf(plain), balanceOf(ported)));
    }

    private void assertMisuse(String remedy, Function<Transaction, Object> function) {
        assertMessage(remedy, assertThrowsExactly(IllegalStateException.class, () -> transactions.run(function)));
    }

    @Test
    void wrongUseIsRefusedWithItsRemedy() {
        var emil = cluster.account("emil");
        EntityTypeKey<RecordCommand<Owner>> outside = RecordBehavior.typeKey(Sequence.TYPE_NAME);

        assertMisuse("uitto move UittoSequence", tx -> {
            tx.tell(emil, new Credit(1));
            return tx.create(outside, "1", new Owner("none"));
        });
        assertMisuse(
                "at most 1000 writes",
                tx -> IntStream.rangeClosed(0, Writes.MAX_STEPS)
                        .mapToObj(_ -> tx.tell(emil, new Credit(1)))
                        .toList());
        assertMisuse("cannot be nested", _ -> transactions.submit(inner -> inner.tell(emil, new Credit(1))));
        assertMisuse("Use tx.create", _ -> owners.create("emil", new Owner("emil")));
        assertMisuse("Use tx.create", _ -> Records.of(cluster.client, Owner.KEY).update("emil", old -> old));
        assertMisuse("Use the methods of tx", _ -> balanceOf(emil));
        assertMisuse(
                "Account is not a type of records", tx -> tx.get(RecordBehavior.<Owner>typeKey("Account"), "emil"));
        assertMisuse("skip", tx -> tx.list(pets.query(Pet.BY_OWNER).skip(1)));
        assertMisuse("only after the commit", tx -> tx.tell(emil, new Credit(1)).get());
        assertMisuse("Read first", tx -> {
            tx.tell(emil, new Credit(1));
            return tx.read(emil, GetBalance::new);
        });
        assertMisuse("Read first", tx -> {
            tx.create(Pet.KEY, "emil-1", new Pet("emil", "Rex"));
            assertEquals(Map.of(), tx.list(pets.query(Pet.BY_OWNER).prefix("not emil")));
            return tx.list(pets.query(Pet.BY_OWNER).prefix("emil"));
        });
        Transaction escaped = transactions.run(tx -> tx);
        assertMessage("has returned", assertThrows(IllegalStateException.class, () -> escaped.get(Owner.KEY, "emil")));

        assertEquals(0, balanceOf(emil));
        assertEquals(Optional.empty(), owners.get("emil"));
    }

    @Test
    void recordsSeeTheirOwnWritesAndSwapAUniqueKey() {
        owners.create("fay", new Owner("fay@"));
        Sequence ids = Sequence.of(cluster.client, "pets");

        String petId = transactions.run(tx -> {
            tx.put(Owner.KEY, "gus", new Owner("gus@"));
            tx.update(Owner.KEY, "fay", _ -> new Owner("spare@"));
            tx.update(Owner.KEY, "gus", _ -> new Owner("fay@"));
            tx.put(Owner.KEY, "fay", new Owner("gus@"));
            String id = "pet-" + ids.nextBlocking();
            tx.create(Pet.KEY, id, new Pet("fay", "Rex"));
            assertTrue(tx.delete(Pet.KEY, id));
            assertEquals(Optional.empty(), tx.get(Pet.KEY, id));
            tx.create(Pet.KEY, id, new Pet("fay", "Max"));
            return id;
        });
        assertThrows(
                ReplicationException.DuplicateKey.class,
                () -> transactions.run(tx -> {
                    tx.delete(Pet.KEY, petId);
                    return tx.create(Owner.KEY, "hal", new Owner("gus@"));
                }));
        assertMessage(
                "already exists",
                failureOf(transactions.submit(tx -> tx.create(Pet.KEY, petId, new Pet("gus", "Tom")))));

        assertEquals(
                Map.of("fay", new Owner("gus@"), "gus", new Owner("fay@")),
                owners.getAll(List.of("fay", "gus", "hal")));
        assertEquals(Optional.of(new Owner("fay@")), transactions.run(tx -> tx.find(Owner.EMAIL, Key.of("fay@"))));
        assertEquals(
                Map.of(petId, new Pet("fay", "Max")),
                transactions.run(
                        tx -> tx.list(pets.query(Pet.BY_OWNER).prefix("fay").startingWith("M"))));
    }

    @Test
    void aChangedReadRunsTheFunctionAgainEvenIfThatHasThrown() {
        var ida = cluster.account("ida");
        AtomicInteger attempts = new AtomicInteger();

        long seen = transactions.run(tx -> {
            long balance = tx.read(ida, GetBalance::new);
            inFirst(attempts, () -> joined(ida.<Long>ask(replyTo -> new Deposit(9, replyTo), TIMEOUT)));
            if (balance == 0) {
                throw new ArithmeticException("outdated");
            }
            return balance;
        });

        assertEquals(List.of(9L, 2), List.of(seen, attempts.get()));
        assertThrows(ArithmeticException.class, () -> transactions.run(tx -> 1 / (tx.read(ida, GetBalance::new) - 9)));
    }

    @Test
    void aTransactionThatAlwaysConflictsNamesTheEntity() {
        var jon = cluster.account("jon");
        transactions.run(tx -> tx.read(jon, GetBalance::new));

        assertMessage(
                "Account \"jon\"",
                assertThrows(
                        ReplicationException.Conflict.class,
                        () -> transactions.withTimeout(Duration.ofSeconds(2)).run(tx -> {
                            tx.read(jon, GetBalance::new);
                            joined(CompletableFuture.runAsync(
                                    () -> joined(jon.<Long>ask(replyTo -> new Deposit(1, replyTo), TIMEOUT))));
                            return tx.tell(jon, new Credit(1_000_000));
                        })));
        assertTrue(balanceOf(jon) < 1_000_000);
    }

    /** Returns how often a function runs if {@code other} follows its first {@code query}. */
    private int attemptsOf(Consumer<Transaction> query, Runnable other) {
        AtomicInteger attempts = new AtomicInteger();
        transactions.run(tx -> {
            query.accept(tx);
            inFirst(attempts, other);
            return tx.tell(cluster.account("queries"), new Credit(1));
        });
        return attempts.get();
    }

    @Test
    void aQueryConflictsExactlyWithTheChangesInItsRange() {
        ViewQuery<Done> ofKim = pets.query(Pet.BY_OWNER).prefix("kim");
        pets.create("kim-m", new Pet("kim", "Max"));

        assertEquals(1, attemptsOf(tx -> tx.list(ofKim), () -> pets.create("lea-1", new Pet("lea", "Rex"))));
        assertEquals(2, attemptsOf(tx -> tx.list(ofKim), () -> pets.create("kim-r", new Pet("kim", "Rex"))));
        assertEquals(2, attemptsOf(tx -> tx.list(ofKim), () -> pets.put("lea-1", new Pet("kim", "Sam"))));
        assertEquals(2, attemptsOf(tx -> tx.rows(ofKim), () -> pets.put("lea-1", new Pet("lea", "Sam"))));
        assertEquals(1, attemptsOf(tx -> tx.list(ofKim, 1), () -> pets.create("kim-z", new Pet("kim", "Zoe"))));
        assertEquals(2, attemptsOf(tx -> tx.list(ofKim, 1), () -> pets.create("kim-a", new Pet("kim", "Abe"))));
        assertEquals(
                1, attemptsOf(tx -> tx.list(ofKim.descending(), 1), () -> pets.create("kim-b", new Pet("kim", "Bob"))));
        assertEquals(2, attemptsOf(tx -> tx.list(ofKim), () -> pets.delete("kim-b")));
        assertEquals(2, attemptsOf(tx -> tx.all(Pet.KEY), () -> pets.create("lea-2", new Pet("lea", "Tom"))));
        assertEquals(
                1,
                attemptsOf(tx -> tx.find(Owner.EMAIL, Key.of("kim@")), () -> owners.create("lea", new Owner("lea@"))));
        assertEquals(
                2,
                attemptsOf(tx -> tx.find(Owner.EMAIL, Key.of("kim@")), () -> owners.create("kim", new Owner("kim@"))));
    }

    @Test
    void aRepeatGetsTheOutcomeWithoutItsFunctionOnANewClient() {
        var max = cluster.account("max");
        max.tell(new Credit(10));
        assertInstanceOf(
                Refused.class,
                failureOf(transfer(
                        transactions.withIdempotencyKey("anna", "k1", "pay"), max, cluster.account("ned"), 11)));
        joined(transfer(transactions.withIdempotencyKey("anna", "k1", "pay"), max, cluster.account("ned"), 3));
        transactions.withIdempotencyKey("anna", "k2", "add").run(tx -> {
            tx.tell(max, new Credit(1));
            return new Owner("result");
        });

        Transactions other = Transactions.of(cluster.nodes.startClient("other")).withTimeout(TIMEOUT);
        AtomicInteger calls = new AtomicInteger();
        StatusReply<Long> repeated =
                joined(other.withIdempotencyKey("anna", "k1", "pay").<StatusReply<Long>>submit(_ -> {
                    throw new AssertionError(calls.incrementAndGet());
                }));

        assertEquals(7, repeated.getValue());
        assertEquals(
                new Owner("result"),
                other.withIdempotencyKey("anna", "k2", "add").<Object>run(_ -> calls.incrementAndGet()));
        assertThrows(
                ReplicationException.IdempotencyKeyReused.class,
                () -> other.withIdempotencyKey("anna", "k2", "other").run(_ -> calls.incrementAndGet()));
        assertEquals(0, calls.get());
        assertEquals(8, balanceOf(max));
        assertEquals(
                List.of("entities-Account", "entities-Owner", "entities-Pet", "entities-PortedAccount"),
                joined(Raft.get(cluster.client)
                                .operations()
                                .status(TransactionCluster.LOG, cluster.nodes.contact("a"), TIMEOUT))
                        .parts()
                        .stream()
                        .map(PartStatus::group)
                        .toList());
    }

    @Test
    void metricsCountCommitsRefusalsAndConflicts() {
        ActorSystem<Void> system = cluster.nodes.startClient("measured");
        Transactions own = Transactions.of(system).withTimeout(TIMEOUT);
        var pia = cluster.account("pia");
        AtomicInteger attempts = new AtomicInteger();
        SimpleMeterRegistry registry = new SimpleMeterRegistry();

        for (int i = 0; i < 2; i++) {
            failureOf(transfer(own, pia, cluster.account("quin"), 1));
        }
        own.run(tx -> {
            tx.read(pia, GetBalance::new);
            inFirst(attempts, () -> joined(pia.<Long>ask(replyTo -> new Deposit(1, replyTo), TIMEOUT)));
            return tx.tell(pia, new Credit(1));
        });

        UittoMetrics metrics = UittoMetrics.bind(system, registry);
        Waiting.await()
                .untilAsserted(() -> assertEquals(
                        List.of(1.0, 2.0, 1.0),
                        Stream.of("commits", "refusals", "conflicts")
                                .flatMap(name -> registry
                                        .find("uitto.transaction." + name)
                                        .tag("group", TransactionCluster.LOG)
                                        .functionCounters()
                                        .stream())
                                .map(FunctionCounter::count)
                                .toList()));
        metrics.close();
    }

    @Test
    void concurrentCallsTakeTurnsAndLoseNoUpdate() {
        pets.create("counter", new Pet("counters", "0"));
        ExecutorService threads = Executors.newFixedThreadPool(8);

        IntStream.range(0, 32)
                .mapToObj(_ -> transactions.runAsync(
                        threads,
                        tx -> tx.update(
                                Pet.KEY,
                                "counter",
                                old -> new Pet("counters", String.valueOf(Integer.parseInt(old.name()) + 1)))))
                .toList()
                .forEach(TransactionCluster::joined);

        threads.shutdown();
        assertEquals("32", pets.get("counter").orElseThrow().name());
    }

    @Test
    void aCallWhoseKeyIsUsedMeanwhileGetsThatOutcome() {
        var ola = cluster.account("ola");
        for (boolean fails : List.of(false, true)) {
            Transactions keyed = transactions.withIdempotencyKey("anna", "race " + fails, "add");

            String result = keyed.run(tx -> {
                joined(CompletableFuture.runAsync(() -> keyed.run(first -> {
                    first.tell(ola, new Credit(1));
                    return "first";
                })));
                tx.tell(ola, new Credit(100));
                assertFalse(fails);
                return "second";
            });

            assertEquals("first", result);
        }
        assertEquals(2, balanceOf(ola));
    }
}
