package org.uitto.testkit.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.Key;
import org.uitto.entity.transactions.Account;
import org.uitto.entity.transactions.Clinic;
import org.uitto.entity.transactions.Clinic.Owner;
import org.uitto.entity.transactions.Clinic.Pet;
import org.uitto.entity.transactions.Pending;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.log.MembershipChange;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.InvalidArgumentException;
import org.uitto.replicated.ReplicationException.IdempotencyKeyReused;

/** The owners of transactions' idempotency keys, and the erasure of their results, on simulated nodes. */
@Tag("thorough")
class TransactionKeysTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    record SignUp(String id) implements Procedure<String> {
        @Override
        public String run(Transaction tx) {
            tx.create(Owner.KEY, id, new Owner(id + "@"));
            return id + "@";
        }
    }

    record GetEmail(String id) implements Procedure<String> {
        @Override
        public String run(Transaction tx) {
            return tx.get(Owner.KEY, id).map(Owner::email).orElse("");
        }
    }

    private static void simulate(String settings, Consumer<EntityRun> test) {
        EntityTestKit.in(_ -> Clinic.entities())
                .config(ConfigFactory.parseString(settings))
                .replay("1", test);
    }

    private static Transactions keyed(EntityRun run, String owner, String key) {
        return run.transactions().withIdempotencyKey(owner, key, "POST /");
    }

    private static CompletionStage<?> erase(EntityRun run, String ownerId) {
        return run.cluster().typeOnRunningNode(Owner.KEY).erasure().erase(Owner.KEY, ownerId, TIMEOUT);
    }

    private static void assertRefused(String reason, Executable call) {
        Throwable thrown = assertThrows(RuntimeException.class, call);
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        String message = assertInstanceOf(IdempotencyKeyReused.class, cause).toString();
        assertTrue(message.contains(reason), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void eachOwnerHasItsOwnKeys(String store) {
        simulate("uitto.entities.store = " + store, run -> {
            List<String> owners = IntStream.range(0, 30).mapToObj(i -> "o" + i).toList();
            for (int round = 0; round < 2; round++) {
                List<CompletionStage<String>> results = owners.stream()
                        .map(owner -> keyed(run, owner, "1").call(new SignUp(owner)))
                        .toList();

                assertEquals(
                        owners.stream().map(owner -> owner + "@").toList(),
                        results.stream().map(run::await).toList());
                run.cluster().nodes().forEach(run.cluster().faults()::crash);
                run.settle();
            }
            for (String owner : List.of("anna", "bert", "anna")) {
                assertEquals(owner, keyed(run, owner, "2").run(_ -> owner));
            }
            assertEquals("bert", keyed(run, "bert", "2").run(_ -> "again"));
            assertThrows(InvalidArgumentException.class, () -> keyed(run, "", "1"));
        });
    }

    @Test
    void aProcedureOfAnotherClassIsNoRepeat() {
        simulate("", run -> {
            run.await(keyed(run, "anna", "1").call(new SignUp("anna")));

            assertRefused(
                    "another class", () -> run.await(keyed(run, "anna", "1").call(new GetEmail("anna"))));
            assertRefused("another class", () -> keyed(run, "anna", "1").callAsFallback(new GetEmail("anna")));
            assertEquals("anna@", keyed(run, "anna", "1").callAsFallback(new SignUp("anna")));
        });
    }

    @Test
    void aKeyFromBeforeTheUpgradeMatchesAnyOwnerUntilItExpires() {
        simulate("uitto { raft.initial-protocol-version = 8, idempotency.expire-after = 20 s }", run -> {
            run.await(keyed(run, "anna", "old").call(new SignUp("anna")));
            MembershipChange upgrade = MembershipChange.NONE.agreeingOn(ProtocolVersion.NINTH);
            run.await(run.cluster().client().operations().changeMembers("shared-main", upgrade, TIMEOUT));
            run.runFor(Duration.ofSeconds(1));

            assertEquals("anna@", run.await(keyed(run, "any", "old").call(new SignUp("anna"))));
            assertEquals("bert@", run.await(keyed(run, "bert", "new").call(new SignUp("bert"))));
            assertEquals("carl@", run.await(keyed(run, "carl", "new").call(new SignUp("carl"))));
            run.runFor(Duration.ofSeconds(20));
            assertEquals("dora@", run.await(keyed(run, "dora", "old").call(new SignUp("dora"))));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void anErasureDropsTheResultsThatMayContainTheEntity(String store) {
        simulate("uitto.entities.store = " + store, run -> {
            run.await(keyed(run, "anna", "create").call(new SignUp("anna")));
            run.await(keyed(run, "bert", "create").call(new SignUp("bert")));
            run.await(run.records(Pet.KEY).create("anna", new Pet("anna", "Rex")));
            var account = run.entityRefFor(Account.KEY, "anna");
            List<Function<Transaction, Object>> reads = List.of(
                    tx -> tx.get(Owner.KEY, "anna").orElseThrow(),
                    tx -> tx.find(Owner.EMAIL, Key.of("anna@")).orElseThrow(),
                    tx -> tx.all(Owner.KEY).size(),
                    tx -> tx.rows(tx.query(Pet.BY_OWNER).prefix("anna")).size(),
                    tx -> tx.read(account, Account.GetBalance::new));
            IntStream.range(0, reads.size())
                    .forEach(i -> keyed(run, "anna", "" + i).run(reads.get(i)));
            Function<Transaction, Object> replyOfBert = tx -> {
                tx.put(Owner.KEY, "anna", new Owner("anna@"));
                return tx.<Account.Command, Long>write(
                        run.entityRefFor(Account.KEY, "bert"), replyTo -> new Account.Deposit(7, replyTo));
            };
            keyed(run, "anna", "other's reply").run(replyOfBert);
            Function<Transactions, CompletionStage<Long>> ownReply =
                    once -> once.submit(tx -> tx.write(account, replyTo -> new Account.Deposit(5, replyTo)));
            run.await(ownReply.apply(keyed(run, "anna", "own reply")));
            keyed(run, "anna", "no result")
                    .run(tx -> tx.get(Owner.KEY, "anna").filter(_ -> false).orElse(null));

            run.await(erase(run, "anna"));

            for (String key : List.of("0", "1", "2")) {
                assertRefused("erasure", () -> keyed(run, "anna", key).run(_ -> "again"));
            }
            assertRefused(
                    "erasure", () -> run.await(keyed(run, "anna", "create").call(new SignUp("anna"))));
            assertEquals(Optional.empty(), run.await(run.records(Owner.KEY).get("anna")));
            assertEquals("bert@", run.await(keyed(run, "bert", "create").call(new SignUp("bert"))));
            assertEquals("carl@", run.await(keyed(run, "carl", "create").call(new SignUp("carl"))));
            assertEquals(1, keyed(run, "anna", "3").<Integer>run(_ -> 0));
            assertEquals(5, run.await(ownReply.apply(keyed(run, "anna", "own reply"))));

            var erasure = run.cluster().typeOnRunningNode(Pet.KEY).erasure();
            run.await(erasure.erase(Pet.KEY, "anna", TIMEOUT));
            run.await(run.cluster().typeOnRunningNode(Account.KEY).erasure().erase(Account.KEY, "anna", TIMEOUT));

            assertRefused("erasure", () -> keyed(run, "anna", "3").<Integer>run(_ -> 0));
            assertRefused("erasure", () -> keyed(run, "anna", "4").run(_ -> 0));
            assertRefused("erasure", () -> run.await(ownReply.apply(keyed(run, "anna", "own reply"))));
            assertEquals(
                    7L,
                    assertInstanceOf(
                                    Pending.class,
                                    keyed(run, "anna", "other's reply").run(replyOfBert))
                            .get());
            assertNull(keyed(run, "anna", "no result").run(_ -> "again"));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void anErasureMissesNoResultOfAnEntityThatIsReadAllTheTime(String store) {
        simulate("uitto.entities.store = " + store, run -> {
            run.call(new SignUp("anna"));
            List<CompletionStage<String>> results = new ArrayList<>();
            Runnable read =
                    () -> results.add(keyed(run, "job", "" + results.size()).call(new GetEmail("anna")));
            while (results.size() < 250) { // More than one page of links.
                read.run();
                run.await(results.getLast());
            }

            CompletableFuture<?> erased = erase(run, "anna").toCompletableFuture();
            while (!erased.isDone()) {
                read.run();
                run.runFor(Duration.ofNanos(200_000));
            }
            read.run();

            erased.join();
            assertTrue(store.equals("heap") || run.await(results.get(250)).equals("anna@"), "It meets the scan");
            assertEquals("", run.await(results.getLast()));
            for (int i = 0; i < results.size(); i++) {
                Transactions repeat = keyed(run, "job", "" + i);
                if (!run.await(results.get(i)).isEmpty()) {
                    assertRefused("erasure", () -> run.await(repeat.call(new GetEmail("anna"))));
                }
            }
            assertEquals(
                    "", run.await(keyed(run, "job", "" + (results.size() - 1)).call(new GetEmail("anna"))));
        });
    }

    /** Reads more entities than a result has links for. */
    record CountAll() implements Procedure<Integer> {
        @Override
        public Integer run(Transaction tx) {
            return tx.all(Owner.KEY).size() + tx.all(Pet.KEY).size();
        }
    }

    @Test
    void anErasureDropsAResultWithVeryManySources() {
        simulate("", run -> {
            run.transact(tx -> {
                IntStream.range(0, 1_000).forEach(i -> tx.create(Owner.KEY, "" + i, new Owner(i + "@")));
                return true;
            });
            run.await(run.records(Pet.KEY).create("rex", new Pet("1", "Rex")));
            assertEquals(1_001, run.await(keyed(run, "job", "1").call(new CountAll())));

            run.await(run.cluster().typeOnRunningNode(Pet.KEY).erasure().erase(Pet.KEY, "rex", TIMEOUT));

            assertRefused("erasure", () -> run.await(keyed(run, "job", "1").call(new CountAll())));
        });
    }

    @Test
    void anErasureSparesALaterUseOfAnExpiredKey() {
        simulate("uitto.idempotency.expire-after = 40 s", run -> {
            run.await(keyed(run, "anna", "1").call(new SignUp("anna")));
            run.runFor(Duration.ofSeconds(41));
            run.await(keyed(run, "anna", "1").call(new SignUp("bert")));

            run.await(erase(run, "anna"));

            assertEquals("bert@", run.await(keyed(run, "anna", "1").call(new SignUp("bert"))));
        });
    }

    @Test
    void aRetryDoesNotCreateAnErasedRecordUntilItsKeyExpires() {
        simulate("uitto.idempotency.expire-after = 20 s", run -> {
            var once = run.records(Owner.KEY).withIdempotencyKey("1");
            run.await(once.create("anna", new Owner("anna@")));

            run.await(erase(run, "anna"));

            assertRefused("erasure", () -> run.await(once.create("anna", new Owner("anna@"))));
            assertFalse(run.await(run.records(Owner.KEY).get("anna")).isPresent());
            run.runFor(Duration.ofSeconds(20));
            assertTrue(run.await(once.create("anna", new Owner("anna@"))));
        });
    }

    @Test
    void expiredKeysAndTheirLinksLeaveTheState() {
        simulate("uitto.idempotency.expire-after = 8 s", run -> {
            run.await(keyed(run, "job", "first").call(new SignUp("anna")));
            long before = snapshotBytes(run);
            IntStream.range(0, 50)
                    .forEach(i -> run.await(keyed(run, "job", "" + i).call(new GetEmail("anna"))));
            assertTrue(snapshotBytes(run) > before + 50 * 100);

            run.runFor(Duration.ofSeconds(15));

            long after = snapshotBytes(run);
            assertTrue(after < before + 500, after + " bytes, and " + before + " with one key");
        });
    }

    private static long snapshotBytes(EntityRun run) {
        return IdempotencyKeysTest.snapshotBytes(
                run, "shared-main", run.cluster().nodes().getFirst());
    }
}
