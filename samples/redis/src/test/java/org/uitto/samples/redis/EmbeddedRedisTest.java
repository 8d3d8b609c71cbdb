package org.uitto.samples.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.tools.commandline.SettingsRefused;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.exceptions.JedisDataException;

/** The Redis service embedded in a test's process. samples/redis/manual.md quotes the first test. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // Set before the first test.
class EmbeddedRedisTest {
    /** The clients' default of 2 s is too short for a busy machine. */
    private static final int TIMEOUT_MILLIS = 60_000;

    private EmbeddedRedis redis;

    @BeforeAll
    void start(@TempDir Path data) {
        var settings = ConfigFactory.parseString(
                "uitto-redis.max-request-bytes = 8 MiB, uitto-redis { password = secret, max-output-bytes = 1 MiB }");
        redis = EmbeddedRedis.start(settings.withFallback(EmbeddedRedis.single(data)), EmbeddedRedis.LOOPBACK, 0);
    }

    @AfterAll
    void stop() {
        redis.close();
    }

    @BeforeEach
    void clear() {
        try (Jedis client = client()) {
            client.flushAll();
        }
    }

    private Jedis client() {
        URI uri = redis.uri();
        return new Jedis(URI.create("redis://:secret@" + uri.getHost() + ":" + uri.getPort()), TIMEOUT_MILLIS);
    }

    @Test
    @SuppressWarnings("HidingField") // Matches the code in samples/redis/manual.md.
    void keepsItsDataAcrossARestart(@TempDir Path folder) {
        try (EmbeddedRedis redis = EmbeddedRedis.start(folder);
                RedisClient client = RedisClient.create(redis.uri())) {
            client.set("colour", "blue");
        }

        try (EmbeddedRedis again = EmbeddedRedis.start(folder);
                RedisClient client = RedisClient.create(again.uri())) {
            assertEquals("blue", client.get("colour"));
            assertEquals(-1, client.ttl("colour"));
        }
    }

    @Test
    void refusesAPortThatIsTaken(@TempDir Path other) {
        SettingsRefused refused = assertThrows(
                SettingsRefused.class,
                () -> EmbeddedRedis.start(
                        EmbeddedRedis.single(other),
                        EmbeddedRedis.LOOPBACK,
                        redis.uri().getPort()));

        assertTrue(String.valueOf(refused.getMessage()).contains("--port"), refused::getMessage);
    }

    @Test
    void abortsATransactionIfAWatchedKeyChanged() {
        try (Jedis client = client();
                Jedis other = client()) {
            client.set("stock", "1");
            client.watch("stock");
            other.decr("stock");
            Transaction late = client.multi();
            late.decr("stock");
            assertNull(late.exec());

            client.watch("stock");
            Transaction sale = client.multi();
            sale.incr("stock");
            sale.get("stock");
            assertEquals(List.of(1L, "1"), sale.exec());
        }
    }

    @Test
    void deliversMessagesToSubscribers() throws InterruptedException {
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        JedisPubSub listener = new JedisPubSub() {
            @Override
            public void onSubscribe(String channel, int count) {
                received.add("listens");
            }

            @Override
            public void onMessage(String channel, String message) {
                received.add(channel + ": " + message);
                unsubscribe();
            }
        };
        CompletableFuture<Void> listening = CompletableFuture.runAsync(() -> {
            try (Jedis client = client()) {
                client.subscribe(listener, "news");
            }
        });
        assertEquals("listens", received.poll(30, TimeUnit.SECONDS));

        try (Jedis client = client()) {
            assertEquals(1, client.publish("news", "good"));
        }

        assertEquals("news: good", received.poll(30, TimeUnit.SECONDS));
        listening.join();
    }

    @Test
    void servesBlockedClientsInOrder() throws InterruptedException {
        try (Jedis first = client();
                Jedis second = client();
                Jedis client = client()) {
            CompletableFuture<List<String>> one = BlockingCalls.call(() -> first.blpop(0, "jobs"));
            awaitBlocked(client, 1);
            CompletableFuture<List<String>> other = BlockingCalls.call(() -> second.blpop(0, "jobs"));
            awaitBlocked(client, 2);

            client.rpush("jobs", "a", "b", "c");

            assertEquals(List.of("jobs", "a"), one.join());
            assertEquals(List.of("jobs", "b"), other.join());
            assertEquals(List.of("c"), client.lrange("jobs", 0, -1));
            assertNull(first.blpop(0.01, "nothing"));
        }
    }

    private static void awaitBlocked(Jedis client, int count) {
        await().until(() -> client.info("clients").contains("blocked_clients:" + count));
    }

    @Test
    void returnsTheErrorMessagesOfRedis() {
        try (Jedis client = client()) {
            client.lpush("list", "a");

            var refused = assertThrows(JedisDataException.class, () -> client.get("list"));

            assertEquals("WRONGTYPE Operation against a key holding the wrong kind of value", refused.getMessage());
        }
        assertThrows(JedisDataException.class, () -> {
            try (RedisClient unauthenticated = RedisClient.create(redis.uri())) {
                unauthenticated.get("list");
            }
        });
    }

    @Test
    void answersPipelinedCommandsInOrder() throws IOException {
        assertEquals(
                "+OK\r\n+OK\r\n$1\r\n1\r\n+PONG\r\n:2\r\n*2\r\n$1\r\n2\r\n$-1\r\n+OK\r\n",
                exchange(
                        "AUTH secret\r\n*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\nGET a\r\nPING\r\nINCR \"a\"\r\nMGET a b\r\nQUIT\r\n"));
    }

    @Test
    void closesTheConnectionOnAProtocolError() throws IOException {
        assertEquals("-ERR Protocol error: expected '$', got 'x'\r\n", exchange("*1\r\nx"));
        assertEquals("-ERR Protocol error: invalid multibulk length\r\n", exchange("*none\r\n"));
        assertEquals("-ERR Protocol error: unauthenticated bulk length\r\n", exchange("*1\r\n$100000000\r\n"));
        assertEquals("-ERR Protocol error: unbalanced quotes in request\r\n", exchange("SET \"a\r\n"));
    }

    @Test
    void closesTheConnectionOfABrowser() throws IOException {
        assertEquals("+OK\r\n", exchange("AUTH secret\r\nPOST / HTTP/1.1\r\nHost: x\r\n\r\nSET page 1\r\n"));
        assertTrue(exchange("AUTH secret\r\nGET /\r\nHost: x\r\n\r\nSET page 1\r\n")
                .endsWith("$-1\r\n"));
        try (Jedis client = client()) {
            assertFalse(client.exists("page"));
        }
    }

    @Test
    void sendsAReplyLargerThanTheOutputLimit() {
        try (Jedis client = client()) {
            String large = "x".repeat(3 * 1024 * 1024);
            client.set("large", large);

            assertEquals(large, client.get("large"));
            assertEquals("PONG", client.ping());
        }
    }

    @Test
    void discardsTheQueueOfAnAbortedTransaction() {
        String large = "x".repeat(5 * 1024 * 1024);
        try (Jedis client = client();
                Jedis other = client()) {
            client.sendCommand(Protocol.Command.MULTI);
            client.sendCommand(Protocol.Command.SET, "a", large);
            assertTrue(other.clientList().contains("multi=1"));
            client.sendCommand(Protocol.Command.SET, "b", large);
            assertFalse(other.clientList().contains("multi=1"));
            var refused = assertThrows(JedisDataException.class, () -> client.sendCommand(Protocol.Command.EXEC));
            assertEquals(
                    "EXECABORT Transaction discarded because it has more than 8388608 bytes (uitto-redis.max-request-bytes).",
                    refused.getMessage());

            client.sendCommand(Protocol.Command.MULTI);
            assertThrows(JedisDataException.class, () -> client.sendCommand(Protocol.Command.GET));
            client.sendCommand(Protocol.Command.SET, "a", "b");
            assertFalse(other.clientList().contains("multi=1"));
            assertThrows(JedisDataException.class, () -> client.sendCommand(Protocol.Command.EXEC));
        }
    }

    @Test
    void clientKillFiltersByType() {
        try (Jedis client = client();
                Jedis other = client()) {
            other.ping();
            assertEquals(0L, client.sendCommand(Protocol.Command.CLIENT, "KILL", "TYPE", "master"));
            assertEquals(0L, client.sendCommand(Protocol.Command.CLIENT, "KILL", "TYPE", "replica"));
            assertEquals(0L, client.sendCommand(Protocol.Command.CLIENT, "KILL", "TYPE", "pubsub"));
            assertThrows(
                    JedisDataException.class,
                    () -> client.sendCommand(Protocol.Command.CLIENT, "KILL", "TYPE", "nobody"));
            assertEquals("PONG", other.ping());
        }
    }

    /** Sends {@code text} and returns all that the server sends until it closes the connection. */
    private String exchange(String text) throws IOException {
        try (Socket socket = new Socket(redis.uri().getHost(), redis.uri().getPort())) {
            socket.getOutputStream().write(text.getBytes(ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }
}
