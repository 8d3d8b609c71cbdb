package org.uitto.tools.terminal;

/** Makes text that anybody may have written fit for a terminal or a log: it stays on one line, and nothing in it is obeyed. */
public final class OneLine {
    private OneLine() {}

    /**
     * {@code text} with {@code \n}, {@code \t}, {@code \r} or {@code \}{@code u001b} in place of each character that a terminal obeys rather
     * than shows. A line of JSON keeps its meaning, as it has these forms too.
     */
    public static String of(String text) {
        for (int at = 0; at < text.length(); at++) {
            if (isObeyed(text.charAt(at))) {
                return escaped(text, at);
            }
        }
        return text;
    }

    private static String escaped(String text, int first) {
        StringBuilder line = new StringBuilder(text.length() + 16).append(text, 0, first);
        for (int at = first; at < text.length(); at++) {
            char character = text.charAt(at);
            switch (character) {
                case '\n' -> line.append("\\n");
                case '\r' -> line.append("\\r");
                case '\t' -> line.append("\\t");
                default -> {
                    if (isObeyed(character)) {
                        String digits = Integer.toHexString(character);
                        line.append("\\u")
                                .append("0".repeat(4 - digits.length()))
                                .append(digits);
                    } else {
                        line.append(character);
                    }
                }
            }
        }
        return line.toString();
    }

    /** Controls, among them those above 127 that some terminals know; what ends a line; what turns the order of letters around. */
    private static boolean isObeyed(char character) {
        if (Character.isISOControl(character)) {
            return true;
        }
        return (character >= '\u2028' && character <= '\u202e') || (character >= '\u2066' && character <= '\u2069');
    }
}
