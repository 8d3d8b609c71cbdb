package org.uitto.kryo.internal.io;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.kryo.KryoLimits;

/** Reading in chunks gives the same values as reading from one array. */
class ChunkedInputTest {
    /** Writes a random value, and returns an assertion that reads it back. */
    private static Consumer<Input> writeAny(Output output, Random random) {
        long number = random.nextLong() >> random.nextInt(64);
        byte[] bytes = new byte[random.nextInt(1 << random.nextInt(12))];
        random.nextBytes(bytes);
        return switch (random.nextInt(8)) {
            case 0 -> {
                output.writeVarLong(number, false);
                yield input -> assertEquals(number, input.readVarLong(false));
            }
            case 1 -> {
                output.writeVarInt((int) number, true);
                yield input -> assertEquals((int) number, input.readVarInt(true));
            }
            case 2 -> {
                output.writeLong(number);
                yield input -> assertEquals(number, input.readLong());
            }
            case 3, 4 -> {
                String text = (random.nextBoolean() ? "ab" : "ä€").repeat(bytes.length);
                output.writeString(text);
                yield input -> assertEquals(text, input.readString());
            }
            case 5 -> {
                long[] numbers = random.longs(bytes.length / 8).toArray();
                output.writeLongs(numbers, 0, numbers.length);
                yield input -> assertArrayEquals(numbers, input.readLongs(numbers.length));
            }
            case 6 -> {
                output.writeBytes(bytes);
                yield input -> input.skip(bytes.length);
            }
            default -> {
                output.writeBytes(bytes);
                yield input -> assertArrayEquals(bytes, input.readBytes(bytes.length));
            }
        };
    }

    @ParameterizedTest
    @ValueSource(ints = {16, 17, 100, 1000, 4096, 1 << 20})
    void readsBackWhatWasWritten(int chunkBytes) {
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            Output output = new Output(1024, -1);
            List<Consumer<Input>> checks = new ArrayList<>();
            for (int i = random.nextInt(100); i > 0; i--) {
                checks.add(writeAny(output, random));
            }
            int lengthBytes = output.position();
            output.writeString("what follows in the stream");
            ChunkedInput input = new ChunkedInput(new ByteArrayInputStream(output.toBytes()), lengthBytes, chunkBytes);

            checks.forEach(check -> check.accept(input));

            assertEquals(lengthBytes, input.total());
            assertTrue(input.end());
            assertThrows(KryoException.class, input::readByte);
        }
    }

    @Test
    void theLengthChecksOfKryoCountAllRemainingBytes() {
        Input whole = new Input(new byte[1000]);
        ChunkedInput chunked = new ChunkedInput(new ByteArrayInputStream(new byte[1000]), 1000, 16);

        for (Input input : List.of(whole, chunked)) {
            assertEquals(1000, input.validateArrayLength(1000));
            assertThrows(KryoException.class, () -> input.validateArrayLength(126, Long.BYTES));
            assertEquals(900, input.clampSize(900));
            assertEquals(1000, input.clampSize(2000));
        }
    }

    @Test
    void directBufferAccessSeesAllRemainingBytes() {
        byte[] bytes = new byte[1000];
        new Random(1).nextBytes(bytes);
        ChunkedInput input = new ChunkedInput(new ByteArrayInputStream(bytes), bytes.length, 16);
        input.skip(100);

        int start = input.position();

        assertEquals(900, input.limit() - start);
        assertArrayEquals(
                Arrays.copyOfRange(bytes, 100, 1000), Arrays.copyOfRange(input.getBuffer(), start, input.limit()));
        input.skip(800);
        input.setPosition(start);
        assertEquals(bytes[100], input.readByte());
    }

    @Test
    void directBufferAccessFailsWithAdviceIfInputIsTooLarge() {
        ChunkedInput input = new ChunkedInput(InputStream.nullInputStream(), 3L << 30);

        KryoException refusal = assertThrows(KryoException.class, input::limit);

        assertTrue(String.valueOf(refusal.getMessage()).contains("with KryoLimits"), refusal::getMessage);
        assertEquals(3L << 30, KryoLimits.bytesLeft(input));
    }

    @Test
    void distinguishesAStreamFailureFromInvalidBytes() {
        ChunkedInput cut = new ChunkedInput(new ByteArrayInputStream(new byte[50]), 100);
        ChunkedInput whole = new ChunkedInput(new ByteArrayInputStream(new byte[50]), 50);

        assertThrows(KryoException.class, () -> cut.readBytes(100));
        assertThrows(KryoException.class, () -> whole.readBytes(100));

        assertTrue(cut.failure().isPresent());
        assertTrue(whole.failure().isEmpty());
    }
}
