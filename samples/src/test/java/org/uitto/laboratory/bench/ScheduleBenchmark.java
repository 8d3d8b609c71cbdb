package org.uitto.laboratory.bench;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.kryo.KryoSerializable;
import org.uitto.laboratory.internal.Folders;
import org.uitto.reach.internal.PortAllocator;

/**
 * Measures how late due calls start and how long an election takes, before and after many calls are scheduled for a later day.
 * Three nodes run in this process. The arguments are the number of those calls, and {@code heap} or {@code disk}.
 */
public final class ScheduleBenchmark {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int CALLS_PER_TRANSACTION = 250;
    private static final int DUE_COUNT = 1_000;
    private static final int ELECTIONS = 11;

    /** By how many milliseconds each probe has started late. Its first run counts. */
    private static final BlockingQueue<Long> DELAYS = new LinkedBlockingQueue<>();

    private static final Map<String, Boolean> STARTED = new ConcurrentHashMap<>();

    record Note(long millis) implements KryoSerializable {
        static final EntityTypeKey<RecordCommand<Note>> KEY = RecordBehavior.typeKey("Note");
    }

    record Probe(String id, long dueMillis) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            if (STARTED.putIfAbsent(id, true) == null) {
                DELAYS.add(System.currentTimeMillis() - dueMillis);
            }
            tx.put(Note.KEY, id, new Note(dueMillis));
            return true;
        }
    }

    /** Writes one record, and schedules calls at intervals of 2 ms. */
    record Plan(String id, int count, long delayMillis) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            tx.put(Note.KEY, id, new Note(0));
            for (int number = 0; number < count; number++) {
                Instant due = tx.now().plusMillis(delayMillis + 2L * number);
                tx.schedule(id + "-" + number, due, new Probe(id + "-" + number, due.toEpochMilli()));
            }
            return true;
        }
    }

    private final List<ActorSystem<Void>> nodes = new ArrayList<>();
    private final Transactions transactions;

    private ScheduleBenchmark(Path folder, String store) {
        List<Integer> ports =
                IntStream.range(0, 3).mapToObj(_ -> PortAllocator.next()).toList();
        for (int node = 0; node < ports.size(); node++) {
            Config config = ConfigFactory.parseString("""
                pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %s }
                uitto { node = n%s, data-directory = %s, entities.store = %s, proxy.give-up-after = 60 s }
                uitto.members { n0 = "127.0.0.1:%s", n1 = "127.0.0.1:%s", n2 = "127.0.0.1:%s" }
                """.formatted(
                            ports.get(node),
                            node,
                            ConfigUtil.quoteString(folder.resolve("n" + node).toString()),
                            store,
                            ports.get(0),
                            ports.get(1),
                            ports.get(2)));
            ActorSystem<Void> system = ActorSystem.create(
                    Behaviors.empty(),
                    "schedule",
                    ConfigFactory.load(config.withFallback(ConfigFactory.parseResources("uitto.conf"))));
            ClusterSharding.get(system).init(Entity.of(Note.KEY, context -> new RecordBehavior<Note>(context) {}));
            nodes.add(system);
        }
        transactions = Transactions.of(nodes.getFirst());
    }

    public static void main(String[] arguments) throws Exception {
        Path folder = Files.createTempDirectory("uitto-schedule");
        ScheduleBenchmark benchmark = new ScheduleBenchmark(folder, arguments[1]);
        try {
            benchmark.measure("warm-up");
            benchmark.measure("empty");
            benchmark.fill(Integer.parseInt(arguments[0]));
            benchmark.measure("filled");
        } finally {
            benchmark.nodes.forEach(ActorSystem::terminate);
            benchmark.nodes.forEach(node -> join(node.getWhenTerminated()));
            Folders.delete(folder);
        }
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private static long usedHeapBytes() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    private void fill(int count) {
        long heapBefore = usedHeapBytes();
        long startNanos = System.nanoTime();
        join(Source.range(1, count / CALLS_PER_TRANSACTION)
                .mapAsyncUnordered(
                        4,
                        number -> transactions.call(new Plan(
                                "later" + number,
                                CALLS_PER_TRANSACTION,
                                Duration.ofDays(1).toMillis())))
                .run(nodes.getFirst()));
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        System.out.printf(
                Locale.ROOT,
                "scheduled %d calls: %.0f/s, %d bytes of heap each on each node%n",
                count,
                count / seconds,
                (usedHeapBytes() - heapBefore) / nodes.size() / count);
    }

    private static List<Long> awaitDelays(int count) throws InterruptedException {
        List<Long> delays = new ArrayList<>();
        while (delays.size() < count) {
            delays.add(Optional.ofNullable(DELAYS.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .orElseThrow(() -> new IllegalStateException("A due call has not started")));
        }
        return delays;
    }

    private void measure(String phase) throws InterruptedException {
        join(transactions.call(new Plan(phase, DUE_COUNT - 1, 500)));
        print(phase, "delay of a due call", awaitDelays(DUE_COUNT - 1));
        List<Long> elections = new ArrayList<>();
        for (int number = 0; number < ELECTIONS; number++) {
            long startNanos = System.nanoTime();
            join(Raft.get(nodes.getFirst()).operations().transferLeadership("shared-main", Optional.empty(), TIMEOUT));
            join(transactions.call(new Plan(phase + "-election" + number, 1, 0)));
            awaitDelays(1);
            elections.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
        }
        print(phase, "from a transfer of leadership to the new leader's first due call", elections);
    }

    private static void print(String phase, String subject, List<Long> millis) {
        List<Long> sorted = millis.stream().sorted().toList();
        System.out.printf(
                Locale.ROOT,
                "%s, %s: min %d ms, median %d ms, max %d ms%n",
                phase,
                subject,
                sorted.getFirst(),
                sorted.get(sorted.size() / 2),
                sorted.getLast());
    }
}
