package org.uitto.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.uitto.internal.testing.Programs;

/** Runs the command with which docs/reference/journals.md finds the snapshots of a persistence id. */
class SnapshotNamesPageTest {
    @Test
    void theCommandPrintsTheHashInTheFileNames() throws IOException {
        Programs.assumeLinuxWith("iconv", "sha256sum");
        Matcher command = Pattern.compile("hash=\\$\\((printf .+)\\)")
                .matcher(Files.readString(Path.of("../docs/reference/journals.md")));
        assertTrue(command.find());

        Process shell = new ProcessBuilder("sh", "-c", command.group(1).replace("Cart|anna", "Cart|anna 1"))
                .redirectErrorStream(true)
                .start();

        String printed = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertTrue(FileNames.stem("Cart|anna 1").endsWith("-" + printed.strip()), printed);
    }
}
