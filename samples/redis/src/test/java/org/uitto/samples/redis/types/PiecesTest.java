package org.uitto.samples.redis.types;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.uitto.samples.redis.commands.CommandRunner;
import org.uitto.samples.redis.commands.CommandTable;
import org.uitto.samples.redis.commands.ExecutionContext;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;

class PiecesTest {
    private static final int MOST = 3 * 128 * ChunkedString.CHUNK_BYTES;

    @Test
    void haveWhatWasPutIntoThem() {
        Random random = new Random(1);
        byte[] expected = new byte[0];
        ChunkedString pieces = ChunkedString.of(Bytes.EMPTY);
        for (int i = 0; i < 200; i++) {
            byte[] part = new byte[1 + random.nextInt(3 * ChunkedString.CHUNK_BYTES)];
            random.nextBytes(part);
            int offset = random.nextInt(Math.min(MOST, expected.length + 5 * ChunkedString.CHUNK_BYTES));
            expected = Arrays.copyOf(expected, Math.max(expected.length, offset + part.length));
            System.arraycopy(part, 0, expected, offset, part.length);

            pieces = pieces.with(offset, Bytes.wrap(part));

            assertEquals(Bytes.wrap(expected), pieces.whole());
            assertEquals(ChunkedString.of(Bytes.wrap(expected)), pieces);
            int at = random.nextInt(expected.length);
            assertEquals(expected[at] & 0xff, pieces.at(at));
        }
    }

    @Test
    void areChangedWithoutACopyOfAll() {
        ExecutionContext turn = new ExecutionContext(CommandTable.ofKeyspace(), Keyspace.EMPTY, 1, 1);
        turn.run(words("SETBIT users 100000000 1"));

        assertTimeout(Duration.ofSeconds(10), () -> {
            for (int i = 0; i < 20_000; i++) {
                assertEquals(Reply.ZERO, turn.run(words("SETBIT users " + i * 5_000 + " 1")));
            }
        });

        assertEquals(Reply.of(20_001), turn.run(words("BITCOUNT users")));
    }

    private static List<Bytes> words(String command) {
        return Arrays.stream(command.split(" ")).map(Bytes::of).toList();
    }

    @Test
    void areWhatCommandsSeeAsOneString() {
        CommandRunner redis = new CommandRunner();

        assertEquals("10003", redis.lines("SETRANGE log 10000 end"));
        assertEquals("10007", redis.lines("APPEND log more"));
        assertEquals("endmore", redis.lines("GETRANGE log 10000 -1"));
        assertEquals("10007", redis.lines("STRLEN log"));
        assertEquals(10_007, redis.show("GET", "log").length());
        assertEquals("80001", redis.lines("BITPOS log 1"));
        redis.checkSnapshot();
    }
}
