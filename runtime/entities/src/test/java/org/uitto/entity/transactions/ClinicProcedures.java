package org.uitto.entity.transactions;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.transactions.Clinic.Owner;
import org.uitto.entity.transactions.Clinic.Pet;

/** Procedures on the types of {@link Clinic}. */
public final class ClinicProcedures {
    private ClinicProcedures() {}

    /** An exception of the application, with a field. */
    public static final class NoOwner extends RuntimeException {
        private static final long serialVersionUID = 1;
        public final String ownerId;

        NoOwner(String ownerId) {
            super("There is no owner " + ownerId);
            this.ownerId = ownerId;
        }
    }

    public record PutOwner(String id, Owner owner) implements Procedure<Optional<Owner>> {
        @Override
        public Optional<Owner> run(Transaction tx) {
            Optional<Owner> before = tx.get(Owner.KEY, id);
            tx.put(Owner.KEY, id, owner);
            return before;
        }
    }

    /** Returns false if the owner already has {@code maxCount} pets. */
    public record AddPet(String id, Pet pet, int maxCount) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            if (tx.get(Owner.KEY, pet.ownerId()).isEmpty()) {
                throw new NoOwner(pet.ownerId());
            } else if (tx.rows(tx.query(Pet.BY_OWNER).prefix(pet.ownerId())).size() >= maxCount) {
                return false;
            }
            tx.create(Pet.KEY, id, pet);
            return true;
        }
    }

    /** Returns the number of pets that it has deleted. */
    public record DeleteOwner(String id) implements Procedure<Integer> {
        @Override
        public Integer run(Transaction tx) {
            Map<String, Pet> pets = tx.list(tx.query(Pet.BY_OWNER).prefix(id));
            pets.keySet().forEach(pet -> tx.delete(Pet.KEY, pet));
            tx.delete(Owner.KEY, id);
            return pets.size();
        }
    }

    /** Returns the names of the pets of the owner with an address, in descending order. */
    public record PetsOf(String email, String ownerId) implements Procedure<List<String>> {
        @Override
        public List<String> run(Transaction tx) {
            return tx.find(Owner.EMAIL, Key.of(email)).isEmpty()
                    ? List.of()
                    : tx.<Pet>list(tx.query(Pet.BY_OWNER).prefix(ownerId).descending()).values().stream()
                            .map(Pet::name)
                            .toList();
        }
    }

    /** Returns the ids of the pets whose owner does not exist. */
    public record Orphans() implements Procedure<List<String>> {
        @Override
        public List<String> run(Transaction tx) {
            return tx.all(Pet.KEY).entrySet().stream()
                    .filter(pet -> tx.get(Owner.KEY, pet.getValue().ownerId()).isEmpty())
                    .map(Map.Entry::getKey)
                    .toList();
        }
    }

    /** Moves an amount, or with 0 all that {@code from} has. */
    public record Transfer(EntityTypeKey<Account.Command> type, String from, String to, long amount)
            implements Procedure<Pending<StatusReply<Long>>> {
        @Override
        public Pending<StatusReply<Long>> run(Transaction tx) {
            long moved = amount > 0 ? amount : tx.read(tx.entityRefFor(type, from), Account.GetBalance::new);
            tx.write(tx.entityRefFor(type, to), (ActorRef<Long> replyTo) -> new Account.Deposit(moved, replyTo));
            return tx.write(tx.entityRefFor(type, from), replyTo -> new Account.Withdraw(moved, replyTo));
        }
    }

    public record Total(EntityTypeKey<Account.Command> type, List<String> ids) implements Procedure<Long> {
        @Override
        public Long run(Transaction tx) {
            return ids.stream()
                    .mapToLong(id -> tx.<Account.Command, Long>read(tx.entityRefFor(type, id), Account.GetBalance::new))
                    .sum();
        }
    }
}
