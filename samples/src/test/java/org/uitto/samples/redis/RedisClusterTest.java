package org.uitto.samples.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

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
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.uitto.Raft;
import org.uitto.internal.testing.Ioredis;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.server.Slots;
import org.uitto.tools.commandline.ActorSystems;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.exceptions.JedisException;

/** A failover is invisible to Redis Cluster clients, apart from the delay. */
@Timeout(300)
@Tag("thorough")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // Set before the first test.
@Tag("acceptance")
class RedisClusterTest {
    private static final int WRITES = 60;

    LocalCluster cluster;

    /** Returns the number of groups over which the keys are sharded. */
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
            awaitLeader(node);
        }
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    HostAndPort addressOf(String node) {
        return HostAndPort.from(cluster.redis(node));
    }

    /**
     * Waits until {@code node} replies, which it does once there is a leader, and returns the leader of the first
     * group.
     */
    private String awaitLeader(String node) {
        // The node may not have started yet.
        return await().pollInterval(Duration.ofMillis(100))
                .ignoreExceptionsInstanceOf(JedisException.class)
                .until(() -> leaderKnownTo(node), _ -> true);
    }

    private String leaderKnownTo(String node) {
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
        }
    }

    /**
     * Kills and restarts the leader. It first waits for all nodes, or the survivors might have to wait for one that is
     * still starting.
     */
    private void killAndRestartLeader() {
        String leader = "";
        for (String node : LocalCluster.NODES) {
            leader = awaitLeader(node);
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
    void jedisSurvivesAFailover() {
        try (RedisClusterClient client = client()) {
            for (int i = 0; i < WRITES; i++) {
                if (i == WRITES / 2) {
                    killAndRestartLeader();
                }
                client.set("jedis-" + i, "value-" + i);
            }

            for (int i = 0; i < WRITES; i++) {
                assertEquals("value-" + i, client.get("jedis-" + i));
            }
        }
    }

    @Test
    void ioredisSurvivesAFailover() throws Exception {
        Process client = Ioredis.start(
                RedisClusterTest.class,
                "cluster.js",
                LocalCluster.NODES.stream().map(cluster::redis).toList());
        try (BufferedReader output = client.inputReader(UTF_8)) {
            assertEquals("half written", output.readLine());
            killAndRestartLeader();
            client.getOutputStream().close();

            assertEquals(
                    List.of("60 of 60 keys found", "jobs: 60, pending: 0"),
                    output.lines().toList());
        } finally {
            client.destroyForcibly();
        }
    }

    @Test
    void theNextLeaderServesABlockedClient() throws Exception {
        ActorSystem<Void> operator = ActorSystems.startClient(ActorSystems.load(cluster.clientConfig()));
        try (RedisClusterClient worker = client();
                RedisClusterClient client = client()) {
            CompletableFuture<List<String>> job =
                    CompletableFuture.supplyAsync(() -> worker.blpop(0, "jobs"), task -> new Thread(task).start());
            await().pollInterval(Duration.ofMillis(50))
                    .until(() -> LocalCluster.NODES.stream().anyMatch(this::hasBlockedClient));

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

    private boolean hasBlockedClient(String node) {
        try (Jedis client = new Jedis(addressOf(node))) {
            return client.info("clients").contains("blocked_clients:1");
        } catch (JedisException _) {
            return false; // The node has not restarted yet.
        }
    }

    @Test
    void lettuceSurvivesAFailover() {
        var client = io.lettuce.core.cluster.RedisClusterClient.create(LocalCluster.NODES.stream()
                .map(node -> RedisURI.create("redis://" + cluster.redis(node)))
                .toList());
        client.setOptions(ClusterClientOptions.builder()
                .topologyRefreshOptions(ClusterTopologyRefreshOptions.builder()
                        .enablePeriodicRefresh(Duration.ofSeconds(1))
                        .build())
                .build());
        LocalCluster.NODES.forEach(this::awaitLeader);
        try (var connection = client.connect()) {
            // Lettuce holds commands while it reconnects, but fails one whose node is down at the first attempt to
            // connect.
            for (String node : LocalCluster.NODES) {
                connection.getConnection(
                        addressOf(node).getHost(), addressOf(node).getPort());
            }
            RedisAdvancedClusterCommands<String, String> commands = connection.sync();
            assertEquals("OK", commands.set("lock", "mine", SetArgs.Builder.nx().px(600_000)));
            for (int i = 0; i < WRITES; i++) {
                if (i == WRITES / 2) {
                    killAndRestartLeader();
                }
                commands.set("lettuce-" + i, "value-" + i);
            }

            for (int i = 0; i < WRITES; i++) {
                assertEquals("value-" + i, commands.get("lettuce-" + i));
            }
            assertTrue(commands.pttl("lock") > 0, "a lock survives a failover");
        } finally {
            client.shutdown(Duration.ZERO, Duration.ofSeconds(5));
        }
    }
}
