package org.uitto.laboratory.chaos;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.testkit.internal.history.Operation;
import org.uitto.testkit.internal.history.Operation.Outcome;
import org.uitto.tools.commandline.ActorSystems;

/** All clients of a run, each on its own thread, spread over a few actor systems that find the leader independently. */
final class WorkloadClientThreads implements AutoCloseable {
    private static final int SYSTEMS = 3;
    private static final int COUNTER_CLIENTS = 4;
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(5);
    static final Duration REPLY_TIMEOUT = Duration.ofSeconds(8);
    private static final int LAST_READ_TRIES = 10;
    private static final int MEAN_THINK_MILLIS = 50;
    private static final int AFTER_FAILURE_MILLIS = 100;

    private final List<ActorSystem<Void>> systems = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicInteger ids = new AtomicInteger();
    private final StoreKeys keys = new StoreKeys();
    private final Function<ActorSystem<?>, StoreConnection> accesses;
    private final OperationHistoryRecorder<StoreOperation, StoreReply> store;
    private final OperationHistoryRecorder<CounterClient.Input, Long> counter;
    private volatile boolean stopping;

    /**
     * Creates the clients without starting them.
     *
     * @param clientConfig the client configuration file
     * @param startNanos the origin of all recorded times
     * @param accesses creates a client's access to the store on its actor system
     */
    WorkloadClientThreads(Path clientConfig, long startNanos, Function<ActorSystem<?>, StoreConnection> accesses) {
        Config settings = ConfigFactory.parseMap(Map.of("uitto.proxy.give-up-after", COMMAND_TIMEOUT), "chaos")
                .withFallback(ActorSystems.load(clientConfig));
        for (int i = 0; i < SYSTEMS; i++) {
            systems.add(ActorSystems.startClient(settings));
        }
        this.accesses = accesses;
        this.store = new OperationHistoryRecorder<>(startNanos);
        this.counter = new OperationHistoryRecorder<>(startNanos);
    }

    /** Returns the actor system to use for status queries. */
    ActorSystem<Void> system() {
        return systems.getFirst();
    }

    /** Starts the clients, with operations generated from {@code seed}. */
    void start(long seed) {
        for (int group = 0; group < StoreKeys.GROUPS; group++) {
            for (int i = 0; i < StoreKeys.CLIENTS_PER_GROUP; i++) {
                int ofGroup = group;
                Random random = new Random(seed + threads.size());
                StoreClient client = new StoreClient(accesses.apply(next()), store, ids::incrementAndGet);
                start(random, () -> {
                    String key = keys.next(ofGroup, random.nextInt(StoreKeys.SLOTS_PER_GROUP), client.id());
                    return client.run(client.randomInput(key, random));
                });
            }
        }
        for (int i = 0; i < COUNTER_CLIENTS; i++) {
            Random random = new Random(seed + threads.size());
            CounterClient client = new CounterClient(next(), counter, "counter-" + i, REPLY_TIMEOUT);
            start(random, () -> client.run(CounterClient.randomInput(random)).outcome());
        }
    }

    private ActorSystem<Void> next() {
        return systems.get(threads.size() % systems.size());
    }

    private interface ClientStep {
        Outcome run() throws InterruptedException;
    }

    private void start(Random random, ClientStep step) {
        threads.add(Thread.ofPlatform()
                .daemon()
                .name("client-" + threads.size())
                .start(() -> {
                    try {
                        while (!stopping) {
                            boolean ok = step.run() == Outcome.OK;
                            TimeUnit.MILLISECONDS.sleep(
                                    random.nextInt(2 * MEAN_THINK_MILLIS) + (ok ? 0 : AFTER_FAILURE_MILLIS));
                        }
                    } catch (InterruptedException _) {
                        // The run is over.
                    }
                }));
    }

    /** Stops the clients after their current operations. */
    void stop() throws InterruptedException {
        stopping = true;
        for (Thread thread : threads) {
            thread.join();
        }
    }

    /** Reads all keys as an ordinary client; a key that fails repeatedly is skipped. */
    void readAllKeys() throws InterruptedException {
        StoreClient reader = new StoreClient(accesses.apply(system()), store, ids::incrementAndGet);
        for (String key : keys.all()) {
            StoreOperation get = new StoreOperation(StoreOperation.Verb.GET, key, "", "");
            for (int i = 0; i < LAST_READ_TRIES && reader.run(get) != Outcome.OK; i++) {
                TimeUnit.MILLISECONDS.sleep(AFTER_FAILURE_MILLIS);
            }
        }
    }

    /** Reads the counter; empty if it can't be read after several tries. */
    OptionalLong readCounter() throws InterruptedException {
        CounterClient reader = new CounterClient(system(), counter, "last", REPLY_TIMEOUT);
        for (int i = 0; i < LAST_READ_TRIES; i++) {
            Long value = reader.run(CounterClient.Input.GET).result();
            if (value != null) {
                return OptionalLong.of(value);
            }
            TimeUnit.MILLISECONDS.sleep(AFTER_FAILURE_MILLIS);
        }
        return OptionalLong.empty();
    }

    /** Returns the operations on the store so far. */
    List<Operation<StoreOperation, StoreReply>> storeOperations() {
        return store.operations();
    }

    /** Returns the operations on the counter so far. */
    List<Operation<CounterClient.Input, Long>> counterOperations() {
        return counter.operations();
    }

    @Override
    public void close() {
        stopping = true;
        threads.forEach(Thread::interrupt);
        systems.forEach(ActorSystems::stop);
    }
}
