package org.uitto.samples.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.samples.ReleasedJar;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/** Scripts during a rolling update from release 0.2, which has no interpreter and no script cache. */
@Tag("long")
@Timeout(500)
class ScriptsBesideOldNodeTest {
    @Test
    void anOldNodeReplicatesTheWritesOfAScript() {
        String oldJar = ReleasedJar.pathOfSecond();
        try (LocalCluster cluster = LocalCluster.create(SampleActor.REDIS, new LocalCluster.Options("""
                include required(classpath("redis-node.conf"))
                uitto-redis.cluster = off
                """, List.of()))) {
            LocalCluster.NODES.forEach(node -> cluster.runFrom(node, oldJar));
            cluster.startAll();
            LocalCluster.NODES.forEach(node -> retry(cluster, node, client -> client.set("before", "1")));
            LocalCluster.NODES.forEach(cluster::kill);
            for (String node : List.of("a", "b")) {
                cluster.runFrom(node, LocalCluster.OWN_CLASS_PATH);
                cluster.start(node);
            }

            String digest = retry(
                    cluster,
                    "a",
                    client -> client.scriptLoad(
                            "redis.call('set', KEYS[1], math.random()) return redis.call('get', KEYS[1])"));
            Object written = retry(cluster, "b", client -> client.evalsha(digest, 1, "random"));
            cluster.start("c");

            // INFO describes the node's own replica.
            while (!retry(cluster, "c", client -> client.info("keyspace")).contains("keys=2")) {
                LockSupport.parkNanos(100_000_000);
            }
            assertEquals(written, retry(cluster, "c", client -> client.get("random")));
            assertTrue(cluster.isRunning("c"), cluster::lastOutput);
        }
    }

    private static <T> T retry(LocalCluster cluster, String node, Function<Jedis, T> request) {
        long deadline = System.nanoTime() + 200_000_000_000L;
        while (true) {
            try (Jedis client = new Jedis(HostAndPort.from(cluster.redis(node)))) {
                return request.apply(client);
            } catch (JedisException e) { // The node has not started, or there is no leader yet.
                assertTrue(System.nanoTime() - deadline < 0, () -> e + "\n" + cluster.lastOutput());
                LockSupport.parkNanos(100_000_000);
            }
        }
    }
}
