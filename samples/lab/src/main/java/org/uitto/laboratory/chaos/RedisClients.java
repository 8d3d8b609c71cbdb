package org.uitto.laboratory.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.queue.ClusterClient;
import org.uitto.laboratory.queue.QueueClients;

/** The clients of the Redis server: readers and writers of keys, and the producers and workers of a queue. */
final class RedisClients implements ServiceClients {
    private static final int PRODUCERS = 2;
    private static final int WORKERS = 3;
    private static final Duration JOB_INTERVAL = Duration.ofMillis(25);

    private final List<String> nodes;
    private final QueueClients queue;
    private final List<ClusterClient> accesses = new ArrayList<>();

    RedisClients(LocalCluster cluster) {
        this.nodes = cluster.nodes().stream().map(cluster::redis).toList();
        this.queue = new QueueClients(nodes);
    }

    @Override
    public StoreConnection access(ActorSystem<?> system) {
        boolean readsFromFollowers = accesses.size() % 2 == 1;
        ClusterClient access =
                new ClusterClient(nodes, accesses.size(), readsFromFollowers, WorkloadClientThreads.REPLY_TIMEOUT);
        accesses.add(access);
        return new RedisStoreConnection(access);
    }

    @Override
    public void start() throws InterruptedException {
        queue.start(PRODUCERS, JOB_INTERVAL, WORKERS);
    }

    @Override
    public List<PropertyCheckResult> checks() throws InterruptedException {
        List<String> violations = queue.finish();
        return List.of(PropertyCheckResult.of("queue is exact", violations, queue.counts()));
    }

    @Override
    public void close() {
        queue.close();
        accesses.forEach(ClusterClient::close);
    }
}
