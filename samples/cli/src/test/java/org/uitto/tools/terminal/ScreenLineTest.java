package org.uitto.tools.terminal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.uitto.tools.terminal.ScreenLine.Tone;

/** Whatever a line says, it stays one line of the terminal's width. */
class ScreenLineTest {
    @Test
    void textOfUsersDoesNotSteerTheTerminal() {
        ScreenLine line = ScreenLine.plain("a\u001b[2J\nb");

        assertEquals("a\\u001b[2J\\nb", line.painted(80, true));
        assertEquals("a\\u0", line.painted(4, true));
    }

    @Test
    void onlyWhoWantsColoursGetsThem() {
        ScreenLine line = new ScreenLine("wrong", Tone.WRONG);

        assertEquals("\u001b[31mwro\u001b[0m", line.painted(3, true));
        assertEquals("wro", line.painted(3, false));
    }
}
