package org.uitto.tools.terminal;

/**
 * A line of a picture on a {@link FullScreen}.
 *
 * @param text what it says; nothing in it is obeyed
 * @param tone how it looks where there are colours
 */
public record ScreenLine(String text, Tone tone) {
    /** What a line is to the eye. */
    public enum Tone {
        /** Text. */
        PLAIN(""),
        /** The head of a table. */
        HEAD("\u001b[1m"),
        /** Something is wrong. */
        WRONG("\u001b[31m");

        private final String begin;

        Tone(String begin) {
            this.begin = begin;
        }
    }

    /** A line of text. */
    public static ScreenLine plain(String text) {
        return new ScreenLine(text, Tone.PLAIN);
    }

    /** As a terminal gets it, cut to {@code columns}. */
    String painted(int columns, boolean coloured) {
        String line = OneLine.of(text);
        String cut = line.length() > columns ? line.substring(0, columns) : line;
        return coloured && tone != Tone.PLAIN ? tone.begin + cut + "\u001b[0m" : cut;
    }
}
