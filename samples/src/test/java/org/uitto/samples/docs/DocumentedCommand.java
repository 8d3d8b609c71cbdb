package org.uitto.samples.docs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A command and its output as a page shows them: the command after {@code $}, then the output up to the next prompt.
 *
 * <p>In the output, three dots match anything. Random and measured values may differ (numbers with their units, and
 * storage ids), and so may line breaks.
 */
public record DocumentedCommand(String command, String output) {
    private static final String PROMPT = "$ ";
    private static final String UNIT = "(?: (?:ms|s|B|KiB|MiB)\\b)?";
    private static final String ADDRESS = "127\\.0\\.0\\.1:\\d+";
    private static final String DOTS = "\\.\\.\\.";
    private static final String ID = "<16 hex digits>|\\b[0-9a-f]{16}\\b";
    private static final String NUMBER = "\\d[\\d.,:-]*" + UNIT;

    private static final Pattern TOKEN = Pattern.compile("(?<address>" + ADDRESS + ")|(?<dots>" + DOTS + ")|(?<id>" + ID
            + ")|(?<number>" + NUMBER + ")|(?<space>\\s+)|[^\\s\\d.<]+|.");

    /** Returns the commands of a block. In a block without a prompt, each line is a command and any output matches. */
    public static List<DocumentedCommand> of(Block block) {
        List<String> lines = block.text().lines().toList();
        if (lines.stream().noneMatch(line -> line.startsWith(PROMPT))) {
            return lines.stream()
                    .map(line -> new DocumentedCommand(line, "..."))
                    .toList();
        }
        List<DocumentedCommand> all = new ArrayList<>();
        for (String line : lines) {
            if (line.startsWith(PROMPT)) {
                all.add(new DocumentedCommand(line.substring(PROMPT.length()), ""));
            } else {
                DocumentedCommand last = all.removeLast();
                all.add(new DocumentedCommand(last.command, last.output + line + "\n"));
            }
        }
        return Collections.unmodifiableList(all);
    }

    /** Whether {@code actual} matches the documented output. */
    boolean matches(String actual) {
        return pattern(output).matcher(actual.strip()).matches();
    }

    /** Fails unless {@code actual} matches the documented output. */
    public void assertPrinted(String actual) {
        assertTrue(
                matches(actual),
                () -> "For " + command + ", the page shows\n" + output + "but the output is\n" + actual);
    }

    /** Converts documented output to a pattern. */
    static Pattern pattern(String output) {
        StringBuilder pattern = new StringBuilder();
        Matcher token = TOKEN.matcher(output.strip());
        while (token.find()) {
            if (token.group("dots") != null) {
                pattern.append("(?s:.*?)");
            } else if (token.group("id") != null) {
                pattern.append("[0-9a-f]{16}");
            } else if (token.group("number") != null) {
                pattern.append(NUMBER);
            } else if (token.group("space") != null) {
                pattern.append("\\s*");
            } else {
                pattern.append(Pattern.quote(token.group()));
            }
        }
        return Pattern.compile(pattern.toString());
    }
}
