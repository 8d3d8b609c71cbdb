package org.uitto.journal.segment;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.ChildJvm;

/** A record is written and read in chunks, so it does not need direct memory of its own size. */
@Tag("thorough")
@Timeout(120)
final class LargeRecordTest {
    @TempDir
    private Path folder;

    @Test
    void storesAndReadsARecordLargerThanDirectMemory() throws IOException, InterruptedException {
        List<String> expected = new ArrayList<>();
        for (long first = 1; first <= 6; first += 5) {
            expected.add(first + ": 40000000 bytes");
            expected.add(first + 4 + ": 1 bytes");
            Process process = ChildJvm.start(
                    LargeWriter.class,
                    Map.of("JAVA_TOOL_OPTIONS", "-XX:MaxDirectMemorySize=1m -Xmx200m"),
                    folder.toString());
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertEquals(0, process.waitFor());
            assertEquals(expected, output.lines().toList());
        }
    }
}
