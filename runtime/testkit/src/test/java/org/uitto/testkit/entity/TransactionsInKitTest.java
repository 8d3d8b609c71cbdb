package org.uitto.testkit.entity;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.LoggedLines;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.EntityRef;
import org.uitto.entity.Key;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.transactions.Account;
import org.uitto.entity.transactions.Account.Announce;
import org.uitto.entity.transactions.Account.Credit;
import org.uitto.entity.transactions.Account.Deposit;
import org.uitto.entity.transactions.Account.GetBalance;
import org.uitto.entity.transactions.Account.Withdraw;
import org.uitto.entity.transactions.Clinic;
import org.uitto.entity.transactions.Clinic.Owner;
import org.uitto.entity.transactions.Clinic.Pet;
import org.uitto.entity.transactions.Transactions;
import org.uitto.entity.transactions.Writes;
import org.uitto.internal.testing.Seeds;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicationException.Refused;
import org.uitto.testkit.Faults;
import org.uitto.testkit.internal.cluster.EntityTypesCluster;
import org.uitto.testkit.internal.world.SimulatedNetwork;

/** Runs transactions in the simulation, with faults. */
class TransactionsInKitTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final GroupId LOG = new GroupId("shared-main");

    private static EntityTestKit kit(String settings) {
        return EntityTestKit.in(_ -> Clinic.entities())
                .config(ConfigFactory.parseString(settings))
                .seeds(1, 1);
    }

    private static EntityRef<Account.Command> accountOf(EntityRun run, int number) {
        return run.entityRefFor(number % 2 == 0 ? Account.KEY : Account.PORTED, "account-" + number);
    }

    private static CompletionStage<StatusReply<Long>> transfer(
            Transactions transactions, EntityRef<Account.Command> from, EntityRef<Account.Command> to, long amount) {
        return transactions.submit(tx -> {
            tx.<Account.Command, Long>write(to, replyTo -> new Announce(amount, replyTo));
            return tx.write(from, replyTo -> new Withdraw(amount, replyTo));
        });
    }

    private static long balanceOf(EntityRun run, EntityRef<Account.Command> account) {
        return run.<Account.Command, Long>ask(account.getTypeKey(), account.getEntityId(), GetBalance::new);
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    @Tag(Seeds.TAG)
    void eachTransferHasOneOutcomeAndNoReaderSeesHalfOfIt(String store) {
        kit("uitto.entities.store = " + store)
                .faults(Faults.random())
                .seeds(1, Seeds.count(2, 20))
                .check(run -> {
                    long[] expected = {50, 50, 50, 50};
                    run.transact(tx -> {
                        IntStream.range(0, 4).forEach(i -> tx.tell(accountOf(run, i), new Credit(50)));
                        return true;
                    });
                    List<CompletionStage<?>> transfers = new ArrayList<>();
                    for (int i = 0; i < 60; i++) {
                        int from = (int) run.random().between(0, 3);
                        int to = (from + (int) run.random().between(1, 3)) % 4;
                        int amount = (int) run.random().between(1, 60);
                        Transactions keyed = run.transactions().withIdempotencyKey("anna", "transfer-" + i, "transfer");
                        transfers.add(run.retry(() -> transfer(keyed, accountOf(run, from), accountOf(run, to), amount))
                                .handle((_, failure) -> {
                                    expected[from] -= failure == null ? amount : 0;
                                    expected[to] += failure == null ? amount : 0;
                                    return failure == null
                                            || assertInstanceOf(Refused.class, StageFailures.causeOf(failure))
                                                            .step()
                                                    == 1;
                                }));
                        if (i % 6 == 5) {
                            assertEquals(
                                    200L,
                                    run.<Long>transact(tx -> IntStream.range(0, 4)
                                            .mapToLong(each -> tx.read(accountOf(run, each), GetBalance::new))
                                            .sum()));
                            run.runFor(Duration.ofSeconds(1));
                        }
                    }

                    transfers.forEach(each -> assertEquals(true, run.await(each)));
                    assertArrayEquals(
                            expected,
                            IntStream.range(0, 4)
                                    .mapToLong(i -> balanceOf(run, accountOf(run, i)))
                                    .toArray());
                });
    }

    @Test
    @Tag(Seeds.TAG)
    void insertsThatRaceWithACascadeLeaveNoOrphan() {
        kit("").faults(Faults.random()).seeds(1, Seeds.count(1, 20)).check(run -> {
            for (int round = 0; round < 8; round++) {
                String owner = "owner-" + round;
                AtomicInteger attempts = new AtomicInteger();
                run.transact(tx -> tx.create(Owner.KEY, owner, new Owner(owner)));

                run.transact(tx -> {
                    Set<String> pets =
                            tx.list(run.query(Pet.BY_OWNER).prefix(owner)).keySet();
                    if (attempts.incrementAndGet() < 3) { // Another request, while this one waits.
                        String pet = owner + "/" + attempts.get();
                        run.cluster().world().after(Duration.ZERO, () -> addPet(run, owner, pet));
                    }
                    pets.forEach(pet -> tx.delete(Pet.KEY, pet));
                    return tx.delete(Owner.KEY, owner);
                });
                run.runFor(Duration.ofSeconds(1));
            }

            run.settle();
            assertEquals(
                    Set.of(Key.of("nobody")),
                    run.rows(Pet.BY_OWNER).stream()
                            .map(row -> Key.of(row.key().parts().getFirst()))
                            .collect(Collectors.toSet()));
        });
    }

    /** After some faults, the nodes compare their releases. */
    @Test
    @Tag("thorough")
    void simulatedNodesKnowThatTheyRunOneRelease() {
        try (LoggedLines log = new LoggedLines(ActorSystem.class)) {
            kit("").faults(Faults.random()).seeds(1, 8).check(run -> {
                for (int owner = 0; owner < 8; owner++) {
                    String id = "owner-" + owner;
                    run.transact(tx -> tx.create(Owner.KEY, id, new Owner(id)));
                    run.runFor(Duration.ofSeconds(1));
                }
                run.settle();
            });

            assertEquals(
                    List.of(),
                    log.all().stream()
                            .filter(line -> line.contains("uitto.release"))
                            .toList());
        }
    }

    /** Its first write is refused without the owner, and changes no reply. So only the query can show a conflict. */
    private static void addPet(EntityRun run, String owner, String pet) {
        var _ = run.transactions().submit(tx -> {
            tx.<RecordCommand<Owner>, RecordCommand.Reply<Owner>>write(
                    run.entityRefFor(Owner.KEY, owner),
                    replyTo -> new RecordCommand.Replace<>(
                            RecordCommand.Replace.ANY_VERSION, Optional.empty(), new Owner(owner), replyTo));
            tx.create(Pet.KEY, pet + "/other", new Pet("nobody", pet));
            return tx.create(Pet.KEY, pet, new Pet(owner, pet));
        });
    }

    /** The write is to the second entity of the transaction, and would let a retry succeed. */
    @Test
    void aRefusalHoldsAfterALaterWriteAndAFailover() {
        kit("").check(run -> {
            var poor = accountOf(run, 0);
            var other = accountOf(run, 2);
            run.await(run.transactions().submit(tx -> tx.tell(other, new Credit(1))));
            NodeId leader = run.cluster().leaderOf(LOG).orElseThrow();
            run.cluster().world().network().cut(new SimulatedNetwork.Link(leader, EntityTypesCluster.CLIENT));

            var refused = transfer(run.transactions(), poor, other, 10);
            var deposit = poor.<Long>ask(replyTo -> new Deposit(10, replyTo), TIMEOUT);
            run.runFor(Duration.ofMillis(100));
            run.cluster().restart(leader);
            run.runFor(Duration.ofSeconds(1));
            run.cluster().world().network().healAll();

            assertInstanceOf(
                    Refused.class,
                    assertThrows(CompletionException.class, () -> run.await(refused))
                            .getCause());
            assertEquals(10, run.await(deposit));
            assertEquals(List.of(10L, 1L), List.of(balanceOf(run, poor), balanceOf(run, other)));
        });
    }

    @Test
    void transactionsAndCommandsKeepTheirOrderForEachEntity() {
        kit("").check(run -> {
            run.await(transfer(run.transactions(), accountOf(run, 0), accountOf(run, 1), 0));
            long[] expected = new long[4];
            Map<CompletionStage<Long>, Long> replies = new LinkedHashMap<>();

            for (int i = 0; i < 90; i++) {
                int last = (int) run.random().between(0, 3);
                int first = (last + (int) run.random().between(1, 3)) % 4;
                boolean isAlone = i % 3 == 0;
                expected[first] += isAlone ? 0 : 1;
                replies.put(
                        isAlone
                                ? accountOf(run, last).ask(replyTo -> new Deposit(1, replyTo), TIMEOUT)
                                : run.transactions().submit(tx -> {
                                    tx.tell(accountOf(run, first), new Credit(1));
                                    return tx.write(accountOf(run, last), replyTo -> new Deposit(1, replyTo));
                                }),
                        ++expected[last]);
            }

            replies.forEach((reply, balance) -> assertEquals(balance, run.await(reply)));
        });
    }

    @Test
    void aTransactionFollowsTheCommandsThatWaitForAUniqueKey() {
        kit("").check(run -> {
            var owner = run.entityRefFor(Owner.KEY, "anna");
            run.await(run.transactions().submit(tx -> tx.tell(accountOf(run, 0), new Credit(1))));

            var created =
                    owner.<Boolean>ask(replyTo -> new RecordCommand.Create<>(new Owner("anna@"), replyTo), TIMEOUT);
            var deleted = run.transactions().submit(tx -> {
                tx.tell(accountOf(run, 0), new Credit(1));
                return tx.<RecordCommand<Owner>, Boolean>write(owner, RecordCommand.Delete::new);
            });

            assertEquals(List.of(true, true), List.of(run.await(created), run.await(deleted)));
        });
    }

    @Test
    void aLargeCascadeNeedsSeveralTransactions() {
        kit("").check(run -> {
            ViewQuery<Done> pets = run.query(Pet.BY_OWNER).prefix("anna");
            for (int first : List.of(0, 600)) {
                run.transact(tx -> IntStream.range(first, first + 600)
                        .mapToObj(i -> tx.create(Pet.KEY, "pet-" + i, new Pet("anna", "Rex")))
                        .toList()
                        .size());
            }
            assertTrue(assertThrows(IllegalStateException.class, () -> run.transact(tx -> tx.list(pets)))
                    .toString()
                    .contains("Use list with a limit"));

            for (long count : List.of(1_000L, 200L)) {
                assertEquals(
                        count,
                        run.<Long>transact(tx -> tx.list(pets, Writes.MAX_STEPS).keySet().stream()
                                .filter(pet -> tx.delete(Pet.KEY, pet))
                                .count()));
            }

            assertEquals(List.of(), run.rows(Pet.BY_OWNER));
        });
    }
}
