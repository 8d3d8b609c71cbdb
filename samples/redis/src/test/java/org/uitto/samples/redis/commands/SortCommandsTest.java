package org.uitto.samples.redis.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.samples.redis.protocol.Bytes;

class SortCommandsTest {
    private final CommandRunner redis = new CommandRunner();

    @BeforeEach
    void fill() {
        redis.lines("RPUSH l 10 9 -1.5 9");
        redis.lines("SADD s b c a");
        redis.lines("ZADD z 1 y 2 x 3 w");
        redis.lines("MSET weight_a 3 weight_b 1 name_a Ann name_c Cid");
        redis.lines("HSET hash_a f 7");
    }

    @ParameterizedTest
    @CsvSource({
        "SORT l, -1.5 9 9 10",
        "SORT l DESC LIMIT 1 2, 9 9",
        "SORT l ALPHA, -1.5 10 9 9",
        "SORT l LIMIT 9223372036854775807 9223372036854775807, ''",
        "SORT l BY nothing, 10 9 -1.5 9",
        "SORT s, ERR One or more scores can't be converted into double",
        "SORT s BY weight_* GET # GET name_*, c Cid b  a Ann",
        "SORT s BY weight_* DESC ALPHA GET #, a b c",
        "SORT s ALPHA GET hash_*->f, 7  ",
        "SORT_RO z BY nothing DESC, w x y",
        "SORT none, ''",
        "SORT weight_a, WRONGTYPE Operation against a key holding the wrong kind of value",
        "SORT_RO s ALPHA STORE t, ERR syntax error"
    })
    void sortHonorsItsOptions(String command, String expected) {
        assertEquals(expected.strip(), redis.lines(command).strip());
    }

    @ParameterizedTest
    @CsvSource({
        "SORT s ALPHA STORE t, 3, a b c",
        "SORT s BY nothing GET name_* STORE t, 3, Ann  Cid",
        "SORT none STORE t, 0, ''"
    })
    void storesTheSortedResult(String command, String count, String stored) {
        redis.lines("SET t before");

        assertEquals(count, redis.lines(command));
        assertEquals(stored, redis.lines("LRANGE t 0 -1"));
        redis.checkSnapshot();
    }

    @Test
    void theLastStoreOptionWins() {
        List<Bytes> sort = Arrays.stream("SORT l STORE one STORE t".split(" "))
                .map(Bytes::of)
                .toList();

        assertEquals(
                List.of(Bytes.of("l"), Bytes.of("t")),
                CommandTable.ofKeyspace().of(sort).keys(sort));
        redis.run(sort);
        assertEquals("0 1", redis.lines("EXISTS one") + " " + redis.lines("EXISTS t"));
    }
}
