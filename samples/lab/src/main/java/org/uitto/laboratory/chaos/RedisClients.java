package org.uitto.laboratory.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.queue.QueueClients;

/** The clients of the Redis server: readers and writers of keys, and the producers and workers of a queue. */
final class RedisClients implements ServiceClients {
    private static final int PRODUCERS = 2;
    private static final int WORKERS = 3;
    private static final Duration JOB_INTERVAL = Duration.ofMillis(25);

    private final List<String> nodes;
    private final QueueClients queue;
    private final List<RedisStoreConnection> accesses = new ArrayList<>();

    RedisClients(LocalCluster cluster) {
        this.nodes = cluster.nodes().stream().map(cluster::redis).toList();
        this.queue = new QueueClients(nodes);
    }

    @Override
    public StoreConnection access(ActorSystem<?> system) {
        RedisStoreConnection access =
                new RedisStoreConnection(nodes, accesses.size(), WorkloadClientThreads.REPLY_TIMEOUT);
        accesses.add(access);
        return access;
    }

    @Override
    public void start() throws InterruptedException {
        try {
            queue.start(PRODUCERS, JOB_INTERVAL, WORKERS);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot create the queue's stream", e);
        }
    }

    @Override
    public List<PropertyCheckResult> checks() throws InterruptedException {
        List<String> violations = queue.finish();
        return List.of(new PropertyCheckResult(
                "queue is exact",
                violations.isEmpty(),
                violations.isEmpty() ? queue.counts() : HistoryPropertyChecks.shortened(violations)));
    }

    @Override
    public void close() {
        queue.close();
        accesses.forEach(RedisStoreConnection::close);
    }
}
