package org.uitto.samples.redis.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hashes, sets and lists. */
class CollectionCommandsTest {
    private final CommandRunner redis = new CommandRunner();

    @AfterEach
    void checkSnapshotRoundTrip() {
        redis.checkSnapshot();
    }

    @Test
    void keepsTheFieldsOfSmallHashesInTheirOrder() {
        assertEquals("3", redis.lines("HSET h z 1 y 2 x 3"));
        assertEquals("0", redis.lines("HSET h z 4"));
        assertEquals("z 4 y 2 x 3", redis.lines("HGETALL h"));
        assertEquals("listpack", redis.lines("OBJECT ENCODING h"));
        assertEquals("4  3", redis.lines("HMGET h z none x"));
        assertEquals("1", redis.lines("HDEL h z none"));
        assertEquals("2", redis.lines("HDEL h y x"));
        assertEquals("0", redis.lines("EXISTS h"));
        assertEquals("ERR wrong number of arguments for 'hmset' command", redis.lines("HMSET h a 1 b"));
    }

    @Test
    void incrementsFieldsAsRedisDoes() {
        assertEquals("2.5", redis.lines("HINCRBYFLOAT h f 2.5"));
        assertEquals("3", redis.lines("HINCRBYFLOAT h f 0.5"));
        assertEquals("-1", redis.lines("HINCRBY h f -4"));
        assertEquals("ERR value is NaN or Infinity", redis.lines("HINCRBYFLOAT h f +inf"));
        redis.lines("HSET h f " + Long.MIN_VALUE + " g x");
        assertEquals("ERR increment or decrement would overflow", redis.lines("HINCRBY h f -1"));
        assertEquals("ERR hash value is not an integer", redis.lines("HINCRBY h g 1"));
        assertEquals("ERR hash value is not a float", redis.lines("HINCRBYFLOAT h g 1"));
    }

    @Tag("thorough")
    @Test
    void aLargeHashMatchesAReferenceMap() {
        Map<String, String> expected = new HashMap<>();
        Random random = new Random(3);
        for (int i = 0; i < 5000; i++) {
            String field = Integer.toString(random.nextInt(1500));
            if (random.nextInt(3) == 0) {
                assertEquals(expected.remove(field) == null ? "0" : "1", redis.show("HDEL", "h", field));
            } else {
                assertEquals(expected.put(field, "v" + i) == null ? "1" : "0", redis.show("HSET", "h", field, "v" + i));
            }
        }
        assertEquals("hashtable", redis.lines("OBJECT ENCODING h"));
        assertEquals(Integer.toString(expected.size()), redis.lines("HLEN h"));
        Map<String, String> scanned = new HashMap<>();
        String cursor = "0";
        do {
            String[] part = redis.show("HSCAN", "h", cursor, "COUNT", "100").split("\n", -1);
            cursor = part[0];
            for (int i = 1; i < part.length; i += 2) {
                scanned.put(part[i], part[i + 1]);
            }
        } while (!cursor.equals("0"));
        assertEquals(expected, scanned);
    }

    @Test
    void combinesSets() {
        redis.lines("SADD one 3 1 2");
        redis.lines("SADD two 2 3 x");
        assertEquals("intset", redis.lines("OBJECT ENCODING one"));
        assertEquals("hashtable", redis.lines("OBJECT ENCODING two"));
        assertEquals("1 2 3", redis.lines("SMEMBERS one"));

        assertEquals("2 3", redis.lines("SINTER one two"));
        assertEquals("1", redis.lines("SDIFF one two"));
        assertEquals("4", redis.lines("SUNIONSTORE all one two none"));
        assertEquals("1", redis.lines("SINTERCARD 2 one two LIMIT 1"));
        assertEquals("0", redis.lines("SINTERSTORE all one none"));
        assertEquals("0", redis.lines("EXISTS all"));
        assertEquals("1", redis.lines("SMOVE one two 1"));
        assertEquals("0 1", redis.lines("SMISMEMBER one 1 2"));
        redis.lines("SET text a");
        assertTrue(redis.lines("SUNION one text").startsWith("WRONGTYPE"));
    }

    @Test
    void choosesRandomMembersUniformly() {
        redis.lines("SADD s a b c d e f g h i j");
        Map<String, Integer> seen = new HashMap<>();
        for (int i = 0; i < 1000; i++) {
            Set<String> three =
                    new HashSet<>(Set.of(redis.lines("SRANDMEMBER s 3").split(" ")));
            assertEquals(3, three.size());
            three.forEach(each -> seen.merge(each, 1, Integer::sum));
        }
        assertEquals(10, seen.size());
        assertTrue(seen.values().stream().allMatch(count -> count > 200 && count < 400), seen::toString);
        assertEquals(20, redis.lines("SRANDMEMBER s -20").split(" ").length);
        assertEquals(4, redis.lines("SPOP s 4").split(" ").length);
        assertEquals("6", redis.lines("SCARD s"));
    }

    @Test
    void keepsListsInOrder() {
        redis.lines("RPUSH l b c d");
        assertEquals("4", redis.lines("LPUSH l a"));
        assertEquals("b c", redis.lines("LRANGE l 1 -2"));
        assertEquals("5", redis.lines("LINSERT l BEFORE c x"));
        assertEquals("-1", redis.lines("LINSERT l AFTER none x"));
        assertEquals("OK", redis.lines("LSET l -1 x"));
        assertEquals("a b x c x", redis.lines("LRANGE l 0 -1"));
        assertEquals("2 4", redis.lines("LPOS l x COUNT 0"));
        assertEquals("4", redis.lines("LPOS l x RANK -1"));
        assertEquals("1", redis.lines("LREM l -1 x"));
        assertEquals("a b x c", redis.lines("LRANGE l 0 -1"));
        assertEquals("OK", redis.lines("LTRIM l 1 2"));
        assertEquals("x b", redis.lines("RPOP l 9"));
        assertEquals("0", redis.lines("EXISTS l"));
        assertEquals("ERR index out of range", redis.lines("RPUSH l a").replace("1", redis.lines("LSET l 5 x")));
    }

    @Test
    void servesTheLongestBlockedClientFirst() {
        CommandRunner.Client first = redis.client().ask("BLPOP", "x", "l", "0");
        CommandRunner.Client second = redis.client().ask("BLMOVE", "l", "m", "LEFT", "RIGHT", "0");
        CommandRunner.Client third = redis.client().ask("BRPOP", "m", "0");

        redis.lines("SET x text");
        redis.lines("RPUSH l a b c");

        assertEquals("l\na", CommandRunner.show(first.reply().orElseThrow()));
        assertEquals("b", CommandRunner.show(second.reply().orElseThrow()));
        assertEquals("m\nb", CommandRunner.show(third.reply().orElseThrow()));
        assertEquals("c", redis.lines("LRANGE l 0 -1"));
        assertEquals("l c", redis.lines("BLMPOP 0 2 none l LEFT COUNT 9"));
        assertTrue(redis.lines("BLPOP x 0").startsWith("WRONGTYPE"));
        assertEquals("ERR timeout is negative", redis.lines("BLPOP l -1"));
    }
}
