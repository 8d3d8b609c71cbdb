package org.uitto.sql.internal;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.transactions.BlockingTransactions;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.kryo.KryoSerializable;

/**
 * Times {@code uitto load}, and then counts and pages, with a thousand records and with more. The arguments are an empty
 * folder, the store ({@code heap} or {@code disk}), the number of records, and the names of the nodes, which all run in this process.
 */
public final class LoadBenchmark {
    private static final int QUERIES_PER_CALL = 100;

    record Pet(String name, LocalDate birthDate, BigDecimal weight, String ownerId) implements KryoSerializable {
        static final EntityTypeKey<RecordCommand<Pet>> KEY = RecordBehavior.typeKey("Pet");
        static final View<Pet, Done> BY_OWNER =
                View.of(KEY, "by-owner", 1, (_, pet) -> List.of(View.row(Key.of(pet.ownerId))));
    }

    /** Returns the nanoseconds that one count of all rows takes on the leader, after a write. */
    record Count() implements Procedure<Long> {
        @Override
        public Long run(Transaction tx) {
            tx.put(Pet.KEY, "extra", new Pet("Rex", LocalDate.EPOCH, BigDecimal.ONE, "o5"));
            return nanosOf(() -> tx.count(tx.query(Pet.BY_OWNER)));
        }
    }

    /** Likewise for a page of 20 records, after a cursor in the middle. */
    record Page() implements Procedure<Long> {
        @Override
        public Long run(Transaction tx) {
            var query = tx.query(Pet.BY_OWNER);
            Optional<String> cursor =
                    tx.page(query.from("o5"), 1, Optional.empty()).next();
            return nanosOf(() -> tx.page(Pet.KEY, query, 20, cursor));
        }
    }

    private LoadBenchmark() {}

    private static long nanosOf(Supplier<?> query) {
        long startNanos = System.nanoTime();
        for (int i = 0; i < QUERIES_PER_CALL; i++) {
            var _ = query.get();
        }
        return (System.nanoTime() - startNanos) / QUERIES_PER_CALL;
    }

    public static void main(String[] args) throws IOException {
        Path folder = Path.of(args[0]);
        try (Nodes nodes = new Nodes(
                folder,
                Nodes.SHARED_LOG + "uitto.journal.segment-size = 64 MiB\nuitto.entities.store = " + args[1],
                LoadBenchmark::init,
                Stream.of(args).skip(3).toArray(String[]::new))) {
            BlockingTransactions transactions =
                    Transactions.of(nodes.system(args[3])).blocking();
            nodes.records(Pet.KEY).blocking().get("any");
            for (int count : List.of(1_000, Integer.parseInt(args[2]))) {
                Path file = write(folder.resolve("pets.csv"), count);
                long startNanos = System.nanoTime();
                Duration cpuBefore = cpuTime();
                String result =
                        nodes.run("load", "Pet", file.toString()).lines().getFirst();
                double seconds = (System.nanoTime() - startNanos) / 1e9;
                System.out.printf(
                        "%s %.1f s, %.0f rows/s, %.0f us of CPU time a row%n",
                        result,
                        seconds,
                        count / seconds,
                        cpuTime().minus(cpuBefore).toNanos() / 1e3 / count);
                for (Procedure<Long> procedure : List.of(new Count(), new Page())) {
                    List<Long> nanos = Stream.generate(() -> transactions.call(procedure))
                            .limit(41)
                            .sorted()
                            .toList();
                    System.out.printf("%s: median %.1f us%n", procedure, nanos.get(nanos.size() / 2) / 1e3);
                }
            }
        }
    }

    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }

    private static void init(ClusterSharding sharding) {
        sharding.init(Entity.of(Pet.KEY, context -> new RecordBehavior<Pet>(context) {})
                .withViews(Pet.BY_OWNER));
    }

    private static Path write(Path file, int count) throws IOException {
        Stream<String> rows = IntStream.range(0, count)
                .mapToObj(i -> count + "-" + i + ",Pet " + i + "," + LocalDate.ofEpochDay(i % 20_000) + "," + i % 97
                        + ".5,o" + i * 7_919L % 100_000);
        return Files.write(
                file,
                Stream.concat(Stream.of("id,name,birthDate,weight,ownerId"), rows)
                        .toList());
    }
}
