package org.uitto.samples.redis.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.samples.redis.BlockingCalls;
import org.uitto.samples.redis.EmbeddedRedis;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.util.SafeEncoder;

/** The commands that the node answers itself, such as {@code CLIENT}, {@code CONFIG} and {@code INFO}. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // Set before the first test.
class ServerCommandsTest {
    private static final int TIMEOUT_MILLIS = 60_000;

    private EmbeddedRedis redis;
    private Jedis client;

    @BeforeAll
    void start(@TempDir Path data) {
        redis = EmbeddedRedis.start(data);
        client = new Jedis(redis.uri(), TIMEOUT_MILLIS);
    }

    @AfterAll
    void stop() {
        client.close();
        redis.close();
    }

    /** Returns the reply as Jedis decodes it, or the text of an error. */
    private Object ask(String command) {
        List<String> words = Arrays.asList(command.split(" "));
        try {
            return SafeEncoder.encodeObject(client.sendCommand(
                    () -> SafeEncoder.encode(words.getFirst()),
                    words.stream().skip(1).toArray(String[]::new)));
        } catch (JedisDataException refused) {
            return String.valueOf(refused.getMessage());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "CLIENT KILL, ERR wrong number of arguments for 'client|kill' command",
        "CLIENT KILL ID 10 more, ERR syntax error",
        "CLIENT KILL ID 0, ERR client-id should be greater than 0",
        "CLIENT KILL USER nobody, ERR No such user 'nobody'",
        "CLIENT KILL SKIPME perhaps, ERR syntax error",
        "CLIENT LIST ID x, ERR client-id should be greater than 0",
        "CLIENT NONE, ERR unknown subcommand 'NONE'. Try CLIENT HELP.",
        "CONFIG SET maxmemory, ERR wrong number of arguments for 'config|set' command",
        "CONFIG SET maxmemory 1gb maxmemory 2gb, ERR CONFIG SET failed (possibly related to argument 'maxmemory') - duplicate parameter",
        "CONFIG SET maxmemory-policy allkeys-lru, ERR CONFIG SET failed (possibly related to argument 'maxmemory-policy') - can't set immutable config",
        "COMMAND LIST FILTERBY, ERR syntax error",
        "COMMAND DOCS, ERR unknown subcommand 'DOCS'. Try COMMAND HELP.",
        "CLUSTER SLOTS, ERR This instance has cluster support disabled"
    })
    void returnsTheErrorMessagesOfRedis(String command, String expected) {
        assertEquals(expected, ask(command));
    }

    @Test
    void acceptsTheCurrentValueOfAnImmutableSetting() {
        assertEquals("OK", ask("CONFIG SET maxmemory-policy noeviction"));
        assertEquals(List.of("maxmemory-policy", "noeviction"), ask("CONFIG GET maxmemory-policy"));
    }

    @Test
    void supportsHelpAndCommandIntrospection() {
        assertTrue(ask("CLIENT HELP").toString().contains("UNBLOCK"));
        assertTrue(ask("OBJECT HELP").toString().contains("ENCODING"));
        assertEquals(List.of("config|resetstat", "config|set"), ask("COMMAND LIST FILTERBY PATTERN config|*set*"));
        assertEquals(List.of("key"), ask("COMMAND GETKEYS XGROUP CREATE key group $"));
    }

    @Test
    void describesClientsAsRedisDoes() {
        Object id = ask("CLIENT ID");
        String fields =
                "id=" + id + " addr=\\S+ laddr=\\S+ fd=\\d+ name= age=\\d+ idle=\\d+ flags=N db=0 sub=0 psub=0 ssub=0"
                        + " multi=-1 qbuf=\\d+ qbuf-free=\\d+ argv-mem=\\d+ multi-mem=0 rbs=\\d+ rbp=\\d+ obl=0 oll=0 omem=\\d+"
                        + " tot-mem=\\d+ events=r cmd=client\\|list user=default redir=-1 resp=\\d lib-name=.*\n";
        try (Jedis other = new Jedis(redis.uri(), TIMEOUT_MILLIS)) {
            other.ping();

            String list = ask("CLIENT LIST ID " + id).toString();

            assertTrue(list.matches(fields), list);
            assertEquals(2, ask("CLIENT LIST TYPE normal").toString().lines().count());
        }
    }

    @Test
    void infoHasTheFieldsThatDashboardsUse() {
        String usual = client.info();

        for (String name : List.of(
                "tcp_port:" + redis.uri().getPort(),
                "used_memory_human:",
                "instantaneous_ops_per_sec:",
                "rdb_last_bgsave_status:ok",
                "used_cpu_user:",
                "connected_slaves:0")) {
            assertTrue(usual.contains("\r\n" + name), () -> name + " is missing in " + usual);
        }
        assertFalse(usual.contains("cmdstat_"), usual);
        assertTrue(client.info("all").contains("\r\ncmdstat_info:calls="));
        assertTrue(client.info("cpu").startsWith("# CPU\r\nused_cpu_sys:"));
        assertEquals("", client.info("sentinel"));
    }

    @Test
    void countsCallsAndErrors() {
        ask("CONFIG RESETSTAT");

        ask("MULTI");
        ask("SET a 1");
        ask("EXEC");
        ask("CLIENT KILL ID 0");
        ask("SET a");

        String calls = client.info("commandstats").replaceAll("usec=\\d+,usec_per_call=[\\d.]+,", "");
        assertTrue(calls.contains("cmdstat_exec:calls=1,rejected_calls=0,failed_calls=0"), calls);
        assertTrue(calls.contains("cmdstat_set:calls=1,rejected_calls=1,failed_calls=0"), calls);
        assertTrue(calls.contains("cmdstat_client|kill:calls=1,rejected_calls=0,failed_calls=1"), calls);
        assertTrue(client.info("errorstats").contains("errorstat_ERR:count=2"));
    }

    @Test
    void supportsBgsaveAndLastsave() {
        assertEquals("Background saving started", ask("BGSAVE"));
        assertTrue((long) ask("LASTSAVE") > 1_700_000_000);
    }

    @Test
    void countsHitsMissesAndExpiredKeys() throws InterruptedException {
        ask("FLUSHALL");
        ask("CONFIG RESETSTAT");
        ask("MSET a 1 b 2");
        ask("MGET a b c");
        ask("PEXPIRE a 1");
        await().until(() -> client.dbSize() <= 1);

        assertEquals(
                List.of("expired_keys:1", "keyspace_hits:2", "keyspace_misses:1"),
                client.info("stats")
                        .lines()
                        .filter(line -> line.matches("(expired|keyspace)_.*"))
                        .toList());
    }

    @Test
    void logsSlowCommandsWithoutPasswords() {
        ask("CLIENT SETNAME reporter");
        ask("CONFIG SET slowlog-log-slower-than 0 slowlog-max-len 2");
        ask("AUTH default secret");
        ask("SET slow " + "x".repeat(130));
        ask("CONFIG SET slowlog-log-slower-than -1");

        client.clientSetname("");
        var entries = client.slowlogGet();

        assertEquals(
                List.of(
                        List.of("SET", "slow", "x".repeat(128) + "... (2 more bytes)"),
                        List.of("AUTH", "(redacted)", "(redacted)")),
                entries.stream().map(entry -> entry.getArgs()).toList());
        assertEquals("reporter", entries.getFirst().getClientName());
        assertEquals("OK", ask("SLOWLOG RESET"));
        assertEquals(0L, ask("SLOWLOG LEN"));
    }

    @Test
    void recordsLatencySpikes() {
        ask("CONFIG RESETSTAT");
        ask("MSET one " + "ab".repeat(1000) + " other " + "ba".repeat(1000));
        ask("CONFIG SET latency-monitor-threshold 1");
        ask("LCS one other LEN");
        ask("CONFIG SET latency-monitor-threshold 0");

        assertTrue(client.latencyLatest().containsKey("command"));
        assertTrue(
                ask("LATENCY HISTOGRAM lcs").toString().matches("\\[lcs, \\[calls, 1, histogram_usec, \\[\\d+, 1]]]"));
        assertEquals(1L, ask("LATENCY RESET command"));
        assertEquals(List.of(), ask("LATENCY HISTORY command"));
    }

    @Test
    void refusesCommandsDuringALongScriptUntilItIsKilled() throws InterruptedException {
        ask("CONFIG SET busy-reply-threshold 1");
        CompletableFuture<String> failure = BlockingCalls.call(() -> {
            try (Jedis other = new Jedis(redis.uri(), TIMEOUT_MILLIS)) {
                return assertThrows(JedisDataException.class, () -> other.eval("while true do end"))
                        .toString();
            }
        });
        await().pollInterval(Duration.ofMillis(1)).until(() -> !ask("PING").equals("PONG"));

        assertEquals("OK", ask("MULTI"));
        assertTrue(ask("EXEC").toString().startsWith("EXECABORT Transaction discarded because of: BUSY"));
        assertEquals("OK", ask("SCRIPT KILL"));

        assertTrue(failure.join().contains("Script killed"), failure::join);
        assertEquals("OK", ask("CONFIG SET busy-reply-threshold 5000"));
    }
}
