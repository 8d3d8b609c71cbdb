package org.uitto.tools.journal;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.uitto.journal.segment.JournalRecord;
import org.uitto.journal.segment.RecordType;
import org.uitto.tools.terminal.BrokenPipeException;

class RecordLinesTest {
    @Test
    void throwsWhenTheOutputIsClosed() throws IOException {
        Writer closed = Writer.nullWriter();
        closed.close();
        JournalRecord found =
                new JournalRecord(1, 0, RecordType.STATE, Optional.of("p"), 0, 0, 7, 0, ByteBuffer.allocate(0));

        try (RecordLines lines = new RecordLines(
                new PrintWriter(closed), new RecordLines.Selection(Optional.empty(), 1, Long.MAX_VALUE))) {
            assertThrows(BrokenPipeException.class, () -> lines.print(found));
        }
    }
}
