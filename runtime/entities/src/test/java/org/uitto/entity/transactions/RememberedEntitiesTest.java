package org.uitto.entity.transactions;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.entity.transactions.Clinic.Pet;

/** The first write to an entity also remembers it, which must not exclude a second write. */
@Tag("thorough")
class RememberedEntitiesTest {
    @Test
    void aTransactionWritesTwiceToANewRecord() {
        try (TransactionCluster cluster =
                new TransactionCluster("pekko.cluster.sharding.remember-entities = on", "a")) {
            cluster.transactions.run(tx -> {
                tx.create(Pet.KEY, "p", new Pet("anna", "Musti"));
                return tx.update(Pet.KEY, "p", pet -> new Pet("bert", pet.name()));
            });

            assertEquals(
                    Optional.of(new Pet("bert", "Musti")),
                    cluster.records(Pet.KEY).get("p"));
        }
    }
}
