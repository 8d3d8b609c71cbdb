package org.uitto.tools.terminal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class ProgressBarTest {
    @Test
    void staysOnOneLineAndLeavesItBlank() {
        StringWriter terminal = new StringWriter();
        ProgressBar bar = new ProgressBar(new PrintWriter(terminal));

        bar.show(0.5, 12_345);
        bar.clear();
        bar.clear();

        String shown = "[###############---------------]  50 %  12,345 lines";
        assertEquals(shown + "\r" + " ".repeat(shown.length()) + "\r", terminal.toString());
    }
}
