package org.uitto.tools.terminal;

/**
 * One line on a {@link FullScreen}.
 *
 * @param text the text; control characters are escaped when it is rendered
 * @param style its appearance if colours are enabled
 */
public record ScreenLine(String text, Style style) {
    /** The appearance of a line. */
    public enum Style {
        /** Normal text. */
        PLAIN(""),
        /** A table header. */
        HEADER("\u001b[1m"),
        /** A problem. */
        PROBLEM("\u001b[31m");

        private final String escapeSequence;

        Style(String escapeSequence) {
            this.escapeSequence = escapeSequence;
        }
    }

    /** Returns a line of normal text. */
    public static ScreenLine plain(String text) {
        return new ScreenLine(text, Style.PLAIN);
    }

    /** Returns the line with its escape sequences, truncated to {@code columns}. */
    String render(int columns, boolean coloured) {
        String line = LineEscaper.of(text);
        String cut = line.length() > columns ? line.substring(0, columns) : line;
        return coloured && style != Style.PLAIN ? style.escapeSequence + cut + "\u001b[0m" : cut;
    }
}
