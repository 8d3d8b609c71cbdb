package org.uitto.samples.redis.types;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.samples.redis.commands.CommandRunner;
import org.uitto.samples.redis.commands.CommandTable;
import org.uitto.samples.redis.commands.ExecutionContext;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;

class ChunkedStringTest {
    private static final int MAX_OFFSET = 3 * 128 * ChunkedString.CHUNK_BYTES;

    @Test
    void matchesAByteArrayUnderRandomWrites() {
        Random random = new Random(1);
        byte[] expected = new byte[0];
        ChunkedString chunked = ChunkedString.of(Bytes.EMPTY);
        for (int i = 0; i < 200; i++) {
            byte[] part = new byte[1 + random.nextInt(3 * ChunkedString.CHUNK_BYTES)];
            random.nextBytes(part);
            int offset = random.nextInt(Math.min(MAX_OFFSET, expected.length + 5 * ChunkedString.CHUNK_BYTES));
            expected = Arrays.copyOf(expected, Math.max(expected.length, offset + part.length));
            System.arraycopy(part, 0, expected, offset, part.length);

            chunked = chunked.with(offset, Bytes.wrap(part));

            assertEquals(Bytes.wrap(expected), chunked.whole());
            assertEquals(ChunkedString.of(Bytes.wrap(expected)), chunked);
            int at = random.nextInt(expected.length);
            assertEquals(expected[at] & 0xff, chunked.at(at));
        }
    }

    @Tag("thorough")
    @Test
    void aWriteDoesNotCopyTheWholeString() {
        ExecutionContext context = new ExecutionContext(CommandTable.ofKeyspace(), Keyspace.EMPTY, 1, 1);
        context.run(words("SETBIT users 100000000 1"));

        assertTimeout(Duration.ofSeconds(10), () -> {
            for (int i = 0; i < 20_000; i++) {
                assertEquals(Reply.ZERO, context.run(words("SETBIT users " + i * 5_000 + " 1")));
            }
        });

        assertEquals(Reply.of(20_001), context.run(words("BITCOUNT users")));
    }

    private static List<Bytes> words(String command) {
        return Arrays.stream(command.split(" ")).map(Bytes::of).toList();
    }

    @Test
    void commandsSeeOneContiguousString() {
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
