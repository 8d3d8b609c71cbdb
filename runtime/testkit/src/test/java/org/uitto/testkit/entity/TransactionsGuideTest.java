package org.uitto.testkit.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.Test;
import org.uitto.entity.EntityRef;
import org.uitto.entity.records.Records;
import org.uitto.entity.transactions.Account;
import org.uitto.entity.transactions.Account.Credit;
import org.uitto.entity.transactions.Account.Deposit;
import org.uitto.entity.transactions.Account.GetBalance;
import org.uitto.entity.transactions.Account.Withdraw;
import org.uitto.entity.transactions.Clinic;
import org.uitto.entity.transactions.Clinic.Owner;
import org.uitto.entity.transactions.Clinic.Pet;
import org.uitto.entity.transactions.Transactions;

/** Has the examples of {@code docs/guide/transactions.md}. */
class TransactionsGuideTest {
    private static CompletionStage<StatusReply<Long>> transfer(
            Transactions transactions, EntityRef<Account.Command> from, EntityRef<Account.Command> to, long cents) {
        return transactions.submit(tx -> {
            tx.write(to, (ActorRef<Long> replyTo) -> new Deposit(cents, replyTo));
            return tx.write(from, replyTo -> new Withdraw(cents, replyTo));
        });
    }

    private record Registry(Transactions transactions, Records<Pet> pets) {
        boolean addPet(String petId, Pet pet) {
            return transactions.run(tx -> {
                if (tx.get(Owner.KEY, pet.ownerId()).isEmpty()) {
                    return false;
                }
                tx.create(Pet.KEY, petId, pet);
                return true;
            });
        }

        boolean deleteOwner(String ownerId) {
            return transactions.run(tx -> {
                tx.list(pets.query(Pet.BY_OWNER).prefix(ownerId)).keySet().forEach(pet -> tx.delete(Pet.KEY, pet));
                return tx.delete(Owner.KEY, ownerId);
            });
        }

        void deleteInPages(String ownerId) {
            int pageSize = 500;
            boolean isDone = false;
            while (!isDone) {
                isDone = transactions.run(tx -> {
                    Map<String, Pet> page = tx.list(pets.query(Pet.BY_OWNER).prefix(ownerId), pageSize);
                    page.keySet().forEach(pet -> tx.delete(Pet.KEY, pet));
                    if (page.size() < pageSize) {
                        tx.delete(Owner.KEY, ownerId);
                    }
                    return page.size() < pageSize;
                });
            }
        }
    }

    private final EntityTestKit kit = EntityTestKit.in(system -> Clinic.entities())
            .config(ConfigFactory.parseString("uitto.entities.shared-log = main"));

    @Test
    void aRepeatedTransferTakesEffectOnce() {
        kit.seeds(1, 1).check(run -> {
            Transactions transactions = run.transactions();
            var anna = run.entityRefFor(Account.KEY, "anna");
            var bert = run.entityRefFor(Account.KEY, "bert");
            String requestId = "1";
            anna.tell(new Credit(100));

            Transactions once = transactions.withIdempotencyKey(requestId, "transfer anna bert 30");
            assertEquals(70, run.await(transfer(once, anna, bert, 30)).getValue());
            assertEquals(70, run.await(transfer(once, anna, bert, 30)).getValue());

            long total = run.transact(tx -> tx.read(anna, GetBalance::new) + tx.read(bert, GetBalance::new));
            assertEquals(100, total);
        });
    }

    @Test
    void theCascadesDeleteAllPets() {
        kit.seeds(1, 1).check(run -> {
            Registry registry = new Registry(run.transactions(), run.records(Pet.KEY));
            for (String owner : List.of("anna", "bert")) {
                assertFalse(registry.addPet(owner, new Pet(owner, "Rex")));
                run.transact(tx -> tx.create(Owner.KEY, owner, new Owner(owner)));
                assertTrue(registry.addPet(owner, new Pet(owner, "Rex")));
            }

            assertTrue(registry.deleteOwner("anna"));
            registry.deleteInPages("bert");

            assertEquals(
                    0,
                    run.<Integer>transact(
                            tx -> tx.all(Pet.KEY).size() + tx.all(Owner.KEY).size()));
        });
    }
}
