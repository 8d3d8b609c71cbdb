package org.uitto.tools.terminal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Output is coloured only on a terminal. */
@Timeout(300)
class ColoursTest {
    private static final String WRONG = PseudoTerminal.JAVA + "org.uitto.samples.Main status --wrong";
    private static final String HELP = PseudoTerminal.JAVA + "org.uitto.samples.Main --help";
    private static final String COLOUR = "\u001b[";

    @TempDir
    private Path folder;

    @Test
    void noColorAndADumbTerminalDisableColours() {
        assertTrue(Colours.areEnabled(Map.of("TERM", "xterm")));
        assertTrue(Colours.areEnabled(Map.of("NO_COLOR", "")));
        assertFalse(Colours.areEnabled(Map.of("NO_COLOR", "1")));
        assertFalse(Colours.areEnabled(Map.of("TERM", "dumb")));
    }

    @Tag("thorough")
    @Test
    void onlyATerminalGetsColours() throws IOException, InterruptedException {
        String shown =
                onATerminal(WRONG + "; " + WRONG + " 2> errors; " + HELP + " | cat > piped; echo; NO_COLOR=1 " + HELP);

        assertTrue(shown.lines().findFirst().orElse("").contains(COLOUR), shown);
        String uncoloured = shown.substring(shown.indexOf("Usage: uitto-samples ["));
        assertFalse(uncoloured.contains(COLOUR), uncoloured);
        for (String file : new String[] {"errors", "piped"}) {
            String text = Files.readString(folder.resolve(file));
            assertTrue(text.contains("Usage: "), text);
            assertFalse(text.contains(COLOUR), text);
        }
    }

    /** Runs {@code command} on a pseudo-terminal and returns its output. */
    private String onATerminal(String command) throws IOException, InterruptedException {
        Process process = PseudoTerminal.running(command, folder)
                .redirectInput(new File("/dev/null"))
                .start();
        String shown = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), shown);
        return shown;
    }
}
