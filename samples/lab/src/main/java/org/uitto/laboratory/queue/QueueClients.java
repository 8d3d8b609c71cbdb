package org.uitto.laboratory.queue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Producers and workers of one stream, each in a thread of its own, and what they have seen. */
public final class QueueClients implements AutoCloseable {
    static final String STREAM = "jobs";
    static final String GROUP = "workers";

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final long LOOK_EVERY_MILLIS = 25;

    private final List<String> nodes;
    private final QueueChecker witness = new QueueChecker();
    private final ExecutorService producers = Executors.newCachedThreadPool();
    private final ExecutorService workers = Executors.newCachedThreadPool();

    /** @param nodes where they serve clients, as {@code host:port} */
    public QueueClients(List<String> nodes) {
        this.nodes = List.copyOf(nodes);
    }

    /**
     * Makes the stream, and begins.
     *
     * @param pause of each producer between two jobs
     */
    public void start(int producerCount, Duration pause, int workerCount) throws IOException, InterruptedException {
        try (ClusterClient access = new ClusterClient(nodes)) {
            access.call("XGROUP", "CREATE", STREAM, GROUP, "0", "MKSTREAM");
        }
        for (int i = 0; i < producerCount; i++) {
            producers.execute(new Producer(new ClusterClient(nodes), pause, witness));
        }
        for (int i = 0; i < workerCount; i++) {
            workers.execute(new Worker(i, new ClusterClient(nodes), witness));
        }
    }

    QueueChecker witness() {
        return witness;
    }

    /** Adds no more, and gives the workers time to do the rest. Gives what should not be; nothing if all is well. */
    public List<String> finish() throws InterruptedException {
        end(producers);
        long startNanos = System.nanoTime();
        while (!witness.isComplete() && System.nanoTime() - startNanos < PATIENCE.toNanos()) {
            TimeUnit.MILLISECONDS.sleep(LOOK_EVERY_MILLIS);
        }
        end(workers);
        return witness.violations(true);
    }

    private static void end(ExecutorService threads) throws InterruptedException {
        threads.shutdownNow();
        if (!threads.awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("A client does not end");
        }
    }

    /** How many jobs were added and done. */
    public String counts() {
        return witness.toString();
    }

    @Override
    public void close() {
        producers.shutdownNow();
        workers.shutdownNow();
    }
}
