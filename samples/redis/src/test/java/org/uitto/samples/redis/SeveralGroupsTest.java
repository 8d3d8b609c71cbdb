package org.uitto.samples.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.samples.redis.commands.CommandRunner;
import org.uitto.samples.redis.commands.InternalCommands;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.tools.commandline.SettingsRefused;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.params.ScanParams;
import redis.clients.jedis.resps.ScanResult;

/** A single node whose keys are sharded over three groups. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // Set before the first test.
class SeveralGroupsTest {
    private static final int TIMEOUT_MILLIS = 60_000;

    /** A key of the first group, and one of the last. */
    private static final String FIRST = "bar";

    private static final String LAST = "foo";

    private static final List<String> KEYS =
            IntStream.range(0, 100).mapToObj(i -> "key-" + i).sorted().toList();

    private EmbeddedRedis redis;
    private Jedis client;

    private static EmbeddedRedis start(Path data, String settings) {
        return EmbeddedRedis.start(
                ConfigFactory.parseString(settings).atKey("uitto-redis").withFallback(EmbeddedRedis.single(data)),
                EmbeddedRedis.LOOPBACK,
                0);
    }

    private static Jedis clientOf(EmbeddedRedis node) {
        return new Jedis(node.uri(), TIMEOUT_MILLIS);
    }

    @BeforeAll
    void start(@TempDir Path data) {
        redis = start(data, "groups = 3");
        client = clientOf(redis);
    }

    @AfterAll
    void stop() {
        client.close();
        redis.close();
    }

    @BeforeEach
    void clear() {
        client.flushAll();
    }

    private static void assertRefused(String prefix, Executable command) {
        String message =
                String.valueOf(assertThrows(JedisDataException.class, command).getMessage());
        assertTrue(message.startsWith(prefix), message);
    }

    @Tag("thorough")
    @Test
    void keyspaceCommandsCoverAllGroups() {
        assertNull(client.randomKey());
        KEYS.forEach(key -> client.set(key, "value"));

        assertEquals(KEYS.size(), client.dbSize());
        assertEquals(Set.copyOf(KEYS), client.keys("*"));
        assertTrue(KEYS.contains(client.randomKey()));
        assertTrue(client.info("keyspace").contains("db0:keys=100,"));
        assertRefused("ERR syntax", () -> client.sendCommand(Protocol.Command.FLUSHALL, "soon"));
        assertEquals("OK", client.flushDB());
        assertEquals(0, client.dbSize());
    }

    @Tag("thorough")
    @Test
    void scansOneGroupAfterAnother() {
        KEYS.forEach(key -> client.set(key, "value"));
        List<String> found = new ArrayList<>();
        String cursor = "0";
        do {
            ScanResult<String> part = client.scan(cursor, new ScanParams().count(7));
            found.addAll(part.getResult());
            cursor = part.getCursor();
        } while (!cursor.equals("0"));

        assertEquals(KEYS, found.stream().sorted().toList());
        assertRefused("ERR invalid cursor", () -> client.scan(Long.toString(3L << 32)));
    }

    @Test
    void runsATransactionInTheGroupOfItsKeys() {
        client.watch(LAST);
        Transaction transaction = client.multi();
        transaction.set(LAST, "one");
        transaction.incr("{" + LAST + "}count");
        assertEquals(List.of("OK", 1L), transaction.exec());

        client.watch(LAST);
        try (Jedis other = clientOf(redis)) {
            other.set(LAST, "another");
        }
        assertNull(client.multi().exec(), "an empty transaction still depends on its watched key");
        assertEquals(List.of("another", "1"), client.mget(LAST, "{" + LAST + "}count"));
    }

    @Test
    void rejectsCommandsThatSpanGroups() {
        assertRefused("CROSSSLOT", () -> client.mset(FIRST, "1", LAST, "2"));
        client.sendCommand(Protocol.Command.WATCH, FIRST);
        assertRefused("CROSSSLOT", () -> client.sendCommand(Protocol.Command.WATCH, LAST));
        client.sendCommand(Protocol.Command.MULTI);
        client.sendCommand(Protocol.Command.SET, FIRST, "1");
        assertRefused("CROSSSLOT", () -> client.sendCommand(Protocol.Command.SET, LAST, "2"));
        assertRefused("ERR Command not allowed", () -> client.sendCommand(Protocol.Command.DBSIZE));
        assertRefused("EXECABORT", () -> client.sendCommand(Protocol.Command.EXEC));
        assertRefused("ERR Unknown option", () -> client.configSet("groups", "2"));

        assertEquals(0, client.dbSize());
    }

    @Test
    void servesBlockedClientsInAnyGroup() throws Exception {
        try (Jedis worker = clientOf(redis)) {
            CompletableFuture<List<String>> job = BlockingCalls.call(() -> worker.blpop(0, LAST));
            await().until(() -> client.info("clients").contains("blocked_clients:1"));
            client.rpush(LAST, "this");

            assertEquals(List.of(LAST, "this"), job.get());
            assertNull(worker.blpop(0.05, LAST));
        }
    }

    @Tag("thorough")
    @Test
    void publishWaitsForEarlierPipelinedCommands() throws Exception {
        List<String> received = new ArrayList<>();
        try (Jedis listener = clientOf(redis);
                Jedis reader = clientOf(redis)) {
            JedisPubSub subscriber = new JedisPubSub() {
                @Override
                public void onMessage(String channel, String key) {
                    received.add(reader.get(key));
                    if (received.size() == KEYS.size()) {
                        unsubscribe();
                    }
                }
            };
            CompletableFuture<Void> listening =
                    CompletableFuture.runAsync(() -> listener.subscribe(subscriber, "changes"));
            await().until(() -> !client.pubsubChannels().isEmpty());
            try (Pipeline pipeline = client.pipelined()) {
                for (String key : KEYS) {
                    pipeline.set(key, key);
                    pipeline.publish("changes", key);
                }
            }
            listening.get();
        }

        assertEquals(KEYS, received);
    }

    @Test
    void maxmemoryAppliesToAllGroupsTogether() {
        client.configSet("maxmemory", "100kb");
        try {
            client.set(FIRST, "x".repeat(200_000));
            assertRefused("OOM", () -> client.set(LAST, "x"));
            client.del(FIRST);
            assertEquals("OK", client.set(LAST, "x"));
        } finally {
            client.configSet("maxmemory", "0");
        }
    }

    @Tag("thorough")
    @Test
    void rejectsAChangedGroupCount(@TempDir Path data) {
        try (EmbeddedRedis first = start(data, "groups = 2");
                Jedis writer = clientOf(first)) {
            writer.set(LAST, "kept");
        }

        SettingsRefused refused = assertThrows(SettingsRefused.class, () -> start(data, "groups = 1"));

        assertTrue(
                String.valueOf(refused.getMessage())
                        .startsWith("uitto-redis.groups is 1 on this node, but the keys are in 2 groups"),
                refused::toString);
        try (EmbeddedRedis again = start(data, "groups = 2");
                Jedis reader = clientOf(again)) {
            assertEquals("kept", reader.get(LAST));
        }
    }

    @Test
    void treatsDataWithoutAGroupCountAsOneGroup() {
        CommandRunner older = new CommandRunner();
        older.run("SET", LAST, "kept");

        assertEquals(Reply.ONE, older.run(InternalCommands.groups(3)));
    }

    @Test
    void requiresClusterMode(@TempDir Path data) {
        SettingsRefused refused = assertThrows(SettingsRefused.class, () -> start(data, "groups = 2, cluster = off"));

        assertTrue(String.valueOf(refused.getMessage()).contains("can't be off"), refused::toString);
    }
}
