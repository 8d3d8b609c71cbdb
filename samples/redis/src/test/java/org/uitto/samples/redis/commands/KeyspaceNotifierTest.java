package org.uitto.samples.redis.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyspaceNotifierTest {
    private final CommandRunner redis = new CommandRunner();

    private String published() {
        return redis.state().backlog().after(0).orElseThrow().stream()
                .map(message -> message.channel() + " " + message.content())
                .collect(Collectors.joining(", "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PING                     | SET k 1 EX 5                | new k, set k, expire k
            SET k 1 EX 5             | SET k 2 KEEPTTL             | set k
            SET k 1                  | PEXPIRE k -1                | del k
            SET k 1 EX 5             | GETEX k PERSIST             | persist k
            SET k 1                  | DECR k                      | incrby k
            SET k 1                  | RENAME k j                  | new j, rename_from k, rename_to j
            MSET k 1 j 2             | COPY k j REPLACE            | new j, copy_to j
            SET k 1                  | SETNX k 2                   | ''
            SET k 1                  | LPUSH k 2                   | ''
            SET k 1                  | MGET k j                    | keymiss j
            RPUSH k a                | LMOVE k j LEFT RIGHT        | new j, rpush j, lpop k, del k
            RPUSH k a                | RPOPLPUSH k k               | lpush k, rpop k
            RPUSH k a b              | LMPOP 1 k RIGHT COUNT 1     | rpop k
            HSET k a 1               | HDEL k a                    | hdel k, del k
            SADD k a                 | SMOVE k j a                 | srem k, del k, new j, sadd j
            SADD k a                 | SINTERSTORE k j             | del k
            ZADD k 1 a               | ZADD k XX INCR 1 a          | zincr k
            ZADD k 1 a               | ZADD k 1 incr 2 b           | zadd k
            ZADD k 1 a               | ZMPOP 1 k MIN               | zpopmin k, del k
            XADD k 1 a 1             | XADD k MAXLEN 1 2 a 1       | xadd k, xtrim k
            XADD k 1 a 1             | XGROUP CREATE k g 0         | xgroup-create k
            """)
    void publishesTheEventsOfRedis(String preparation, String command, String events) {
        redis.lines(preparation);
        redis.lines("CONFIG SET notify-keyspace-events EAnm");

        redis.lines(command);

        assertEquals(events, published().replace("__keyevent@0__:", ""));
    }

    @Test
    void reportsAnExpiredKeyOnceInItsDatabase() {
        redis.lines("CONFIG SET notify-keyspace-events KEx");
        redis.lines("SELECT 2");
        redis.lines("SET session 1 PX 5");
        redis.lines("SELECT 0");

        redis.advance(5).run(InternalCommands.EXPIRE);
        redis.run(InternalCommands.EXPIRE);

        assertEquals("__keyspace@2__:session expired, __keyevent@2__:expired session", published());
    }

    @Test
    void reportsAnExpiredKeyThatIsOverwrittenBeforeItsRemoval() {
        redis.lines("SET session 1 PX 5");
        redis.lines("CONFIG SET notify-keyspace-events Ex$");

        redis.advance(5).lines("SET session 2");

        assertEquals("__keyevent@0__:expired session, __keyevent@0__:set session", published());
    }

    @Test
    void formatsFlagsAsRedisDoes() {
        assertEquals("AKE", KeyspaceNotifier.format(KeyspaceNotifier.parse("EKA")));
        assertEquals("gxE", KeyspaceNotifier.format(KeyspaceNotifier.parse("Egx")));
        assertTrue(redis.lines("CONFIG SET notify-keyspace-events Q").contains("Invalid event class"));
    }
}
