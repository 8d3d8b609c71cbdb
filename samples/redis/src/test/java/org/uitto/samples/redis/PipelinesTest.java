package org.uitto.samples.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Batches and internal size limits are invisible to the clients of a single node. */
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // Set before the first test.
@Tag("thorough")
class PipelinesTest {
    private EmbeddedRedis redis;
    private RawClient client;

    @BeforeAll
    void start(@TempDir Path data) {
        redis = EmbeddedRedis.start(
                ConfigFactory.parseString("uitto-redis.max-request-bytes = 12 MiB")
                        .withFallback(EmbeddedRedis.single(data)),
                EmbeddedRedis.LOOPBACK,
                0);
        client = new RawClient(redis.uri());
    }

    @AfterAll
    void stop() {
        client.close();
        redis.close();
    }

    @Test
    void repliesAsRedisDoes(@TempDir Path folder) throws Exception {
        PipelineComparison.run(redis.uri(), redis.uri(), folder, LongStream.of(1));
    }

    @Test
    @Tag("long")
    void repliesAsRedisDoesForManySeeds(@TempDir Path folder) throws Exception {
        PipelineComparison.run(redis.uri(), redis.uri(), folder, LongStream.range(10, 30));
    }

    @Test
    void keepsTheOrderWhenScriptsWriteMoreThanOneEventHolds() {
        client.call("SET", "template", "x".repeat(100_000));
        List<List<?>> commands = new ArrayList<>(Collections.nCopies(
                128, List.of("EVAL", "return redis.call('set', 'copy', redis.call('get', 'template'))", 0)));
        commands.add(List.of("RENAME", "template", "old"));

        assertEquals(Collections.nCopies(129, "OK"), client.pipeline(commands));
    }

    @Test
    void timeIncreasesWithEveryCall() {
        List<List<?>> commands = IntStream.range(0, 300)
                .<List<?>>mapToObj(
                        i -> i % 100 > 90 ? List.of("TIME") : List.of("EVAL", "return redis.call('time')", 0))
                .toList();

        List<Long> micros = client.pipeline(commands).stream()
                .map(reply -> reply.split("\\D+", -1))
                .map(parts -> Long.parseLong(parts[1]) * 1_000_000 + Long.parseLong(parts[2]))
                .toList();

        assertEquals(micros.stream().distinct().sorted().toList(), micros);
    }

    @Test
    void aKeyExpiresDuringASlowScriptOfItsPipeline() {
        String wait =
                "local function now() local t = redis.call('time') return t[1] + t[2] / 1e6 end local start = now() while now() < start + 0.05 do end";

        assertEquals(
                List.of("OK", "null", "0"),
                client.pipeline(List.of(
                        List.of("SET", "lock", 1, "PX", 10), List.of("EVAL", wait, 0), List.of("EXISTS", "lock"))));
    }

    @Test
    void aSubscriberGetsEveryMessageAfterItsSubscription() {
        try (RawClient subscriber = new RawClient(redis.uri())) {
            subscriber.pipeline(List.of(List.of("PUBLISH", "news", "early"), List.of("SUBSCRIBE", "news")));

            client.call("EVAL", "for n = 0, 11999 do redis.call('publish', 'news', n) end", 0);

            assertEquals(
                    IntStream.range(0, 12_000)
                            .mapToObj(n -> "[message, news, " + n + "]")
                            .toList(),
                    subscriber.read(12_000));
        }
    }

    @Test
    void restoresAKeyAboveTheDefaultLimitOfTheRuntime() {
        client.call("SETRANGE", "large", 11_000_000, "x");

        assertEquals("OK", client.call("RESTORE", "moved", 0, client.call("DUMP", "large")));
        assertEquals("11000001", client.call("STRLEN", "moved"));
        assertEquals("2", client.call("DEL", "large", "moved"));
    }

    @Test
    void aCommandAboveTheLimitGetsAnErrorAndAbortsItsTransaction() {
        List<String> replies = client.pipeline(List.of(
                List.of("MULTI"),
                List.of("RESTORE", "k", 0, "x".repeat(13_000_000), "REPLACE"),
                List.of("EXEC"),
                List.of("PING")));

        assertTrue(
                replies.get(1).matches("-ERR .* 13000016 bytes.* 12582912.*uitto-redis.max-request-bytes.*"),
                replies.get(1));
        assertTrue(replies.get(2).startsWith("-EXECABORT"), replies.get(2));
        assertEquals("PONG", replies.get(3));
    }
}
