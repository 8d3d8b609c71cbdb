package org.uitto.entity.transactions;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.transactions.TransactionCluster.TIMEOUT;
import static org.uitto.entity.transactions.TransactionCluster.joined;

import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.MalformedInputException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.io.input.BOMInputStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.ViewRow;
import org.uitto.entity.records.Records;
import org.uitto.entity.transactions.Clinic.Owner;
import org.uitto.entity.transactions.Clinic.Pet;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.ReplicationException.Rejected;

/** Has the recipes for bulk work of {@code docs/guide/records.md}. */
@Tag("thorough")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BulkWorkTest {
    record AddTitle(String id) implements Procedure<Optional<Pet>> {
        @Override
        public Optional<Pet> run(Transaction tx) {
            return tx.update(Pet.KEY, id, pet -> {
                if (pet.name().isEmpty()) {
                    throw new IllegalArgumentException("It has no name");
                }
                return new Pet(pet.ownerId(), "Sir " + pet.name());
            });
        }
    }

    private final TransactionCluster cluster = new TransactionCluster("", "a");
    private final ActorSystem<Void> system = cluster.client;
    private final Transactions transactions = cluster.transactions;
    private final Records<Owner> owners = Records.of(system, Owner.KEY).withTimeout(TIMEOUT);
    private final Records<Pet> pets = Records.of(system, Pet.KEY).withTimeout(TIMEOUT);

    @AfterAll
    void stop() {
        cluster.close();
    }

    <T> List<String> forEach(Source<T, ?> items, Function<T, CompletionStage<?>> action) {
        return items.mapAsyncUnordered(
                        200,
                        item -> completedFuture(item).thenCompose(action::apply).handle((_, failure) -> {
                            if (failure != null
                                    && failure.getCause() instanceof ReplicationException e
                                    && !(e instanceof Rejected)) {
                                throw e;
                            }
                            return failure == null ? List.<String>of() : List.of(item + ": " + failure.getCause());
                        }))
                .mapConcat(problems -> problems)
                .runWith(Sink.seq(), system)
                .toCompletableFuture()
                .join();
    }

    private List<String> importOwners(Path file) throws IOException {
        var text = new InputStreamReader(BOMInputStream.builder().setPath(file).get(), UTF_8.newDecoder());
        try (CSVParser rows = CSVFormat.DEFAULT.builder().setHeader().get().parse(text)) {
            Set<String> ids = new HashSet<>();
            return forEach(
                    Source.fromIterator(rows::iterator),
                    row -> row.isConsistent() && ids.add(row.get("id"))
                            ? owners.create(row.get("id"), new Owner(row.get("email")))
                            : failedFuture(new IOException("Wrong number of cells, or a repeated id")));
        }
    }

    private List<String> addTitles(String ownerId) {
        return forEach(
                pets.query(Pet.BY_OWNER).prefix(ownerId).source(TIMEOUT).map(ViewRow::entityId),
                id -> transactions
                        .withIdempotencyKey("add-titles", id, "add-title")
                        .call(new AddTitle(id)));
    }

    @Test
    void anImportReportsBadRowsAndCanBeContinued(@TempDir Path folder) throws IOException {
        joined(owners.create("7", new Owner("from an earlier run")));
        String rows = IntStream.range(0, 1_000)
                .mapToObj(i -> i + ",\"Müller, " + i + "\"\r\n")
                .collect(Collectors.joining());
        String bad = "short\r\n\r\nlong,Miller, Hans\r\n,no id\r\ntwin,from an earlier run\r\n";
        Path file =
                Files.writeString(folder.resolve("owners.csv"), "\uFEFFid,email\r\n" + bad + rows + "999,again\r\n");

        for (int run = 0; run < 2; run++) {
            List<String> problems = importOwners(file);

            assertEquals(5, problems.size(), problems::toString);
            assertEquals(
                    1,
                    problems.stream()
                            .filter(text -> text.contains("DuplicateKey"))
                            .count());
            assertEquals(1_000, joined(ClusterSharding.get(system).count(Owner.KEY, TIMEOUT)));
        }
        assertEquals(Optional.of(new Owner("Müller, 999")), joined(owners.get("999")));
    }

    @Test
    void anotherEncodingAndAnOutageStopTheWork(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("latin.csv"), "id,email\n1,Müller\n", ISO_8859_1);

        assertThrows(MalformedInputException.class, () -> importOwners(file));
        assertThrows(
                CompletionException.class,
                () -> forEach(Source.single(1), _ -> failedFuture(new ReplicationException.NotLeader("No leader"))));
    }

    /** The rest of the file would otherwise be one cell. */
    @Test
    void anUnclosedQuoteStopsTheImport(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("quote.csv"), "id,email\nopen,\"a\nnext,b\n");

        Throwable failure = assertThrows(CompletionException.class, () -> importOwners(file));

        assertTrue(failure.toString().contains("line 2"), failure::toString);
        assertEquals(Optional.empty(), joined(owners.get("open")));
    }

    /** A new name moves a row within the query, so the stream may meet its record again. */
    @Test
    void anUpdateChangesEachRecordOnce() {
        forEach(Source.range(0, 1_200), i -> pets.create("pet-" + i, new Pet("anna", i == 0 ? "" : "Rex")));

        for (int run = 0; run < 2; run++) {
            List<String> problems = addTitles("anna");

            assertEquals(1, problems.size(), problems::toString);
            assertTrue(problems.getFirst().matches("pet-0: .*It has no name"), problems::toString);
        }
        assertEquals(
                1_200, joined(pets.query(Pet.BY_OWNER).prefix("anna", "Sir Rex").count(TIMEOUT)));
    }
}
