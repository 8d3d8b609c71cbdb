package org.uitto.laboratory.queue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.uitto.laboratory.internal.Polling;

/** The producers and workers of one stream, each on its own thread, and their checker. */
public final class QueueClients implements AutoCloseable {
    static final String STREAM = "jobs";
    static final String GROUP = "workers";

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final List<String> nodes;
    private final QueueChecker checker = new QueueChecker();
    private final ExecutorService producers = Executors.newCachedThreadPool();
    private final ExecutorService workers = Executors.newCachedThreadPool();

    /** @param nodes the client addresses, as {@code host:port} */
    public QueueClients(List<String> nodes) {
        this.nodes = List.copyOf(nodes);
    }

    /**
     * Creates the stream and starts the clients.
     *
     * @param pause each producer's delay between jobs
     */
    public void start(int producerCount, Duration pause, int workerCount) throws InterruptedException {
        try (ClusterClient client = new ClusterClient(nodes)) {
            client.call("XGROUP", "CREATE", STREAM, GROUP, "0", "MKSTREAM");
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot create the queue's stream", e);
        }
        for (int i = 0; i < producerCount; i++) {
            producers.execute(new Producer(new ClusterClient(nodes), pause, checker));
        }
        for (int i = 0; i < workerCount; i++) {
            workers.execute(new Worker(i, new ClusterClient(nodes), checker));
        }
    }

    QueueChecker checker() {
        return checker;
    }

    /** Stops the producers, lets the workers finish, and returns the violations found. */
    public List<String> finish() throws InterruptedException {
        stop(producers);
        Polling.holdsWithin(TIMEOUT, Polling.INTERVAL, checker::isComplete);
        stop(workers);
        return checker.violations(true);
    }

    private static void stop(ExecutorService threads) throws InterruptedException {
        threads.shutdownNow();
        if (!threads.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("A client did not stop in time");
        }
    }

    /** Returns the numbers of added and completed jobs, as text. */
    public String counts() {
        return checker.toString();
    }

    @Override
    public void close() {
        producers.shutdownNow();
        workers.shutdownNow();
    }
}
