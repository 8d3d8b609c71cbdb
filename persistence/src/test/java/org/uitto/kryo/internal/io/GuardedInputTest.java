package org.uitto.kryo.internal.io;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.esotericsoftware.kryo.io.Output;
import org.junit.jupiter.api.Test;

class GuardedInputTest {
    @Test
    void readsACharacterOutsideOfAsciiAtEachPosition() {
        for (int length = 1; length <= 50; length++) {
            for (int position = 0; position <= length; position++) {
                String text = "a".repeat(position) + (position < length ? "é" + "b".repeat(length - position - 1) : "");
                Output output = new Output(128);
                output.writeString(text);
                GuardedInput input = new GuardedInput();
                input.setBuffer(output.toBytes());

                assertEquals(text, input.readString());
                assertTrue(input.end());
            }
        }
    }
}
