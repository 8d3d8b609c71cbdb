package org.uitto.laboratory.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.queue.QueueClients;

/** Clients of the service for Redis' clients: those who read and write keys, and the producers and workers of a queue. */
final class RedisClients implements ServiceClients {
    private static final int PRODUCERS = 2;
    private static final int WORKERS = 3;
    private static final Duration BETWEEN_JOBS = Duration.ofMillis(25);

    private final List<String> nodes;
    private final QueueClients queue;
    private final List<RedisAccess> accesses = new ArrayList<>();

    RedisClients(LocalCluster cluster) {
        this.nodes = cluster.nodes().stream().map(cluster::redis).toList();
        this.queue = new QueueClients(nodes);
    }

    @Override
    public StoreAccess access(ActorSystem<?> system) {
        RedisAccess access = new RedisAccess(nodes, accesses.size(), Load.ANSWER_WITHIN);
        accesses.add(access);
        return access;
    }

    @Override
    public void start() throws InterruptedException {
        try {
            queue.start(PRODUCERS, BETWEEN_JOBS, WORKERS);
        } catch (IOException e) {
            throw new UncheckedIOException("The queue's stream can't be made", e);
        }
    }

    @Override
    public List<Check> checks() throws InterruptedException {
        List<String> wrong = queue.finish();
        return List.of(new Check(
                "queue is exact", wrong.isEmpty(), wrong.isEmpty() ? queue.counts() : Checks.shortened(wrong)));
    }

    @Override
    public void close() {
        queue.close();
        accesses.forEach(RedisAccess::close);
    }
}
