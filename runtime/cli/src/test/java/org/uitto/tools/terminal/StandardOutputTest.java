package org.uitto.tools.terminal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StandardOutputTest {
    @ParameterizedTest
    @CsvSource({"false, 1", "true, 0"})
    void reportsAWriteErrorOnceButNotABrokenPipe(boolean isPipe, int lines) {
        ByteArrayOutputStream reported = new ByteArrayOutputStream();
        OutputStream failing = new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                throw new IOException("of any language");
            }
        };

        try (PrintStream errors = new PrintStream(reported, true, StandardCharsets.UTF_8)) {
            OutputStream output = new StandardOutput(failing, errors, isPipe);
            assertThrows(IOException.class, () -> output.write('a'));
            assertThrows(IOException.class, () -> output.write('b'));
        }

        assertEquals(lines, reported.toString(StandardCharsets.UTF_8).lines().count());
    }
}
