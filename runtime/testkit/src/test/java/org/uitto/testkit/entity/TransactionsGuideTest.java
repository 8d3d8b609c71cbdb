package org.uitto.testkit.entity;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summingLong;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.Test;
import org.uitto.entity.EntityRef;
import org.uitto.entity.Table;
import org.uitto.entity.ViewPage;
import org.uitto.entity.ViewRow;
import org.uitto.entity.transactions.Account;
import org.uitto.entity.transactions.Account.Credit;
import org.uitto.entity.transactions.Account.Deposit;
import org.uitto.entity.transactions.Account.GetBalance;
import org.uitto.entity.transactions.Account.Withdraw;
import org.uitto.entity.transactions.Clinic;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.kryo.KryoSerializable;
import org.uitto.testkit.entity.TablesGuideTest.Owner;
import org.uitto.testkit.entity.TablesGuideTest.Pet;

/** Has the examples of {@code docs/guide/transactions.md}, and the procedures of {@code live-queries.md} and {@code sql.md}. */
class TransactionsGuideTest {
    record AddPet(String id, Pet pet) implements Procedure<Long> {
        @Override
        public Long run(Transaction tx) {
            tx.create(Pet.class, id, pet);
            tx.update(Owner.class, pet.ownerId(), owner -> owner.plus(10));
            long count = tx.count(tx.query(Pet::ownerId).prefix(pet.ownerId()));
            if (count > 5) {
                throw new IllegalArgumentException("An owner may have five pets");
            }
            return count;
        }
    }

    record Line(String pet, String email) implements KryoSerializable {}

    record PetPage(Optional<String> cursor) implements Procedure<PetPage.Result> {
        record Result(List<Line> lines, Optional<String> next) implements KryoSerializable {}

        @Override
        public Result run(Transaction tx) {
            ViewPage<Pet> page = tx.page(Pet.class, tx.query(Pet::ownerId), 20, cursor);
            List<Line> lines = page.rows().stream()
                    .map(ViewRow::value)
                    .map(pet -> new Line(
                            pet.name(),
                            tx.get(Owner.class, pet.ownerId()).orElseThrow().email()))
                    .toList();
            return new Result(lines, page.next());
        }
    }

    record PetsOf(String ownerId) implements Procedure<List<Pet>> {
        @Override
        public List<Pet> run(Transaction tx) {
            return List.copyOf(tx.listBy(Pet::ownerId, ownerId).values());
        }
    }

    @Table
    record Customer(String name) {}

    @Table
    record Invoice(String customer, long cents, boolean paid) {}

    record DueByName() implements Procedure<Map<String, Long>> {
        @Override
        public Map<String, Long> run(Transaction tx) {
            return tx.stream(Invoice.class)
                    .map(Map.Entry::getValue)
                    .filter(invoice -> !invoice.paid())
                    .collect(groupingBy(
                            invoice -> tx.get(Customer.class, invoice.customer())
                                    .orElseThrow()
                                    .name(),
                            summingLong(Invoice::cents)));
        }
    }

    private static CompletionStage<StatusReply<Long>> transfer(
            Transactions transactions, EntityRef<Account.Command> from, EntityRef<Account.Command> to, long cents) {
        return transactions.submit(tx -> {
            tx.write(to, (ActorRef<Long> replyTo) -> new Deposit(cents, replyTo));
            return tx.write(from, replyTo -> new Withdraw(cents, replyTo));
        });
    }

    @Test
    void aRepeatedTransferTakesEffectOnce() {
        EntityTestKit.in(_ -> Clinic.entities()).seeds(1, 1).check(run -> {
            Transactions transactions = run.transactions();
            var anna = run.entityRefFor(Account.KEY, "anna");
            var bert = run.entityRefFor(Account.KEY, "bert");
            String userId = "anna";
            String requestId = "1";
            anna.tell(new Credit(100));

            Transactions once = transactions.withIdempotencyKey(userId, requestId, "transfer anna bert 30");
            assertEquals(70, run.await(transfer(once, anna, bert, 30)).getValue());
            assertEquals(70, run.await(transfer(once, anna, bert, 30)).getValue());

            long total = run.transact(tx -> tx.read(anna, GetBalance::new) + tx.read(bert, GetBalance::new));
            assertEquals(100, total);
        });
    }

    @Test
    void aSixthPetIsRefusedWithItsPoints() {
        EntityTestKit.ofTables(Owner.class, Pet.class).seeds(1, 1).check(run -> {
            run.await(run.records(Owner.class).create("anna", new Owner("anna@example.com", "Oulu", 0)));
            assertEquals(1, run.call(new AddPet("rex", new Pet("Rex", "anna"))));
            List<List<Pet>> results = run.watch(new PetsOf("anna"));

            Transactions transactions = run.transactions();
            CompletionStage<Long> count = transactions.call(new AddPet("tom", new Pet("Tom", "anna")));
            assertEquals(2, run.await(count));
            for (int i = 3; i <= 5; i++) {
                assertEquals(i, run.call(new AddPet("pet-" + i, new Pet("Pet", "anna"))));
            }
            assertThrows(IllegalArgumentException.class, () -> run.call(new AddPet("sixth", new Pet("Pet", "anna"))));
            run.settle();

            assertEquals(5, results.getLast().size());
            assertEquals(
                    50,
                    run.await(run.records(Owner.class).get("anna"))
                            .orElseThrow()
                            .points());
        });
    }

    @Test
    void aStreamSumsTheUnpaidInvoices() {
        EntityTestKit.ofTables(Customer.class, Invoice.class).seeds(1, 1).check(run -> {
            run.transact(tx -> {
                tx.put(Customer.class, "anna", new Customer("Anna"));
                IntStream.rangeClosed(1, 3).forEach(i -> tx.put(Invoice.class, "" + i, new Invoice("anna", i, i == 2)));
                return true;
            });
            Transactions transactions = run.transactions();

            Map<String, Long> due = transactions.blocking().read(new DueByName());

            assertEquals(Map.of("Anna", 4L), due);
        });
    }

    @Test
    void thePagesJoinEachPetWithItsOwner() {
        EntityTestKit.ofTables(Owner.class, Pet.class).seeds(1, 1).check(run -> {
            List<Line> expected = IntStream.range(10, 35)
                    .mapToObj(i -> new Line("pet-" + i, i + "@example.com"))
                    .toList();
            run.transact(tx -> {
                for (Line line : expected) {
                    tx.create(Owner.class, line.email(), new Owner(line.email(), "Oulu", 0));
                    tx.create(Pet.class, line.pet(), new Pet(line.pet(), line.email()));
                }
                return true;
            });
            Transactions transactions = run.transactions();

            var first = transactions.blocking().read(new PetPage(Optional.empty()));
            var second = transactions.blocking().read(new PetPage(first.next()));

            assertEquals(expected.subList(0, 20), first.lines());
            assertEquals(new PetPage.Result(expected.subList(20, 25), Optional.empty()), second);
        });
    }
}
