package org.uitto.tools.terminal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Escaping of text that could control a terminal or forge a line. */
class LineEscaperTest {
    private static final String HOSTILE = "a\u001b[2J\r\nb\t\u0007\u0000\u007f\u009b1m\u2028\u202ec\u2066";
    private static final String SHOWN = "a\\u001b[2J\\r\\nb\\t\\u0007\\u0000\\u007f\\u009b1m\\u2028\\u202ec\\u2066";

    @Test
    void escapesControlCharacters() {
        assertEquals(SHOWN, LineEscaper.of(HOSTILE));
    }

    @Test
    void leavesAllOtherTextAlone() {
        for (String text : List.of("", "C:\\new \"x\"", "Übergrößenträger 流木 👩‍👩‍👧 שלום", "{\"a\":\"\\u001b\"}")) {
            assertSame(text, LineEscaper.of(text));
        }
    }

    @Test
    void preservesTheMeaningOfJson() throws IOException {
        ObjectMapper json = new ObjectMapper();

        String line = LineEscaper.of(json.writeValueAsString(HOSTILE));

        assertFalse(line.chars().anyMatch(Character::isISOControl), line);
        assertEquals(HOSTILE, json.readValue(line, String.class));
    }

    @Test
    void printsALineForEachMessageAndValuesAsTheyAre() {
        StringWriter printed = new StringWriter();
        PrintWriter out = LinePrinter.to(new PrintWriter(printed));

        out.println("There is no key " + HOSTILE + ".");
        LinePrinter.lines(out, "one\ntwo");
        LinePrinter.value(out, HOSTILE); // Tests have no terminal.

        String end = System.lineSeparator();
        assertEquals(
                "There is no key " + SHOWN + "." + end + "one" + end + "two" + end + HOSTILE + end, printed.toString());
    }

    @Test
    void keepsEachMessageOfTheNodesLogOnALine() {
        PrintStream before = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        RuntimeException cause = new IllegalArgumentException("cause " + HOSTILE);
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        try {
            LoggerFactory.getLogger("x")
                    .warn("key {}", HOSTILE, new IllegalStateException("failure " + HOSTILE, cause));
        } finally {
            System.setErr(before);
        }

        List<String> lines = log.toString(StandardCharsets.UTF_8).lines().toList();
        assertEquals("WARN  x: key " + SHOWN, lines.get(0).replaceFirst("^\\S+ ", ""));
        assertEquals("java.lang.IllegalStateException: failure " + SHOWN, lines.get(1));
        assertEquals(
                List.of("Caused by: java.lang.IllegalArgumentException: cause " + SHOWN),
                lines.stream().filter(line -> line.startsWith("Caused by")).toList());
        assertFalse(lines.stream().anyMatch(line -> line.startsWith("b")), lines::toString);
    }
}
