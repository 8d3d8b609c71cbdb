package org.uitto.samples.redis.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.samples.redis.protocol.Reply;

class StringCommandsTest {
    private final CommandRunner redis = new CommandRunner();

    @Test
    void setHonorsNxAndExpiry() {
        assertEquals(Reply.OK, redis.run("SET", "lock", "mine", "NX", "PX", "100"));
        assertEquals(Reply.NULL, redis.run("SET", "lock", "yours", "NX", "PX", "100"));
        assertEquals("mine", redis.show("get", "lock"));

        redis.advance(100);

        assertEquals(Reply.OK, redis.run("SET", "lock", "yours", "NX", "PX", "100"));
        assertEquals("100", redis.show("pttl", "lock"));
        redis.checkSnapshot();
    }

    @Test
    void returnsTheErrorMessagesOfRedis() {
        redis.run("SET", "text", "a");
        redis.run("SET", "most", Long.toString(Long.MAX_VALUE));

        assertEquals("ERR value is not an integer or out of range", redis.show("INCR", "text"));
        assertEquals("ERR increment or decrement would overflow", redis.show("INCR", "most"));
        assertEquals("ERR syntax error", redis.show("SET", "text", "b", "NX", "XX"));
        assertEquals("ERR invalid expire time in 'set' command", redis.show("SET", "text", "b", "EX", "0"));
        assertEquals("ERR wrong number of arguments for 'get' command", redis.show("GET"));
        assertEquals("ERR unknown command 'NONE', with args beginning with: 'a' ", redis.show("NONE", "a"));
        assertEquals("a", redis.show("GET", "text"));
    }

    @Test
    void addsDecimalsExactly() {
        assertEquals("0.1", redis.show("INCRBYFLOAT", "sum", "0.1"));
        assertEquals("0.3", redis.show("INCRBYFLOAT", "sum", "0.2"));
        assertEquals("17179869185.5", redis.show("INCRBYFLOAT", "sum", "17179869185.2"));
        assertEquals("ERR value is not a valid float", redis.show("INCRBYFLOAT", "sum", "1e999999999"));
    }

    @Test
    void acceptsExtremeIndexesAndCounts() {
        redis.run("RPUSH", "list", "a", "b", "c");

        assertEquals("b\nc", redis.show("LRANGE", "list", "1", Long.toString(Long.MAX_VALUE)));
        assertEquals("OK", redis.show("LTRIM", "list", "1", Long.toString(Long.MAX_VALUE)));
        assertEquals("2", redis.show("LLEN", "list"));
        assertEquals("0", redis.show("LREM", "list", Long.toString(Long.MIN_VALUE), "a"));
        assertEquals("1", redis.show("LREM", "list", Long.toString(Long.MIN_VALUE), "b"));
    }

    @ParameterizedTest
    @CsvSource({
        "GETRANGE t 1 9223372036854775807, bc",
        "GETRANGE t 0 -9, a",
        "GETRANGE t 4294967296 -1, ''",
        "GETRANGE t 9223372036854775807 9223372036854775807, ''",
        "BITCOUNT t, 10",
        "BITCOUNT t 0 -9, 3",
        "BITCOUNT t -1 -9, 0",
        "BITCOUNT t 2305843009213693952 -1, 0",
        "BITPOS t 1 1, 9"
    })
    void handlesOutOfRangeOffsets(String command, String expected) {
        redis.run("SET", "t", "abc");

        assertEquals(expected, redis.show(command.split(" ")));
    }
}
