package org.uitto.samples.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lettuce.core.RedisURI;
import io.lettuce.core.SetArgs;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.api.sync.RedisAdvancedClusterCommands;
import java.io.BufferedReader;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.uitto.Raft;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.server.Slots;
import org.uitto.tools.commandline.ActorSystems;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.exceptions.JedisException;

/** What clients of a Redis Cluster notice of a leader that is killed: nothing but the time it takes. */
@Timeout(300)
@Tag("thorough")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // Set before the first test.
class RedisClusterTest {
    private static final int WRITES = 60;

    LocalCluster cluster;

    /** Over how many groups the keys are spread. */
    int groups() {
        return 1;
    }

    @BeforeAll
    void start() {
        cluster = LocalCluster.create(SampleActor.REDIS, new LocalCluster.Options("""
                include required(classpath("redis-node.conf"))
                uitto-redis.groups = %d
                uitto.leaders.settle-after = 2 s
                """.formatted(groups()), List.of()));
        cluster.startAll();
        for (String node : LocalCluster.NODES) {
            awaitAnswer(node);
        }
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    HostAndPort addressOf(String node) {
        return HostAndPort.from(cluster.redis(node));
    }

    /** Who leads the first group, as {@code node} says; it answers once there is a leader. */
    private String awaitAnswer(String node) {
        while (true) {
            try (Jedis client = new Jedis(addressOf(node))) {
                client.dbSize();
                String leader = client.clusterNodes()
                        .lines()
                        .filter(line -> line.contains("master"))
                        .findFirst()
                        .orElseThrow();
                return LocalCluster.NODES.stream()
                        .filter(each -> leader.contains(cluster.redis(each)))
                        .findFirst()
                        .orElseThrow();
            } catch (JedisException e) {
                LockSupport.parkNanos(100_000_000); // It is yet to start.
            }
        }
    }

    /** Once all are there: else those that are left may have to wait for one that still starts. */
    private void loseTheLeader() {
        String leader = "";
        for (String node : LocalCluster.NODES) {
            leader = awaitAnswer(node);
        }
        cluster.kill(leader);
        cluster.start(leader);
    }

    RedisClusterClient client() {
        return RedisClusterClient.builder()
                .nodes(LocalCluster.NODES.stream().map(this::addressOf).collect(Collectors.toSet()))
                .maxAttempts(100)
                .maxTotalRetriesDuration(Duration.ofSeconds(60))
                .build();
    }

    @Test
    void jedisGoesOnWithTheNextLeader() {
        try (RedisClusterClient client = client()) {
            for (int i = 0; i < WRITES; i++) {
                if (i == WRITES / 2) {
                    loseTheLeader();
                }
                client.set("jedis-" + i, "value-" + i);
            }

            for (int i = 0; i < WRITES; i++) {
                assertEquals("value-" + i, client.get("jedis-" + i));
            }
        }
    }

    @Test
    void ioredisGoesOnWithTheNextLeader() throws Exception {
        Process client = IoredisTest.start(
                "cluster.js", LocalCluster.NODES.stream().map(cluster::redis).toList());
        try (BufferedReader said = client.inputReader(UTF_8)) {
            assertEquals("half is written", said.readLine());
            loseTheLeader();
            client.getOutputStream().close();

            assertEquals(
                    List.of("60 of 60 keys are there", "jobs: 60, pending: 0"),
                    said.lines().toList());
        } finally {
            client.destroyForcibly();
        }
    }

    @Test
    void whoWaitsIsServedByTheNextLeader() throws Exception {
        ActorSystem<Void> operator = ActorSystems.startClient(ActorSystems.load(cluster.clientConfig()));
        try (RedisClusterClient worker = client();
                RedisClusterClient client = client()) {
            CompletableFuture<List<String>> job =
                    CompletableFuture.supplyAsync(() -> worker.blpop(0, "jobs"), task -> new Thread(task).start());
            while (LocalCluster.NODES.stream().noneMatch(this::hasSomebodyWaiting)) {
                LockSupport.parkNanos(50_000_000);
            }

            Raft.get(operator)
                    .operations()
                    .transferLeadership(
                            Slots.nameOf(new Slots(groups()).groupOf(Slots.of(Bytes.of("jobs")))),
                            Optional.empty(),
                            Duration.ofSeconds(30))
                    .toCompletableFuture()
                    .get();
            client.rpush("jobs", "this");

            assertEquals(List.of("jobs", "this"), job.get());
        } finally {
            ActorSystems.stopClient(operator);
        }
    }

    private boolean hasSomebodyWaiting(String node) {
        try (Jedis client = new Jedis(addressOf(node))) {
            return client.info("clients").contains("blocked_clients:1");
        } catch (JedisException e) {
            return false; // It is yet to start again.
        }
    }

    @Test
    void lettuceGoesOnWithTheNextLeader() {
        var client = io.lettuce.core.cluster.RedisClusterClient.create(LocalCluster.NODES.stream()
                .map(node -> RedisURI.create("redis://" + cluster.redis(node)))
                .toList());
        client.setOptions(ClusterClientOptions.builder()
                .topologyRefreshOptions(ClusterTopologyRefreshOptions.builder()
                        .enablePeriodicRefresh(Duration.ofSeconds(1))
                        .build())
                .build());
        try (var connection = client.connect()) {
            RedisAdvancedClusterCommands<String, String> commands = connection.sync();
            assertEquals("OK", commands.set("lock", "mine", SetArgs.Builder.nx().px(600_000)));
            for (int i = 0; i < WRITES; i++) {
                if (i == WRITES / 2) {
                    loseTheLeader();
                }
                commands.set("lettuce-" + i, "value-" + i);
            }

            for (int i = 0; i < WRITES; i++) {
                assertEquals("value-" + i, commands.get("lettuce-" + i));
            }
            assertTrue(commands.pttl("lock") > 0, "a lock is held also when its leader is lost");
        } finally {
            client.shutdown(Duration.ZERO, Duration.ofSeconds(5));
        }
    }
}
