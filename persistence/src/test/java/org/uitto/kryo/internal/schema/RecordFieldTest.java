package org.uitto.kryo.internal.schema;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecordFieldTest {
    @Test
    void everyTextHasTheBytesThatKryoWrites() {
        for (String end : List.of("", "?", "\0", "\u007f", "\u00e9", "\u20ac", "\ud800", "\ud83d\ude00")) {
            for (int length : List.of(0, 1, 32, 33, 62, 63, 64, 65, 10_000)) {
                String text = "a".repeat(length) + end;
                Output expected = new Output(16, -1);
                expected.writeString(text);
                Output actual = new Output(16, -1);

                RecordField.writeString(actual, text);

                assertArrayEquals(expected.toBytes(), actual.toBytes(), text);
            }
        }
    }
}
