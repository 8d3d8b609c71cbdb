package org.uitto.samples.redis.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.uitto.samples.redis.protocol.Bytes;

class GroupCommandsTest {
    private final CommandRunner redis = new CommandRunner();

    @BeforeEach
    void add() {
        redis.lines("XGROUP CREATE s g $ MKSTREAM");
        for (int i = 1; i <= 4; i++) {
            redis.lines("XADD s " + i + " n " + i);
        }
    }

    @Test
    void givesEachEntryToOneConsumerUntilItIsAcknowledged() {
        assertEquals("s 1-0 n 1 2-0 n 2", redis.lines("XREADGROUP GROUP g ann COUNT 2 STREAMS s >"));
        assertEquals("s 3-0 n 3 4-0 n 4", redis.lines("XREADGROUP GROUP g bob STREAMS s >"));
        assertEquals("", redis.lines("XREADGROUP GROUP g ann STREAMS s >"));

        assertEquals("1", redis.lines("XACK s g 1 7"));
        assertEquals("0", redis.lines("XACK s g 1"));

        assertEquals("s 2-0 n 2", redis.lines("XREADGROUP GROUP g ann STREAMS s 0"));
        assertEquals("s", redis.lines("XREADGROUP GROUP g ann BLOCK 0 STREAMS s 2"));
        assertEquals("3 2-0 4-0 ann 1 bob 2", redis.lines("XPENDING s g"));
        redis.advance(30);
        assertEquals("2-0 ann 30 2 3-0 bob 30 1 4-0 bob 30 1", redis.lines("XPENDING s g - + 10"));
        assertEquals("4-0 bob 30 1", redis.lines("XPENDING s g IDLE 30 (3 + 10 bob"));
        assertEquals("", redis.lines("XPENDING s g IDLE 31 - + 10"));
        redis.checkSnapshot();
    }

    /** The example in samples/redis/manual.md. */
    @Test
    void worksAsAJobQueue() {
        redis.lines("XGROUP CREATE jobs workers 0 MKSTREAM");
        String job = redis.lines("XADD jobs * resize picture.png");

        assertEquals(
                "jobs " + job + " resize picture.png",
                redis.lines("XREADGROUP GROUP workers ann COUNT 10 BLOCK 5000 STREAMS jobs >"));
        redis.advance(60_000);
        assertEquals("0-0 " + job + " resize picture.png", redis.lines("XAUTOCLAIM jobs workers bob 60000 0"));
        assertEquals("1", redis.lines("XACK jobs workers " + job));

        assertEquals("jobs", redis.lines("XREADGROUP GROUP workers bob STREAMS jobs 0"));
        assertEquals("0-0", redis.lines("XAUTOCLAIM jobs workers ann 0 0"));
    }

    @Test
    void handlesDeletedPendingEntries() {
        redis.lines("XREADGROUP GROUP g ann STREAMS s >");
        redis.lines("XDEL s 2");

        assertEquals("s 1-0 n 1 2-0  3-0 n 3 4-0 n 4", redis.lines("XREADGROUP GROUP g ann STREAMS s 0"));
        assertEquals("1-0 n 1 3-0 n 3", redis.lines("XCLAIM s g bob 0 1 2 3"));
        assertEquals("4-0 ann 0 2", redis.lines("XPENDING s g (3 + 10"));
    }

    @Test
    void otherConsumersCanClaimIdleEntries() {
        redis.lines("XREADGROUP GROUP g ann COUNT 3 STREAMS s >");
        redis.advance(100);

        assertEquals("", redis.lines("XCLAIM s g bob 101 1"));
        assertEquals("1-0", redis.lines("XCLAIM s g bob 100 1 JUSTID"));
        assertEquals("1-0 bob 0 1", redis.lines("XPENDING s g - 1 10"));
        assertEquals("4-0 n 4", redis.lines("XCLAIM s g bob 0 4 FORCE IDLE 40 RETRYCOUNT 9"));
        assertEquals("4-0 bob 40 9", redis.lines("XPENDING s g 4 + 10"));
        redis.lines("XDEL s 2");
        assertEquals("3-0 2-0", redis.lines("XAUTOCLAIM s g bob 50 - COUNT 1"));
        assertEquals("0-0 3-0 n 3", redis.lines("XAUTOCLAIM s g bob 50 3"));
        assertEquals("ERR COUNT must be > 0", redis.lines("XAUTOCLAIM s g bob 50 3 COUNT 0"));
        assertEquals("ERR Unrecognized XCLAIM option 'x'", redis.lines("XCLAIM s g bob 0 1 x"));
        redis.checkSnapshot();
    }

    @Test
    void reportsEntriesReadAndLag() {
        assertTrue(redis.lines("XINFO GROUPS s").endsWith("last-delivered-id 0-0 entries-read  lag 4"));
        redis.lines("XREADGROUP GROUP g ann COUNT 1 STREAMS s >");
        assertTrue(redis.lines("XINFO GROUPS s")
                .endsWith("consumers 1 pending 1 last-delivered-id 1-0 entries-read 1 lag 3"));

        redis.lines("XDEL s 3");
        assertTrue(redis.lines("XINFO GROUPS s").endsWith("entries-read 1 lag "));
        redis.lines("XREADGROUP GROUP g ann NOACK STREAMS s >");

        assertTrue(redis.lines("XINFO GROUPS s")
                .endsWith("consumers 1 pending 1 last-delivered-id 4-0 entries-read 4 lag 0"));
        redis.advance(5);
        assertEquals("name ann pending 1 idle 5", redis.lines("XINFO CONSUMERS s g"));
        assertEquals("1", redis.lines("XGROUP DELCONSUMER s g ann"));
        assertEquals("0   ", redis.lines("XPENDING s g"));
    }

    @Test
    void servesBlockedConsumersInOrder() {
        redis.lines("XGROUP SETID s g $");
        CommandRunner.Client first =
                redis.client().ask("XREADGROUP", "GROUP", "g", "ann", "BLOCK", "0", "STREAMS", "s", ">");
        CommandRunner.Client second =
                redis.client().ask("XREADGROUP", "GROUP", "g", "bob", "BLOCK", "0", "STREAMS", "s", ">");
        assertEquals("0", redis.lines("XINFO GROUPS s").split(" ", -1)[3]);

        redis.lines("XADD s 5 n 5");
        assertEquals("s\n5-0\nn\n5", CommandRunner.show(first.reply().orElseThrow()));
        assertTrue(second.reply().isEmpty());
        redis.lines("XADD s 6 n 6");

        assertEquals("s\n6-0\nn\n6", CommandRunner.show(second.reply().orElseThrow()));
        assertEquals("5-0 ann 0 1 6-0 bob 0 1", redis.lines("XPENDING s g - + 10"));
    }

    @Test
    void unblocksConsumersWhenTheGroupOrStreamIsRemoved() {
        redis.lines("XGROUP SETID s g $");
        CommandRunner.Client first =
                redis.client().ask("XREADGROUP", "GROUP", "g", "ann", "BLOCK", "0", "STREAMS", "s", ">");
        redis.lines("XGROUP DESTROY s g");
        assertEquals(
                "NOGROUP the consumer group this client was blocked on no longer exists",
                CommandRunner.show(first.reply().orElseThrow()));

        redis.lines("XGROUP CREATE s g $");
        first.ask("XREADGROUP", "GROUP", "g", "ann", "BLOCK", "0", "STREAMS", "s", ">");
        redis.lines("SET s x");
        assertEquals(
                "UNBLOCKED the stream key no longer exists",
                CommandRunner.show(first.reply().orElseThrow()));
    }

    @Test
    void flushallUnblocksConsumers() {
        CommandRunner.Client ann =
                redis.client().ask("XREADGROUP", "GROUP", "g", "ann", "BLOCK", "0", "STREAMS", "s", ">");
        assertEquals(
                "s 1-0 n 1 2-0 n 2 3-0 n 3 4-0 n 4",
                CommandRunner.show(ann.reply().orElseThrow()).replace('\n', ' '));
        ann.ask("XREADGROUP", "GROUP", "g", "ann", "BLOCK", "0", "STREAMS", "s", ">");
        assertTrue(ann.reply().isEmpty());

        redis.lines("FLUSHALL");

        assertEquals(
                "UNBLOCKED the stream key no longer exists",
                CommandRunner.show(ann.reply().orElseThrow()));
    }

    @Test
    void findsKeysWhenGroupAndConsumerNamesAreKeywords() {
        List<Bytes> read = Arrays.stream("XREADGROUP GROUP streams block COUNT 1 STREAMS s t > >".split(" "))
                .map(Bytes::of)
                .toList();

        assertEquals(
                List.of(Bytes.of("s"), Bytes.of("t")),
                CommandTable.ofKeyspace().of(read).keys(read));
    }
}
