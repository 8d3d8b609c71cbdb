package org.uitto.samples.redis.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScoreCommandsTest {
    private final CommandRunner redis = new CommandRunner();

    @AfterEach
    void checkSnapshotRoundTrip() {
        redis.checkSnapshot();
    }

    @Test
    void zaddHonorsItsOptions() {
        assertEquals("2", redis.lines("ZADD z 1 a 2 b"));
        assertEquals("0", redis.lines("ZADD z XX 3 c 5 a"));
        assertEquals("1", redis.lines("ZADD z NX 9 a 3 c"));
        assertEquals("1", redis.lines("ZADD z GT CH 4 a 4 b"));
        assertEquals("", redis.lines("ZADD z GT INCR -1 a"));
        assertEquals("5.5", redis.lines("ZADD z INCR 0.5 a"));
        assertEquals("c 3 b 4 a 5.5", redis.lines("ZRANGE z 0 -1 WITHSCORES"));
        assertEquals("inf", redis.lines("ZINCRBY z inf a"));
        assertEquals("ERR resulting score is not a number (NaN)", redis.lines("ZINCRBY z -inf a"));
        assertEquals("ERR value is not a valid float", redis.lines("ZADD z 1 x y z"));
        assertEquals("ERR XX and NX options at the same time are not compatible", redis.lines("ZADD z NX XX 1 a"));
    }

    @ParameterizedTest
    @CsvSource({
        "ZRANGE z 1 2, b c",
        "ZREVRANGE z 0 1, e d",
        "ZRANGE z 0 1 REV, e d",
        "ZRANGEBYSCORE z (1 3, b c",
        "ZRANGEBYSCORE z -inf +inf LIMIT 1 2, b c",
        "ZREVRANGEBYSCORE z 4 (2 WITHSCORES, d 4 c 3",
        "ZRANGE z 4 2 BYSCORE REV LIMIT 1 9, c b",
        "ZCOUNT z (2 inf, 3",
        "ZRANGE z (b [d BYLEX, c d",
        "ZRANK z c, 2",
        "ZREVRANK z a, 4",
        "ZPOPMIN z, a 1",
        "ZPOPMAX z 2, e 5 d 4",
        "ZMPOP 2 none z MAX COUNT 1, z e 5",
        "ZREMRANGEBYRANK z 0 -2, 4",
        "ZRANGESTORE y z 1 2, 2",
        "ZRANGE z 0 1 LIMIT 0 1, 'ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX'",
        "ZRANGEBYSCORE z a 1, ERR min or max is not a float",
        "ZRANGEBYLEX z a +, ERR min or max not valid string range item"
    })
    void selectsMembersByRankScoreOrName(String command, String expected) {
        redis.lines("ZADD z 1 a 2 b 3 c 4 d 5 e");

        assertEquals(expected, redis.lines(command));
    }

    @Test
    void ordersMembersOfOneScoreByTheirBytes() {
        redis.lines("ZADD z 0 d 0 b 0 a 0 c 0 bb");

        assertEquals("b bb c", redis.lines("ZRANGEBYLEX z [b [c"));
        assertEquals("bb", redis.lines("ZRANGE z (b (c BYLEX"));
        assertEquals("c bb b a", redis.lines("ZREVRANGEBYLEX z (d -"));
        assertEquals("4", redis.lines("ZLEXCOUNT z (a +"));
        assertEquals("5", redis.lines("ZREMRANGEBYLEX z - +"));
    }

    @Test
    void combinesSortedSetsAndSets() {
        redis.lines("ZADD one 1 a 2 b");
        redis.lines("ZADD two 3 b 4 c");
        redis.lines("SADD three b");

        assertEquals("a 1 c 4 b 6", redis.lines("ZUNION 3 one two three WITHSCORES"));
        assertEquals("b 9", redis.lines("ZINTER 3 one two three WEIGHTS 1 3 1 AGGREGATE MAX WITHSCORES"));
        assertEquals("a", redis.lines("ZDIFF 2 one two"));
        assertEquals("1", redis.lines("ZINTERCARD 2 one two"));
        assertEquals("3", redis.lines("ZUNIONSTORE all 2 one two"));
        assertEquals("0", redis.lines("ZINTERSTORE all 2 one none"));
        assertEquals("0", redis.lines("EXISTS all"));
        assertEquals("ERR at least 1 input key is needed for 'zunion' command", redis.lines("ZUNION 0 one"));
    }

    @Tag("thorough")
    @Test
    void staysSortedUnderRandomChanges() {
        Map<String, Integer> expected = new TreeMap<>();
        Random random = new Random(5);
        for (int i = 0; i < 4000; i++) {
            String member = "m" + random.nextInt(500);
            int score = random.nextInt(100);
            if (random.nextInt(4) == 0) {
                redis.lines("ZREM z " + member);
                expected.remove(member);
            } else {
                redis.lines("ZADD z " + score + " " + member);
                expected.put(member, score);
            }
        }
        List<String> inOrder = new ArrayList<>(expected.keySet());
        inOrder.sort(
                Comparator.comparing((String member) -> expected.get(member)).thenComparing(member -> member));
        assertEquals("skiplist", redis.lines("OBJECT ENCODING z"));
        assertEquals(String.join(" ", inOrder), redis.lines("ZRANGE z 0 -1"));
        assertEquals("123", redis.lines("ZRANK z " + inOrder.get(123)));
    }
}
