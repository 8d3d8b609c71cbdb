package org.uitto.samples.redis.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.samples.redis.CountingBlockContext;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.Keyspace;
import scala.concurrent.BlockContext;

/** A request whose arguments multiply its cost ends at a limit, without an effect. */
@Timeout(120)
class RequestBudgetTest {
    private static final CommandTable COMMANDS = CommandTable.ofKeyspace();
    private static final Keyspace STATE = populate();

    private record Limits(Duration time, long bytes) {}

    private static Keyspace populate() {
        ExecutionContext context = new ExecutionContext(COMMANDS, Keyspace.EMPTY, 1, 0);
        String numbers = IntStream.range(0, 20_000).mapToObj(i -> " " + i).collect(Collectors.joining());
        for (String command : List.of(
                "SADD set" + numbers,
                "HSET hash f v",
                "ZADD scores 1 m",
                "XADD stream 1" + numbers,
                "XGROUP CREATE stream g 0",
                "SET text <a>",
                "SETRANGE short 2000 a",
                "SET <aaaa> 1")) {
            context.run(parse(command));
        }
        return context.state();
    }

    /** Splits a command, after repeating the text in angle brackets 100,000 times. */
    private static List<Bytes> parse(String command) {
        String expanded = Pattern.compile("<(.*?)>")
                .matcher(command)
                .replaceAll(part -> part.group(1).repeat(100_000));
        return Arrays.stream(expanded.split(" ")).map(Bytes::of).toList();
    }

    private static void assertRefused(Limits limits, Function<ExecutionContext, Reply> request, String reason) {
        ExecutionContext context = new ExecutionContext(COMMANDS, STATE, 1, 0);
        context.budget().limit(limits.time, limits.bytes);

        String error =
                assertInstanceOf(Reply.Error.class, request.apply(context)).text();

        assertTrue(error.contains(reason), error);
        assertSame(STATE, context.state());
        assertEquals(List.of(), context.changes());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SRANDMEMBER set -10000000",
                "HRANDFIELD hash -10000000 WITHVALUES",
                "ZRANDMEMBER scores -10000000",
                "MGET< text>",
                "SORT set< GET #> STORE sorted",
                "XREAD STREAMS< stream>< 0>",
                "XCLAIM stream g c 0< 1> FORCE",
                "LCS short short",
                "SETRANGE text 60000000 a"
            })
    void endsAtTheMemoryLimit(String command) {
        assertRefused(new Limits(Duration.ofHours(1), 1 << 20), context -> context.run(parse(command)), "memory limit");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KEYS *<a>b",
                "SCAN 0 COUNT 99 MATCH *[<b>]",
                "SUNIONSTORE all< set>",
                "SINTER< set>",
                "ZUNION 100000< set>",
                "ZINTERCARD 100000< set>",
                "BITOP XOR all< text>",
                "SORT set BY <aaaa>*"
            })
    void endsAtTheTimeLimit(String command) {
        assertRefused(
                new Limits(Duration.ofMillis(50), Long.MAX_VALUE),
                context -> context.run(parse(command)),
                "time limit");
    }

    @Test
    void theCommandsOfATransactionShareOneLimit() {
        assertRefused(
                new Limits(Duration.ofHours(1), 1 << 20),
                context -> context.runAll(Collections.nCopies(20, parse("GETSET text <b>"))),
                "EXECABORT");
    }

    @Test
    void aSlowReplayReleasesTheEventLoop() {
        CountingBlockContext loop = new CountingBlockContext();
        ExecutionContext follower = new ExecutionContext(COMMANDS, STATE, 1, 0);

        BlockContext.withBlockContext(loop, () -> {
            follower.replay(new ExecutionContext.Change(0, false, 0, parse("SORT set LIMIT 0 1 STORE best")));
            return follower;
        });

        assertEquals(1, loop.releases());
    }

    @Test
    void aDumpCountsWithTheSizeOfItsElements() {
        Reply.Bulk dump = (Reply.Bulk) new ExecutionContext(COMMANDS, STATE, 1, 0).run(parse("DUMP set"));
        List<Bytes> restore = List.of(Bytes.of("RESTORE"), Bytes.of("copy"), Bytes.of(0), dump.value());

        assertRefused(new Limits(Duration.ofHours(1), 1 << 20), context -> context.run(restore), "memory limit");
    }
}
