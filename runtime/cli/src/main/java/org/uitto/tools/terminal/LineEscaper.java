package org.uitto.tools.terminal;

import java.util.HexFormat;
import java.util.function.IntPredicate;

/** Escapes untrusted text for a terminal or a log, so that it stays on one line and contains no control characters. */
public final class LineEscaper {
    private LineEscaper() {}

    /**
     * Returns {@code text} with each control character replaced by an escape such as {@code \n}, {@code \t}, {@code \r}
     * or {@code \}{@code u001b}. JSON keeps its meaning, because it uses the same escapes.
     */
    public static String of(String text) {
        return escaped(text, LineEscaper::needsEscaping);
    }

    /** Like {@link #of}, but also escapes unpaired surrogates, which UTF-8 cannot encode. */
    public static String ofData(String text) {
        return escaped(text, each -> needsEscaping(each) || Character.getType(each) == Character.SURROGATE);
    }

    private static String escaped(String text, IntPredicate isEscaped) {
        if (isPrintableAscii(text) || text.codePoints().noneMatch(isEscaped)) {
            return text;
        }
        StringBuilder line = new StringBuilder(text.length() + 16);
        text.codePoints().forEach(each -> {
            if (!isEscaped.test(each)) {
                line.appendCodePoint(each);
                return;
            }
            for (char unit : Character.toChars(each)) {
                switch (unit) {
                    case '\n' -> line.append("\\n");
                    case '\r' -> line.append("\\r");
                    case '\t' -> line.append("\\t");
                    default -> line.append("\\u").append(HexFormat.of().toHexDigits(unit));
                }
            }
        });
        return line.toString();
    }

    @SuppressWarnings(
            "LoopOverCharArray") // An export checks all its text, and commands run without the optimizing compiler.
    private static boolean isPrintableAscii(String text) {
        for (char each : text.toCharArray()) {
            if (each < ' ' || each > '~') {
                return false;
            }
        }
        return true;
    }

    /** Matches C0 and C1 controls, line separators, and bidirectional formatting characters. */
    private static boolean needsEscaping(int character) {
        if (Character.isISOControl(character)) {
            return true;
        }
        return (character >= '\u2028' && character <= '\u202e') || (character >= '\u2066' && character <= '\u2069');
    }
}
