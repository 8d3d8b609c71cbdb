package org.uitto.tools.terminal;

/** Escapes untrusted text for a terminal or a log, so that it stays on one line and contains no control characters. */
public final class LineEscaper {
    private LineEscaper() {}

    /**
     * Returns {@code text} with each control character replaced by an escape such as {@code \n}, {@code \t}, {@code \r}
     * or {@code \}{@code u001b}. JSON keeps its meaning, because it uses the same escapes.
     */
    public static String of(String text) {
        for (int at = 0; at < text.length(); at++) {
            if (needsEscaping(text.charAt(at))) {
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
                    if (needsEscaping(character)) {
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

    /** Matches C0 and C1 controls, line separators, and bidirectional formatting characters. */
    private static boolean needsEscaping(char character) {
        if (Character.isISOControl(character)) {
            return true;
        }
        return (character >= '\u2028' && character <= '\u202e') || (character >= '\u2066' && character <= '\u2069');
    }
}
