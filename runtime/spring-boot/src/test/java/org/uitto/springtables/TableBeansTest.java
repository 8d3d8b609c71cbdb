package org.uitto.springtables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.References.OnDelete.CASCADE;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.RepeatedTest;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.uitto.entity.Indexed;
import org.uitto.entity.References;
import org.uitto.entity.Table;
import org.uitto.entity.UniqueKey;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.Records;
import org.uitto.entity.transactions.BlockingTransactions;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.spring.UittoTest;

/** Runs tables on a real node with the default settings. Its package is outside of those that other applications scan. */
@UittoTest(classes = TableBeansTest.Application.class, deleteEntities = true)
class TableBeansTest {
    @Table
    record Owner(
            @UniqueKey String email,
            @References(to = Pet.class) Optional<String> favoriteId) {}

    @Table
    record Pet(
            @Indexed String name,

            @References(to = Owner.class, onDelete = CASCADE)
            String ownerId) {}

    record Register(String id) implements Procedure<Map<String, Pet>> {
        @Override
        public Map<String, Pet> run(Transaction tx) {
            tx.create(Owner.class, id, new Owner(id + "@example.com", Optional.of(id + "-pet")));
            Map<String, Pet> namesakes = tx.listBy(Pet::name, "Leo");
            tx.create(Pet.class, id + "-pet", new Pet("Leo", id));
            return namesakes;
        }
    }

    @RestController
    record Strays(BlockingRecords<Pet> pets) {
        @PostMapping("/strays")
        void add() {
            pets.create("stray", new Pet("Stray", "none"));
        }
    }

    @SpringBootApplication
    @Import(Strays.class)
    static class Application {}

    @Autowired
    private BlockingRecords<Owner> owners;

    @Autowired
    private Records<Pet> pets;

    @Autowired
    private BlockingTransactions transactions;

    @LocalServerPort
    private int port;

    /** The first run leaves records that refer to each other, which must be gone before the second. */
    @RepeatedTest(2)
    void theClassesAreTheOnlyDeclaration() throws Exception {
        assertEquals(Map.of(), transactions.call(new Register("anna")));
        assertEquals(Map.of("anna-pet", new Pet("Leo", "anna")), transactions.call(new Register("bert")));
        transactions.call(new Register("carl"));
        assertTrue(owners.findBy(Owner::email, "anna@example.com").isPresent());

        assertTrue(owners.delete("anna"));
        assertTrue(owners.deleteInBatches("carl"));
        assertEquals(Map.of("bert-pet", new Pet("Leo", "bert")), pets.blocking().listBy(Pet::name, "Leo"));

        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> response = client.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/strays"))
                            .POST(HttpRequest.BodyPublishers.noBody())
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            assertEquals(409, response.statusCode());
            assertTrue(response.body().contains("\"reference\":\"Pet.ownerId\""), response.body());
        }
    }
}
