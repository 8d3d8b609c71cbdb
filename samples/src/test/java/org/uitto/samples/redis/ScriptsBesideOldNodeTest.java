package org.uitto.samples.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.time.Duration;
import java.util.List;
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
            await().pollInterval(Duration.ofMillis(100))
                    .until(() -> retry(cluster, "c", client -> client.info("keyspace"))
                            .contains("keys=2"));
            assertEquals(written, retry(cluster, "c", client -> client.get("random")));
            assertTrue(cluster.isRunning("c"), cluster::lastOutput);
        }
    }

    private static <T> T retry(LocalCluster cluster, String node, Function<Jedis, T> request) {
        // The node may not have started, or there is no leader yet.
        return waitAtMost(Duration.ofSeconds(200))
                .pollInterval(Duration.ofMillis(100))
                .timeoutMessage(cluster::lastOutput)
                .ignoreExceptionsInstanceOf(JedisException.class)
                .until(
                        () -> {
                            try (Jedis client = new Jedis(HostAndPort.from(cluster.redis(node)))) {
                                return request.apply(client);
                            }
                        },
                        _ -> true);
    }
}
