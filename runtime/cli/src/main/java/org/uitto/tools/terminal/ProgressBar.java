package org.uitto.tools.terminal;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.Locale;

/** A progress bar that redraws one line of a terminal, without escape sequences. Not thread-safe. */
public final class ProgressBar {
    private static final int WIDTH = 30;

    private final PrintWriter terminal;
    private int shownLength;

    /** Creates a bar that is not shown yet. */
    public ProgressBar(PrintWriter terminal) {
        this.terminal = terminal;
    }

    /** Returns a bar on standard error, which shows nothing unless that is a terminal. */
    public static ProgressBar onErrors(PrintWriter errors) {
        return new ProgressBar(Terminal.isErrors() ? errors : new PrintWriter(Writer.nullWriter()));
    }

    /** Shows the share of the work that is done, from 0 to 1, and the number of lines so far. */
    public void show(double progress, long lineCount) {
        show("", progress, lineCount);
    }

    /** Like {@link #show(double, long)}, for one of several steps. */
    public void show(String step, double progress, long lineCount) {
        int percent = (int) Math.max(0, Math.min(100, 100 * progress));
        int filled = percent * WIDTH / 100;
        String bar = String.format(
                Locale.ROOT,
                "[%s%s] %3d %%  %,d lines%s",
                "#".repeat(filled),
                "-".repeat(WIDTH - filled),
                percent,
                lineCount,
                step.isEmpty() ? "" : "  " + step);
        String padded = bar + " ".repeat(Math.max(0, shownLength - bar.length()));
        shownLength = padded.length();
        draw(padded);
    }

    /** Removes the bar, so that other text can take its line. */
    public void clear() {
        if (shownLength > 0) {
            draw(" ".repeat(shownLength));
            shownLength = 0;
        }
    }

    private void draw(String text) {
        terminal.print(text + "\r");
        terminal.flush();
    }
}
