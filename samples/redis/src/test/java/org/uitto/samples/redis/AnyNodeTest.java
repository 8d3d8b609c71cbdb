package org.uitto.samples.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.uitto.internal.testing.Waiting.await;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.tools.server.LoopbackPorts;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.args.ListDirection;
import redis.clients.jedis.params.SetParams;
import redis.clients.jedis.util.SafeEncoder;

/** Clients without cluster support on three nodes with {@code cluster = off}. */
@Timeout(300)
@Tag("thorough")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AnyNodeTest {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final List<String> NAMES = List.of("a", "b", "c");

    private final List<EmbeddedRedis> nodes = new ArrayList<>();

    @BeforeAll
    void start(@TempDir Path data) {
        List<Integer> ports = List.copyOf(LoopbackPorts.free(6));
        String common = """
                uitto.members = null
                uitto.members { a = "127.0.0.1:%s", b = "127.0.0.1:%s", c = "127.0.0.1:%s" }
                uitto-redis.addresses { a = "127.0.0.1:%s", b = "127.0.0.1:%s", c = "127.0.0.1:%s" }
                uitto-redis.cluster = off
                uitto.raft.election-timeout { min = 2 s, max = 4 s }
                """.formatted(ports.toArray());
        IntStream.range(0, 3)
                .mapToObj(i -> BlockingCalls.call(() -> {
                    String own = "uitto.node = %s, pekko.remote.artery { canonical.port = %s, bind.port = %<s }\n"
                            .formatted(NAMES.get(i), ports.get(i));
                    return EmbeddedRedis.start(
                            ConfigFactory.parseString(own + common)
                                    .withFallback(EmbeddedRedis.single(data.resolve(NAMES.get(i)))),
                            EmbeddedRedis.LOOPBACK,
                            ports.get(3 + i));
                }))
                .toList()
                .forEach(node -> nodes.add(node.join()));
    }

    @AfterAll
    void stop() {
        nodes.stream()
                .map(node -> BlockingCalls.call(() -> {
                    node.close();
                    return node;
                }))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static <T> T with(EmbeddedRedis node, Function<Jedis, T> commands) {
        try (Jedis client = new Jedis(node.uri(), TIMEOUT_MILLIS)) {
            return commands.apply(client);
        }
    }

    private EmbeddedRedis leader() {
        List<String> address = with(nodes.getFirst(), client -> client.sentinelGetMasterAddrByName("redis"));
        return nodes.stream()
                .filter(node -> node.uri().getAuthority().equals(String.join(":", address)))
                .findFirst()
                .orElseThrow();
    }

    private EmbeddedRedis follower() {
        EmbeddedRedis leader = leader();
        return nodes.stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
    }

    /** Starts a blocking command, and returns once it has blocked. */
    private static <T> CompletableFuture<T> block(EmbeddedRedis node, Function<Jedis, T> command)
            throws InterruptedException {
        long before = blocked(node);
        CompletableFuture<T> reply = BlockingCalls.call(() -> with(node, command));
        await().until(() -> blocked(node) != before || reply.isDone());
        return reply;
    }

    private static long blocked(EmbeddedRedis node) {
        return with(node, Jedis::clientList)
                .lines()
                .filter(line -> line.contains("flags=b"))
                .count();
    }

    @Test
    void aFollowerServesItsBlockedClientsInOrder() throws InterruptedException {
        EmbeddedRedis follower = follower();
        CompletableFuture<List<String>> first = block(follower, client -> client.blpop(0, "other", "todo"));
        CompletableFuture<String> second =
                block(follower, client -> client.blmove("todo", "doing", ListDirection.RIGHT, ListDirection.LEFT, 0));
        CompletableFuture<List<String>> third = block(follower, client -> client.blpop(0, "todo"));

        with(leader(), client -> client.rpush("todo", "a", "b"));
        assertEquals(List.of("todo", "a"), first.join());
        assertEquals("b", second.join());
        with(follower, client -> client.rpush("todo", "c"));

        assertEquals(List.of("todo", "c"), third.join());
        assertNull(with(follower, client -> client.blpop(0.05, "todo")));
    }

    @Test
    void workersOnAllNodesGetEachJobOnce() {
        List<CompletableFuture<List<String>>> workers = IntStream.range(0, 6)
                .mapToObj(i -> BlockingCalls.call(() -> with(nodes.get(i % 3), AnyNodeTest::work)))
                .toList();
        List<String> jobs =
                IntStream.range(0, 100).mapToObj(i -> "job-" + i).sorted().toList();

        with(follower(), client -> {
            client.select(1);
            jobs.forEach(job -> client.lpush("jobs", job));
            return client.lpush("jobs", "stop", "stop", "stop", "stop", "stop", "stop");
        });

        assertEquals(
                jobs,
                workers.stream()
                        .flatMap(worker -> worker.join().stream())
                        .sorted()
                        .toList());
    }

    private static List<String> work(Jedis client) {
        client.select(1);
        List<String> done = new ArrayList<>();
        for (String job = client.brpop(0, "jobs").get(1);
                !job.equals("stop");
                job = client.brpop(0, "jobs").get(1)) {
            done.add(job);
        }
        return done;
    }

    @Test
    void aFollowerNotifiesItsSubscribersOfExpiredKeys() throws InterruptedException {
        Map<String, String> flags = with(follower(), client -> {
            client.configSet("notify-keyspace-events", "Ex");
            return client.configGet("notify-keyspace-events");
        });
        assertEquals(Map.of("notify-keyspace-events", "xE"), flags);
        BlockingQueue<String> messages = subscribe(follower(), "__keyevent@0__:expired");

        with(leader(), client -> client.set("session", "ann", new SetParams().px(1)));

        assertEquals("session", messages.take());
    }

    /** Subscribes for one message. */
    private static BlockingQueue<String> subscribe(EmbeddedRedis node, String channel) throws InterruptedException {
        BlockingQueue<String> messages = new LinkedBlockingQueue<>();
        JedisPubSub listener = new JedisPubSub() {
            @Override
            public void onSubscribe(String name, int count) {
                messages.add("subscribed");
            }

            @Override
            public void onMessage(String name, String message) {
                messages.add(message);
                unsubscribe();
            }
        };
        var _ = BlockingCalls.call(() -> with(node, client -> {
            client.subscribe(listener, channel);
            return listener;
        }));
        assertEquals("subscribed", messages.take());
        return messages;
    }

    @Test
    void aFollowerRelaysAPipelineWhoseRepliesExceedOneMessage() {
        String large = "x".repeat(1_000_000);
        List<Object> replies = with(follower(), client -> {
            client.set("large", large);
            var pipeline = client.pipelined();
            IntStream.range(0, 12).forEach(_ -> pipeline.get("large"));
            pipeline.del("large");
            return pipeline.syncAndReturnAll();
        });

        assertEquals(Set.of(large), new HashSet<>(replies.subList(0, 12)));
        assertEquals(1L, replies.get(12));
    }

    @Test
    void aFollowerRepliesToPipelinesAsRedisDoes(@TempDir Path folder) throws Exception {
        PipelineComparison.run(follower().uri(), leader().uri(), folder, LongStream.of(2));
    }

    @Test
    void everyNodeCountsTheSubscribersOfAllNodes() {
        try (RawClient one = new RawClient(leader().uri());
                RawClient other = new RawClient(follower().uri())) {
            one.call("SUBSCRIBE", "room");
            other.pipeline(List.of(List.of("SUBSCRIBE", "room"), List.of("PSUBSCRIBE", "ro*")));

            for (EmbeddedRedis node : nodes) {
                try (RawClient client = new RawClient(node.uri())) {
                    assertEquals("[room, 2, hall, 0]", client.call("PUBSUB", "NUMSUB", "room", "hall"));
                    assertEquals("[room]", client.call("PUBSUB", "CHANNELS", "r*"));
                    assertEquals("1", client.call("PUBSUB", "NUMPAT"));
                    assertEquals("3", client.call("PUBLISH", "room", "hello"));
                    assertEquals("3", client.call("EVAL", "return redis.call('publish', 'room', 'hello')", 0));
                }
            }
        }
    }

    @Test
    void everyNodeActsAsASentinel() {
        EmbeddedRedis leader = leader();
        for (EmbeddedRedis node : nodes) {
            Map<String, String> master = with(node, Jedis::sentinelMasters).getFirst();
            assertEquals(leader.uri().getAuthority(), master.get("ip") + ":" + master.get("port"));
            assertEquals("master", master.get("flags"));
            assertEquals(
                    2, with(node, client -> client.sentinelReplicas("redis")).size());
            assertNull(with(node, client -> client.sentinelGetMasterAddrByName("another")));
        }
        assertEquals("master", with(leader, Jedis::role).getFirst());
    }

    @Test
    @Order(Integer.MAX_VALUE) // It stops a node.
    void blockedClientsContinueWithTheNextLeader() throws InterruptedException {
        EmbeddedRedis old = leader();
        List<EmbeddedRedis> rest =
                nodes.stream().filter(node -> !node.equals(old)).toList();
        List<CompletableFuture<Object>> readers = new ArrayList<>();
        with(old, client -> client.sendCommand(Protocol.Command.XADD, "news", "1-1", "is", "old"));
        for (EmbeddedRedis node : rest) {
            readers.add(block(
                    node,
                    client -> SafeEncoder.encodeObject(
                            client.sendBlockingCommand(Protocol.Command.XREAD, "BLOCK", "0", "STREAMS", "news", "$"))));
        }
        BlockingQueue<String> switches = subscribe(rest.get(0), "+switch-master");

        BlockingQueue<String> lobby = subscribe(rest.get(1), "lobby");
        nodes.remove(old);
        old.close();
        EmbeddedRedis next = leader();
        with(next, client -> client.sendCommand(Protocol.Command.XADD, "news", "2-1", "is", "new"));

        assertEquals(
                "redis 127.0.0.1 " + old.uri().getPort() + " 127.0.0.1 "
                        + next.uri().getPort(),
                switches.take());
        await().until(() -> with(next, client -> client.pubsubNumSub("lobby")).equals(Map.of("lobby", 1L)));
        with(next, client -> client.publish("lobby", "counted"));
        assertEquals("counted", lobby.take());
        readers.forEach(reader ->
                assertEquals("[[news, [[2-1, [is, new]]]]]", reader.join().toString()));
    }
}
