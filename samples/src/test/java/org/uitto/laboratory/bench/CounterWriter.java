package org.uitto.laboratory.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.laboratory.workload.TextEntity;
import org.uitto.samples.counter.Counter;

/**
 * The client process of {@link BesideRelease}. For the counter it uses only the API of release 0.1, so it runs on the jar of any
 * version. For each input line {@code IN_FLIGHT[:READ_PERCENT|/ENTITIES[/disk]] MILLISECONDS} it prints the number of acknowledged
 * commands.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Completions are counted by a latch.
final class CounterWriter {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final ActorSystem<Void> system;
    private final ActorRef<Counter.Command> counter;
    private final LongAdder acknowledged = new LongAdder();

    private CounterWriter(Config settings) {
        this.system = ActorSystem.create(Behaviors.empty(), "uitto", settings);
        this.counter = Raft.get(system).ref(Counter.Command.class, Counter.NAME);
    }

    /** The only argument is the configuration file. */
    public static void main(String[] arguments) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((_, failure) -> {
            System.err.println("The benchmark's client failed: " + failure);
            Runtime.getRuntime().halt(1);
        });
        CounterWriter writer = new CounterWriter(ConfigFactory.load(ConfigFactory.parseFile(new File(arguments[0]))
                .withFallback(ConfigFactory.parseResources("application.conf"))));
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ", 2);
            String[] load = words[0].split("[:/]", 3);
            int parameter = load.length > 1 ? Integer.parseInt(load[1]) : 0;
            if (load.length > 2) {
                EntityWrites.createAll(writer.system, parameter);
            }
            System.out.println(writer.write(
                    Integer.parseInt(load[0]),
                    words[0].contains("/") ? new EntityWrites(writer.system, parameter) : () -> writer.ask(parameter),
                    Duration.ofMillis(Long.parseLong(words[1]))));
        }
        writer.system.terminate();
    }

    /** Writes to entities at random, once all exist. A class of its own, because release 0.1 has no entities. */
    private record EntityWrites(ActorSystem<Void> system, int count) implements Supplier<CompletionStage<?>> {
        private static final AtomicInteger CREATED = new AtomicInteger();
        private static final int MAX_START_ATTEMPTS = 12;
        private static final byte[] PAYLOAD = new byte[100];

        @SuppressWarnings(
                "NullAway") // Loading does not use the cluster, and the constructor must be that of release 0.4.
        static void createAll(ActorSystem<Void> system, int count) throws Exception {
            if (CREATED.getAndSet(count) < count) {
                EntityWorkload entities = new EntityWorkload(system, null);
                for (int attempt = 1; attempt < MAX_START_ATTEMPTS; attempt++) {
                    if (entities.write(0)
                            .handle((_, failure) -> failure == null)
                            .toCompletableFuture()
                            .get()) {
                        break; // The nodes have started.
                    }
                }
                entities.load(count, System.err::println);
            }
        }

        @Override
        public CompletionStage<?> get() {
            int entity = CREATED.get() < count
                    ? CREATED.getAndIncrement()
                    : ThreadLocalRandom.current().nextInt(count);
            return ClusterSharding.get(system)
                    .entityRefFor(TextEntity.KEY, "leaf-" + entity)
                    .<Long>ask(replyTo -> new TextEntity.Write(PAYLOAD, replyTo), TIMEOUT);
        }
    }

    private CompletionStage<?> ask(int readPercent) {
        boolean isRead = ThreadLocalRandom.current().nextInt(100) < readPercent;
        return AskPattern.<Counter.Command, Counter.Value>ask(
                counter,
                replyTo -> isRead ? new Counter.Get(replyTo) : new Counter.Add(1, replyTo),
                TIMEOUT,
                system.scheduler());
    }

    private long write(int inFlight, Supplier<CompletionStage<?>> request, Duration lasting)
            throws InterruptedException {
        CountDownLatch over = new CountDownLatch(inFlight);
        long endNanos = System.nanoTime() + lasting.toNanos();
        for (int i = 0; i < inFlight; i++) {
            next(request, endNanos, over);
        }
        over.await();
        return acknowledged.sumThenReset();
    }

    private void next(Supplier<CompletionStage<?>> request, long endNanos, CountDownLatch over) {
        request.get()
                .whenCompleteAsync(
                        (value, _) -> {
                            if (System.nanoTime() - endNanos > 0) {
                                over.countDown();
                            } else {
                                acknowledged.add(value == null ? 0 : 1);
                                next(request, endNanos, over);
                            }
                        },
                        system.executionContext());
    }
}
