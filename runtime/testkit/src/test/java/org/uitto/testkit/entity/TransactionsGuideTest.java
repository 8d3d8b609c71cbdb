package org.uitto.testkit.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.transactions.Account;
import org.uitto.entity.transactions.Account.Credit;
import org.uitto.entity.transactions.Account.Deposit;
import org.uitto.entity.transactions.Account.GetBalance;
import org.uitto.entity.transactions.Account.Withdraw;
import org.uitto.entity.transactions.Clinic;
import org.uitto.entity.transactions.Clinic.Owner;
import org.uitto.entity.transactions.Clinic.Pet;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.internal.testing.Seeds;
import org.uitto.kryo.KryoSerializable;
import org.uitto.testkit.Faults;

/** Has the examples of {@code docs/guide/transactions.md}. */
class TransactionsGuideTest {
    record AddPet(String id, Pet pet) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            if (tx.get(Owner.KEY, pet.ownerId()).isEmpty()) {
                return false;
            }
            tx.create(Pet.KEY, id, pet);
            return true;
        }
    }

    record DeleteOwner(String id) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            Map<String, Pet> pets = tx.list(tx.query(Pet.BY_OWNER).prefix(id), 500);
            pets.keySet().forEach(pet -> tx.delete(Pet.KEY, pet));
            if (pets.size() < 500) {
                tx.delete(Owner.KEY, id);
            }
            return pets.size() < 500;
        }
    }

    record Counter(long last) implements KryoSerializable {
        static final EntityTypeKey<RecordCommand<Counter>> KEY = RecordBehavior.typeKey("Counter");
    }

    record Invoice(String ownerId, long cents) implements KryoSerializable {
        static final EntityTypeKey<RecordCommand<Invoice>> KEY = RecordBehavior.typeKey("Invoice");
    }

    record IssueInvoice(Invoice invoice) implements Procedure<Long> {
        @Override
        public Long run(Transaction tx) {
            if (invoice.cents() <= 0) {
                throw new IllegalArgumentException("The amount must be positive");
            }
            long number = tx.get(Counter.KEY, "invoices").map(Counter::last).orElse(0L) + 1;
            tx.put(Counter.KEY, "invoices", new Counter(number));
            tx.create(Invoice.KEY, Long.toString(number), invoice);
            return number;
        }
    }

    record Line(String pet, String email) implements KryoSerializable {}

    record PetPage(int size) implements Procedure<List<Line>> {
        @Override
        public List<Line> run(Transaction tx) {
            return tx.<Pet>list(tx.query(Pet.BY_OWNER), size).values().stream()
                    .map(pet -> new Line(
                            pet.name(),
                            tx.get(Owner.KEY, pet.ownerId()).orElseThrow().email()))
                    .toList();
        }
    }

    private static CompletionStage<StatusReply<Long>> transfer(
            Transactions transactions, EntityRef<Account.Command> from, EntityRef<Account.Command> to, long cents) {
        return transactions.submit(tx -> {
            tx.write(to, (ActorRef<Long> replyTo) -> new Deposit(cents, replyTo));
            return tx.write(from, replyTo -> new Withdraw(cents, replyTo));
        });
    }

    private static EntityTestKit kit(String settings) {
        List<Entity<?, ?>> types = new ArrayList<>(Clinic.entities());
        types.add(Entity.of(Counter.KEY, context -> new RecordBehavior<Counter>(context) {}));
        types.add(Entity.of(Invoice.KEY, context -> new RecordBehavior<Invoice>(context) {}));
        return EntityTestKit.in(_ -> types)
                .config(ConfigFactory.parseString(settings))
                .seeds(1, 1);
    }

    @Test
    void aRepeatedTransferTakesEffectOnce() {
        kit("").check(run -> {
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
    void theCascadeDeletesAllPets() {
        kit("").check(run -> {
            Transactions transactions = run.transactions();
            assertFalse(run.call(new AddPet("rex", new Pet("anna", "Rex"))));
            run.await(run.records(Owner.KEY).create("anna", new Owner("anna@example.com")));
            CompletionStage<Boolean> isAdded = transactions.call(new AddPet("rex", new Pet("anna", "Rex")));
            assertTrue(run.await(isAdded));

            List<Line> page = transactions.blocking().read(new PetPage(20));
            assertEquals(List.of(new Line("Rex", "anna@example.com")), page);

            assertTrue(run.call(new DeleteOwner("anna")));
            assertEquals(
                    0,
                    run.<Integer>transact(
                            tx -> tx.all(Pet.KEY).size() + tx.all(Owner.KEY).size()));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    @Tag(Seeds.TAG)
    void invoiceNumbersHaveNoGapsUnderFaults(String store) {
        kit("uitto.entities.store = " + store)
                .faults(Faults.random())
                .seeds(1, Seeds.count(1, 10))
                .check(run -> {
                    run.transact(tx -> tx.create(Owner.KEY, "anna", new Owner("anna@example.com")));
                    for (long number = 1; number <= 20; number++) {
                        assertEquals(number, run.call(new IssueInvoice(new Invoice("anna", 100))));
                        assertThrows(
                                IllegalArgumentException.class,
                                () -> run.call(new IssueInvoice(new Invoice("anna", 0))));
                        assertTrue(run.call(new AddPet("pet-" + number, new Pet("anna", "Rex"))));
                        assertEquals(number, run.call(new PetPage(20)).size());
                        run.runFor(Duration.ofMillis(500));
                    }
                });
    }
}
