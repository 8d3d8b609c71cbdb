package org.uitto.samples.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.tools.commandline.SettingsRefused;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.exceptions.JedisDataException;

/** Lua scripts on a single node. */
@Timeout(300)
class ScriptsTest {
    private static final int TIMEOUT_MILLIS = 120_000;

    private static EmbeddedRedis start(Path data, String settings) {
        return EmbeddedRedis.start(
                ConfigFactory.parseString(settings).atKey("uitto-redis").withFallback(EmbeddedRedis.single(data)),
                EmbeddedRedis.LOOPBACK,
                0);
    }

    private static void assertFails(String reason, Executable command) {
        String message =
                String.valueOf(assertThrows(JedisDataException.class, command).getMessage());
        assertTrue(message.contains(reason), message);
    }

    @Test
    void runsScriptsAndKeepsTheirEffects(@TempDir Path data) throws Exception {
        String digest;
        try (EmbeddedRedis redis = start(data, "scripts.time-limit = 5 s");
                Jedis client = new Jedis(redis.uri(), TIMEOUT_MILLIS);
                Jedis worker = new Jedis(redis.uri(), TIMEOUT_MILLIS)) {
            client.set("lock", "ann");
            assertEquals(
                    1L,
                    client.eval(
                            "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0",
                            1,
                            "lock",
                            "ann"));
            assertFails("not allowed from script", () -> client.eval("return redis.call('multi')"));
            assertEquals(List.of("a"), client.commandGetKeys("eval", "return 1", "1", "a", "b"));

            digest = client.scriptLoad("return redis.call('incrby', KEYS[1], ARGV[1])");
            Transaction transaction = client.multi();
            transaction.evalsha(digest, 1, "count", "2");
            transaction.eval("redis.call('del', 'count') return string.rep('a', 2^30)");
            transaction.evalsha(digest, 1, "count", "3");
            List<Object> replies = transaction.exec();
            assertTrue(replies.get(1).toString().contains("memory limit"), replies.toString());
            assertEquals(5L, replies.get(2));

            CompletableFuture<List<String>> job =
                    CompletableFuture.supplyAsync(() -> worker.blpop(0, "jobs"), task -> new Thread(task).start());
            await().until(() -> client.info("clients").contains("blocked_clients:1"));
            assertEquals(
                    2L,
                    client.eval("redis.call('rpush', 'jobs', 'first') return redis.call('lpush', 'jobs', 'urgent')"));
            assertEquals(List.of("jobs", "urgent"), job.get());

            assertFails(
                    "bytes of write commands",
                    () -> client.eval("for i = 1, 9 do redis.call('set', 'large', ('a'):rep(2^20) .. i) end"));
            assertFalse(client.exists("large"));
        }

        try (EmbeddedRedis redis = start(data, "scripts.time-limit = 5 s");
                Jedis client = new Jedis(redis.uri(), TIMEOUT_MILLIS)) {
            assertEquals(6L, client.evalsha(digest, 1, "count", "1"));
        }
    }

    @Test
    @Tag("thorough")
    void aScriptStaysWithinItsGroup(@TempDir Path data) {
        try (EmbeddedRedis redis = start(data, "groups = 3");
                Jedis client = new Jedis(redis.uri(), TIMEOUT_MILLIS)) {
            String digest = client.scriptLoad("return redis.call('incr', KEYS[1] .. ARGV[1])");

            assertEquals(1L, client.evalsha(digest, 1, "{foo}", ":count"));
            assertEquals(1L, client.evalsha(digest, 1, "{bar}", ":count"));
            assertEquals("1", client.get("{foo}:count"));
            assertFails("non local key", () -> client.eval("return redis.call('set', 'bar', 1)", 1, "foo"));
            assertFails("CROSSSLOT", () -> client.eval("return 1", 2, "foo", "bar"));

            client.scriptFlush();
            assertFails("NOSCRIPT", () -> client.evalsha(digest, 1, "{foo}", ":count"));
        }
    }

    @Test
    void refusesATimeLimitAboveTheRequestTimeout(@TempDir Path data) {
        String message =
                String.valueOf(assertThrows(SettingsRefused.class, () -> start(data, "scripts.time-limit = 60 s"))
                        .getMessage());

        assertTrue(message.contains("uitto-redis.scripts.time-limit"), message);
    }
}
