package org.uitto.kryo.internal.io;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.KryoBufferOverflowException;
import com.esotericsoftware.kryo.io.Output;
import java.util.Random;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writing in chunks gives the same bytes as writing to one array. */
class ChunkedOutputTest {
    private final ByteStringBuilder written = ByteString.createBuilder();

    private ChunkedOutput output(long maxBytes) {
        return new ChunkedOutput(maxBytes, written::append);
    }

    private ByteString all(ChunkedOutput output) {
        output.finish();
        return written.result();
    }

    /** Writes values of all kinds, both shorter and longer than a chunk. */
    private static void write(Output output, long seed) {
        Random random = new Random(seed);
        for (int i = 0; i < 2000; i++) {
            switch (random.nextInt(8)) {
                case 0 -> output.writeByte(random.nextInt());
                case 1 -> output.writeInt(random.nextInt());
                case 2 -> output.writeVarInt(random.nextInt(), random.nextBoolean());
                case 3 -> output.writeVarLong(random.nextLong() >>> random.nextInt(64), random.nextBoolean());
                case 4 -> output.writeDouble(random.nextDouble());
                case 5 -> output.writeString(text(random, 'a', 26));
                case 6 -> output.writeString(text(random, '\u0100', 10_000));
                default -> {
                    byte[] bytes = new byte[1 << random.nextInt(i % 100 == 0 ? 20 : 9)];
                    random.nextBytes(bytes);
                    output.writeBytes(bytes);
                }
            }
        }
    }

    private static String text(Random random, char first, int range) {
        StringBuilder text = new StringBuilder();
        int length = 1 << random.nextInt(14);
        for (int i = random.nextInt(length); i < length; i++) {
            text.append((char) (first + random.nextInt(range)));
        }
        return text.toString();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void writesTheSameBytesAsOneArray(long seed) {
        Output whole = new Output(1024, -1);
        write(whole, seed);
        ChunkedOutput chunked = output(Long.MAX_VALUE);
        write(chunked, seed);

        assertEquals(whole.total(), chunked.total());
        assertEquals(ByteString.fromArray(whole.toBytes()), all(chunked));
    }

    @Test
    void mayBeEmpty() {
        assertTrue(all(output(10)).isEmpty());
    }

    @Test
    void enforcesTheSizeLimit() {
        ChunkedOutput output = output(1_000_000);
        output.writeBytes(new byte[999_999]);
        output.writeByte(1);

        assertThrows(KryoBufferOverflowException.class, () -> output.writeByte(1));
        assertEquals(1_000_000, all(output).length());
    }

    @Test
    void enforcesALimitSmallerThanAChunk() {
        ChunkedOutput output = output(10);

        assertThrows(KryoBufferOverflowException.class, () -> output.writeBytes(new byte[11]));
    }

    @Test
    void rejectsSeekingBackwards() {
        ChunkedOutput output = output(10);
        output.writeInt(0);

        assertThrows(KryoException.class, () -> output.setPosition(0));
    }
}
