package org.uitto.samples.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.samples.redis.server.Slots;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.exceptions.JedisException;

/** Runs the tests of {@link RedisClusterTest} with three groups, each led by a different node. */
@Tag("long")
class SpreadRedisClusterTest extends RedisClusterTest {
    @Override
    int groups() {
        return 3;
    }

    @Test
    void hasEachKeyAtOneMaster() throws InterruptedException {
        List<String> keys =
                IntStream.range(0, 50).mapToObj(i -> "spread-" + i).sorted().toList();
        try (RedisClusterClient client = client()) {
            keys.forEach(key -> client.set(key, "value"));
        }
        await().pollInterval(Duration.ofMillis(100))
                .until(() -> LocalCluster.NODES.stream().allMatch(this::leadsOnlyItsOwnGroup));

        List<String> found = new ArrayList<>();
        for (String node : LocalCluster.NODES) {
            try (Jedis client =
                    new Jedis(addressOf(node).getHost(), addressOf(node).getPort(), 60_000)) {
                found.addAll(client.keys("spread-*"));
            }
        }
        assertEquals(keys, found.stream().sorted().toList());
    }

    private boolean leadsOnlyItsOwnGroup(String node) {
        Slots slots = new Slots(groups());
        int group = LocalCluster.NODES.indexOf(node);
        String own = " connected " + slots.first(group) + "-" + slots.last(group);
        try (Jedis client = new Jedis(addressOf(node))) {
            return client.clusterNodes().lines().anyMatch(line -> line.contains("myself") && line.endsWith(own));
        } catch (JedisException _) {
            return false; // The node has not restarted yet.
        }
    }
}
