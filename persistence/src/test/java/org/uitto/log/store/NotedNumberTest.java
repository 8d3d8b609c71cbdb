package org.uitto.log.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.log.ProtocolVersion;

class NotedNumberTest {
    private static byte[] written(long value, int note) {
        Output output = new Output(16);
        new NotedNumber(value, note).write(output);
        return output.toBytes();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 127, 128, 16_383, 16_384, 1L << 40, Long.MAX_VALUE >>> 14})
    void plainVarintReaderIgnoresThePadding(long value) {
        for (int note = 0; note <= 2; note++) {
            byte[] bytes = written(value, note);
            Input input = new Input(bytes);

            assertEquals(value, input.readVarLong(true));
            assertEquals(bytes.length, input.position());
            assertEquals(new NotedNumber(value, note), NotedNumber.read(new Input(bytes)));
        }
    }

    /** A status reply carries protocol versions in the padding of an incarnation number and of a log index. */
    @Test
    void fourthProtocolVersionFitsBesideFourTrillion() {
        NotedNumber number = new NotedNumber(4_000_000_000_000L, ProtocolVersion.FOURTH - ProtocolVersion.FIRST);
        byte[] bytes = written(number.value(), number.note());

        assertEquals(number, NotedNumber.read(new Input(bytes)));
        assertEquals(number.value(), new Input(bytes).readVarLong(true));
    }

    @Test
    void zeroNoteGivesAPlainVarint() {
        Output output = new Output(16);
        output.writeVarLong(300, true);

        assertArrayEquals(output.toBytes(), written(300, 0));
    }

    @Test
    void noteIsCappedAtTheAvailablePadding() {
        assertEquals(new NotedNumber(300, 7), NotedNumber.read(new Input(written(300, 20))));
        assertEquals(new NotedNumber(Long.MAX_VALUE, 0), NotedNumber.read(new Input(written(Long.MAX_VALUE, 3))));
    }

    @Test
    void rejectsAnUnterminatedVarint() {
        byte[] endless = new byte[12];
        Arrays.fill(endless, (byte) 0x80);

        assertThrows(KryoException.class, () -> NotedNumber.read(new Input(endless)));
    }
}
