package org.uitto.samples.tables;

import static org.uitto.entity.References.OnDelete.CASCADE;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.entity.Indexed;
import org.uitto.entity.References;
import org.uitto.entity.Table;
import org.uitto.entity.UniqueKey;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.Records;
import org.uitto.entity.records.Tables;
import org.uitto.internal.testing.OneNode;
import org.uitto.reach.internal.PortAllocator;

/**
 * Measures the cost of a reference, and the methods of tables, on one node in this process. Its arguments are an empty folder,
 * {@code heap} or {@code disk}, and the number of children, or 0 for the cost of a reference.
 */
final class TablesBenchmark {
    private static final int OWNER_COUNT = 100;
    private static final int WRITES_PER_TURN = 20_000;
    private static final int TURN_COUNT = 14;

    @Table
    record Owner(@UniqueKey String email) {}

    @Table
    record Pet(
            String name,

            @References(to = Owner.class, onDelete = CASCADE)
            String ownerId) {}

    @Table
    record Stray(String name, @Indexed String ownerId) {}

    private final BlockingRecords<Owner> owners;
    private final Records<Owner> asyncOwners;
    private final Records<Pet> pets;
    private final Records<Stray> strays;

    private TablesBenchmark(ActorSystem<?> system) {
        Tables.init(system, Owner.class, Pet.class, Stray.class);
        asyncOwners = Records.of(system, Owner.class).withTimeout(Duration.ofMinutes(1));
        owners = asyncOwners.blocking();
        pets = Records.of(system, Pet.class);
        strays = Records.of(system, Stray.class);
    }

    static void main(String[] arguments) {
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(),
                "uitto",
                ConfigFactory.parseString("uitto.entities.store = " + arguments[1])
                        .withFallback(OneNode.settings(Path.of(arguments[0]), PortAllocator.next())));
        try {
            TablesBenchmark benchmark = new TablesBenchmark(system);
            benchmark.owners.create("large", new Owner("large"));
            writeAll(OWNER_COUNT, i -> benchmark.asyncOwners.create("o" + i, new Owner("o" + i)));
            int count = Integer.parseInt(arguments[2]);
            if (count == 0) {
                benchmark.compareWrites();
            } else {
                benchmark.timeMethods(count);
            }
        } finally {
            system.terminate();
        }
    }

    /** Returns the writes per second, with 500 in flight. */
    private static double writeAll(int count, IntFunction<CompletionStage<?>> write) {
        Semaphore window = new Semaphore(500);
        AtomicReference<Throwable> failure = new AtomicReference<>();
        long startNanos = System.nanoTime();
        for (int i = 0; i < count; i++) {
            window.acquireUninterruptibly();
            write.apply(i).whenComplete((_, thrown) -> {
                failure.compareAndSet(null, thrown);
                window.release();
            });
        }
        window.acquireUninterruptibly(500);
        if (failure.get() != null) {
            throw new IllegalStateException("A write has failed", failure.get());
        }
        return count * 1e9 / (System.nanoTime() - startNanos);
    }

    /** The two tables take turns, and the first turns warm the JVM up. */
    private void compareWrites() {
        double[] ratios = new double[TURN_COUNT];
        for (int turn = -6; turn < TURN_COUNT; turn++) {
            String prefix = turn + "-";
            double indexed =
                    writeAll(WRITES_PER_TURN, i -> strays.create(prefix + i, new Stray("Leo", "o" + i % OWNER_COUNT)));
            double checked =
                    writeAll(WRITES_PER_TURN, i -> pets.create(prefix + i, new Pet("Leo", "o" + i % OWNER_COUNT)));
            System.out.printf(Locale.ROOT, "%.0f/s with an index, %.0f/s with a reference%n", indexed, checked);
            ratios[Math.max(0, turn)] = checked / indexed;
        }
        Arrays.sort(ratios);
        System.out.printf(
                Locale.ROOT, "Median ratio: %.2f%n", (ratios[TURN_COUNT / 2 - 1] + ratios[TURN_COUNT / 2]) / 2);
    }

    /** Each small owner has 5 pets, and the large one has the others. */
    private void timeMethods(int count) {
        int smallCount = 5 * OWNER_COUNT;
        writeAll(count, i -> asyncOwners.create("other" + i, new Owner("other" + i)));
        writeAll(count, i -> pets.create("p" + i, new Pet("Leo", i < smallCount ? "o" + i % OWNER_COUNT : "large")));
        BlockingRecords<Pet> blocking = pets.blocking();
        time("listBy", 2_000, i -> blocking.listBy(Pet::ownerId, "o" + i % OWNER_COUNT));
        time("findBy", 2_000, i -> owners.findBy(Owner::email, "other" + i * 7_919 % count));
        time("delete with 5 children", OWNER_COUNT, i -> owners.delete("o" + i));
        time("deleteInBatches with " + (count - smallCount) + " children", 1, _ -> owners.deleteInBatches("large"));
    }

    private static void time(String name, int count, IntConsumer call) {
        long[] nanos = new long[count];
        for (int i = 0; i < count; i++) {
            long startNanos = System.nanoTime();
            call.accept(i);
            nanos[i] = System.nanoTime() - startNanos;
        }
        Arrays.sort(nanos);
        System.out.printf(Locale.ROOT, "%s: median %.2f ms%n", name, nanos[count / 2] / 1e6);
    }
}
