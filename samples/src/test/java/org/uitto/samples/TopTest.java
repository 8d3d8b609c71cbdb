package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.tools.terminal.PseudoTerminal;

/** {@code top} with and without a terminal. */
@Tag("thorough")
@Timeout(600)
class TopTest {
    private static final String TOP =
            PseudoTerminal.JAVA + "org.uitto.tools.cli.OperatorCommand top --timeout 60 --config \"$CLIENT\"";
    private static final String ENTER_ALTERNATE_SCREEN = "\u001b[?1049h";
    private static final String LEAVE_ALTERNATE_SCREEN = "\u001b[?1049l";

    @TempDir
    private Path folder;

    @Test
    void runsFullScreenOnATerminalAndPrintsOnceOtherwise() throws IOException, InterruptedException {
        try (NodeInThisProcess node = NodeInThisProcess.start(folder)) {
            String command = TOP + " > printed; stty -g > before; " + TOP + "; echo code $?; stty -g > after";
            ProcessBuilder builder = PseudoTerminal.running(command, folder);
            builder.environment().put("CLIENT", node.client().toString());
            Process process = builder.start();
            String shown = readUntil(process.getInputStream(), "writes/s, healthy");
            try (OutputStream keys = process.getOutputStream()) {
                keys.write('q');
                keys.flush();
                shown += readUntil(process.getInputStream(), "code 0");
            }

            assertEquals(0, process.waitFor(), shown);
            assertTrue(shown.indexOf(ENTER_ALTERNATE_SCREEN) < shown.indexOf("1 of 1 nodes respond"), shown);
            assertTrue(shown.indexOf(LEAVE_ALTERNATE_SCREEN) < shown.indexOf("code 0"), shown);
            assertEquals(Files.readString(folder.resolve("before")), Files.readString(folder.resolve("after")));
            String printed = Files.readString(folder.resolve("printed"));
            assertTrue(printed.contains("1 of 1 nodes respond, 1 group, "), printed);
            assertTrue(printed.lines().anyMatch(line -> line.matches("counter +a +\\d+ +\\d+ +- +-")), printed);
            assertTrue(printed.indexOf('\u001b') < 0, printed);
        }
    }

    private static String readUntil(InputStream shown, String end) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        while (!bytes.toString(StandardCharsets.UTF_8).contains(end)) {
            int next = shown.read();
            assertTrue(next >= 0, () -> "The output ended with: " + bytes.toString(StandardCharsets.UTF_8));
            bytes.write(next);
        }
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
