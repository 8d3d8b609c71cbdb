package org.uitto.testkit.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.uitto.entity.References.OnDelete.CASCADE;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.Indexed;
import org.uitto.entity.References;
import org.uitto.entity.Table;
import org.uitto.entity.UniqueKey;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.Records;
import org.uitto.entity.records.Tables;
import org.uitto.internal.testing.OneNode;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.ReplicationException.BrokenReference;
import org.uitto.replicated.ReplicationException.DuplicateKey;

/** Has the examples of {@code docs/guide/records.md}. */
@Tag("thorough")
class TablesGuideTest {
    @Table
    record Owner(
            @UniqueKey(ignoreCase = true) String email,
            @Indexed String city,
            int points) {
        Owner plus(int more) {
            return new Owner(email, city, points + more);
        }
    }

    @Table
    record Pet(
            String name,

            @References(to = Owner.class, onDelete = CASCADE)
            String ownerId) {}

    @Test
    void theExamplesGiveTheirResults(@TempDir Path folder) {
        ActorSystem<Void> system =
                ActorSystem.create(Behaviors.empty(), "uitto", OneNode.patientSettings(folder, PortAllocator.next()));
        try {
            Tables.init(system, Owner.class, Pet.class);
            BlockingRecords<Owner> owners = Records.of(system, Owner.class).blocking();
            BlockingRecords<Pet> pets = Records.of(system, Pet.class).blocking();
            assertEquals(Map.of(), pets.withTimeout(Duration.ofMinutes(1)).all()); // It waits for the node to start.

            owners.create("anna", new Owner("anna@example.com", "Oulu", 0));
            pets.create("rex", new Pet("Rex", "anna"));
            Optional<Owner> updated = owners.update("anna", owner -> owner.plus(5));
            Optional<Owner> found = owners.findBy(Owner::email, "Anna@example.com");

            Owner anna = new Owner("anna@example.com", "Oulu", 5);
            assertEquals(List.of(Optional.of(anna), Optional.of(anna)), List.of(updated, found));
            assertThrows(DuplicateKey.class, () -> owners.create("other", anna));
            assertThrows(BrokenReference.class, () -> pets.create("stray", new Pet("Stray", "bert")));
            assertLists(owners, pets);

            BlockingRecords<Owner> once = owners.withIdempotencyKey("request-18", "add 5 to anna");
            once.update("anna", owner -> owner.plus(5));
            once.update("anna", owner -> owner.plus(5));
            assertEquals(Optional.of(anna.plus(5)), owners.get("anna"));

            owners.delete("anna"); // With her pets, in one transaction.
            assertEquals(Map.of(), pets.all());
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }

    private static void assertLists(BlockingRecords<Owner> owners, BlockingRecords<Pet> pets) {
        Map<String, Pet> annas = pets.listBy(Pet::ownerId, "anna");
        Map<String, Owner> nearby = owners.list(owners.query(Owner::city).startingWith("Ou"));
        long inOulu = owners.await(owners.query(Owner::city).prefix("Oulu")::count);

        assertEquals(Map.of("rex", new Pet("Rex", "anna")), annas);
        assertEquals(Set.of("anna"), nearby.keySet());
        assertEquals(1, inOulu);
    }
}
