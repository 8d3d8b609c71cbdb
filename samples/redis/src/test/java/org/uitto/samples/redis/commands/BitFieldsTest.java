package org.uitto.samples.redis.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BitFieldsTest {
    private final CommandRunner redis = new CommandRunner();

    @ParameterizedTest
    @CsvSource({
        "BITFIELD b, ''",
        "BITFIELD b SET i8 0 255 SET i8 0 100 GET i8 0, 0 -1 100",
        "BITFIELD b SET u8 #2 66 GET u4 16 GET u5 #4, 0 4 4",
        "BITFIELD b SET i64 3 -9223372036854775808 GET i64 3 GET u1 3, 0 -9223372036854775808 1",
        "BITFIELD b INCRBY u8 0 300 OVERFLOW SAT INCRBY u8 0 300 INCRBY u8 0 -300, 44 255 0",
        "BITFIELD b OVERFLOW SAT INCRBY i8 0 127 INCRBY i8 0 1 INCRBY i8 0 -300, 127 127 -128",
        "BITFIELD b OVERFLOW SAT INCRBY i64 0 9223372036854775807 INCRBY i64 0 1, 9223372036854775807 9223372036854775807",
        "BITFIELD b INCRBY i64 0 9223372036854775807 INCRBY i64 0 1, 9223372036854775807 -9223372036854775808",
        "BITFIELD b OVERFLOW SAT SET u63 0 -1 GET u63 0, 0 9223372036854775807",
        "BITFIELD b SET i5 0 1 OVERFLOW FAIL INCRBY i5 0 15 GET i5 0, 0  1",
        "BITFIELD_RO b GET u8 0, 0"
    })
    void holdsNumbersOfAnyWidth(String command, String expected) {
        assertEquals(expected, redis.lines(command));
        redis.checkSnapshot();
    }

    @ParameterizedTest
    @CsvSource({
        "BITFIELD b GET u64 0, ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.",
        "BITFIELD b GET i8 -1, ERR bit offset is not an integer or out of range",
        "BITFIELD b GET u8 #99999999999, ERR bit offset is not an integer or out of range",
        "BITFIELD b OVERFLOW NONE, ERR Invalid OVERFLOW type specified",
        "BITFIELD b SET u8 0, ERR syntax error",
        "BITFIELD_RO b SET u8 0 1, ERR BITFIELD_RO only supports the GET subcommand"
    })
    void returnsTheErrorMessagesOfRedis(String command, String expected) {
        assertEquals(expected, redis.lines(command));
        assertEquals("0", redis.show("EXISTS", "b"));
    }

    @Test
    void leavesNeighboringBitsUnchanged() {
        redis.run("SET", "b", "abcdef");

        assertEquals("9782", redis.lines("BITFIELD b SET u16 12 1"));

        assertEquals("a`\0\u0014ef", redis.show("GET", "b"));
    }
}
