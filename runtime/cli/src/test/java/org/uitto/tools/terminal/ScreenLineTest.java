package org.uitto.tools.terminal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.uitto.tools.terminal.ScreenLine.Style;

/** Any text is rendered as one line that fits the terminal's width. */
class ScreenLineTest {
    @Test
    void escapesControlCharactersAndTruncates() {
        ScreenLine line = ScreenLine.plain("a\u001b[2J\nb");

        assertEquals("a\\u001b[2J\\nb", line.render(80, true));
        assertEquals("a\\u0", line.render(4, true));
    }

    @Test
    void usesColoursOnlyIfEnabled() {
        ScreenLine line = new ScreenLine("wrong", Style.PROBLEM);

        assertEquals("\u001b[31mwro\u001b[0m", line.render(3, true));
        assertEquals("wro", line.render(3, false));
    }
}
