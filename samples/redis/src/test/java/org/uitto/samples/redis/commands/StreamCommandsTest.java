package org.uitto.samples.redis.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StreamCommandsTest {
    private final CommandRunner redis = new CommandRunner();

    private String lines(String... command) {
        return redis.show(command).replace('\n', ' ');
    }

    @Test
    void givesEachEntryAHigherId() {
        assertEquals("1700000000000-0", redis.show("XADD", "s", "*", "a", "1"));
        assertEquals("1700000000000-1", redis.show("XADD", "s", "*", "a", "2"));
        assertEquals("1700000000001-0", redis.advance(1).show("XADD", "s", "*", "a", "3"));
        assertEquals("1800000000000-7", redis.show("XADD", "s", "1800000000000-7", "a", "4"));
        assertEquals("1800000000000-8", redis.show("XADD", "s", "1800000000000-*", "a", "5"));
        assertEquals("1800000000000-9", redis.show("XADD", "s", "*", "a", "6"));
        assertEquals("1900000000000-0", redis.show("XADD", "s", "1900000000000-*", "a", "7"));
        assertEquals("0-1", redis.show("XADD", "t", "0-*", "a", "8"));
        assertEquals("7", redis.show("XLEN", "s"));
        redis.checkSnapshot();
    }

    @ParameterizedTest
    @CsvSource({
        "XADD s 5-5 a 1, ERR The ID specified in XADD is equal or smaller than the target stream top item",
        "XADD s 4-* a 1, ERR The ID specified in XADD is equal or smaller than the target stream top item",
        "XADD s 0-0 a 1, ERR The ID specified in XADD must be greater than 0-0",
        "XADD s 0-0 a, ERR wrong number of arguments for 'xadd' command",
        "XADD s NOMKSTREAM * a, ERR wrong number of arguments for 'xadd' command",
        "XADD s 5-x a 1, ERR Invalid stream ID specified as stream command argument",
        "XADD s MAXLEN -1 * a 1, ERR The MAXLEN argument must be >= 0.",
        "XRANGE s (- +, ERR Invalid stream ID specified as stream command argument",
        "XRANGE s - (0-0, ERR invalid end ID for the interval",
        "XRANGE s (18446744073709551615-18446744073709551615 +, ERR invalid start ID for the interval",
        "XREAD STREAMS s, ERR wrong number of arguments for 'xread' command",
        "XREAD NOACK STREAMS s 0, ERR The NOACK option is only supported by XREADGROUP. You called XREAD instead.",
        "XREADGROUP GROUP g c STREAMS s >, NOGROUP No such key 's' or consumer group 'g' in XREADGROUP with GROUP option",
        "XREAD BLOCK -1 STREAMS s 0, ERR timeout is negative",
        "XGROUP CREATE none g $, ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to"
                + " use the MKSTREAM option to create an empty stream automatically.",
        "XGROUP HELP x, ERR wrong number of arguments for 'xgroup|help' command",
        "XPENDING s g, NOGROUP No such key 's' or consumer group 'g'",
        "XINFO STREAM none, ERR no such key",
        "XSETID s 5-4, ERR The ID specified in XSETID is smaller than the target stream top item",
        "GET s, WRONGTYPE Operation against a key holding the wrong kind of value"
    })
    void returnsTheErrorMessagesOfRedis(String command, String expected) {
        redis.run("XADD", "s", "5-5", "a", "0");

        assertEquals(expected, redis.show(command.split(" ")));
        assertEquals("1", redis.show("XLEN", "s"));
    }

    @Test
    void rejectsInvalidTrimOptions() {
        assertEquals(
                "ERR syntax error, LIMIT cannot be used without the special ~ option",
                redis.show("XTRIM", "s", "MAXLEN", "1", "LIMIT", "30"));
        assertEquals(
                "ERR syntax error, LIMIT cannot be used without specifying a trimming strategy",
                redis.show("XADD", "s", "LIMIT", "30", "*", "a", "1"));
        assertEquals(
                "ERR syntax error, MAXLEN and MINID options at the same time are not compatible",
                redis.show("XADD", "s", "MAXLEN", "1", "MINID", "1", "*", "a", "1"));
        assertEquals("0", redis.show("EXISTS", "s"));
    }

    @Test
    void approximateTrimmingRemovesWholeNodes() {
        redis.run("CONFIG", "SET", "stream-node-max-entries", "10");
        for (int i = 0; i < 100; i++) {
            redis.run("XADD", "s", "*", "a", "b");
        }

        redis.run("XADD", "s", "MAXLEN", "~", "55", "LIMIT", "30", "*", "a", "b");
        assertEquals("71", redis.show("XLEN", "s"));
        redis.run("XADD", "s", "MAXLEN", "~", "55", "LIMIT", "30", "*", "a", "b");
        assertEquals("62", redis.show("XLEN", "s"));
        assertEquals("7", redis.show("XTRIM", "s", "MAXLEN", "=", "55"));
        assertEquals("54", redis.show("XTRIM", "s", "MINID", "1700000000000-101"));
        assertEquals("1700000000000-101 a b", lines("XRANGE", "s", "-", "+"));
        redis.checkSnapshot();
    }

    @Test
    void readsRangesInBothDirectionsAfterRandomDeletes() {
        Random random = new Random(7);
        redis.run("CONFIG", "SET", "stream-node-max-entries", "7");
        List<Integer> ids = new ArrayList<>();
        for (int i = 1; i <= 200; i++) {
            redis.run("XADD", "s", i + "-0", "n", Integer.toString(i), i % 3 == 0 ? "three" : "other", "x");
            ids.add(i);
        }
        while (!ids.isEmpty()) {
            Integer deleted = ids.remove(/* index */ random.nextInt(ids.size()));
            assertEquals("1", redis.show("XDEL", "s", deleted + "-0"));
            int start = random.nextInt(220);
            int end = random.nextInt(220);
            List<String> expected = new ArrayList<>();
            ids.stream()
                    .filter(id -> id > start && id <= end)
                    .forEach(id -> expected.add(id + "-0 n " + id + (id % 3 == 0 ? " three x" : " other x")));

            assertEquals(String.join(" ", expected), lines("XRANGE", "s", "(" + start + "-0", Integer.toString(end)));
            Collections.reverse(expected);
            assertEquals(
                    String.join(" ", expected.subList(0, Math.min(3, expected.size()))),
                    lines("XREVRANGE", "s", Integer.toString(end), "(" + start + "-0", "COUNT", "3"));
        }
        assertEquals("0", redis.show("XLEN", "s"));
        assertEquals(
                "200-0", redis.show("XINFO", "STREAM", "s").lines().toList().get(7));
        redis.checkSnapshot();
    }

    @Test
    void aBlockedReadReturnsNewEntries() {
        redis.run("XADD", "two", "1-1", "a", "old");
        CommandRunner.Client waiting = redis.client().ask("XREAD", "BLOCK", "0", "STREAMS", "one", "two", "$", "$");
        assertEquals(true, waiting.reply().isEmpty());

        redis.run("SET", "one", "of another type");
        redis.run("DEL", "one");
        redis.run("XADD", "two", "1-2", "a", "new");

        assertEquals("two\n1-2\na\nnew", CommandRunner.show(waiting.reply().orElseThrow()));
        assertEquals("", redis.show("XREAD", "BLOCK", "5", "STREAMS", "two", "1-2"));
        assertEquals("two 1-2 a new", lines("XREAD", "STREAMS", "one", "two", "0", "1-1"));
    }
}
