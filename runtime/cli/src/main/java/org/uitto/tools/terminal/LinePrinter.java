package org.uitto.tools.terminal;

import java.io.PrintWriter;

/**
 * The writer that commands print to. {@code println} escapes its argument with {@link LineEscaper}, so that user text
 * cannot span lines. {@code print} writes its argument unchanged.
 */
public final class LinePrinter extends PrintWriter {
    private LinePrinter(PrintWriter out) {
        super(out, true);
    }

    /** Wraps {@code out}, unless it is already wrapped. */
    public static PrintWriter to(PrintWriter out) {
        return out instanceof LinePrinter ? out : new LinePrinter(out);
    }

    /** Prints a user's value. It is escaped only on a terminal, so that files and pipes get it unchanged. */
    public static void value(PrintWriter out, String text) {
        out.print(Terminal.isOutput() ? LineEscaper.of(text) : text);
        out.println();
    }

    /** Prints a multi-line report. */
    public static void lines(PrintWriter out, String report) {
        report.lines().forEach(out::println);
    }

    /**
     * Checks that the output is still open, for commands that print continuously.
     *
     * @throws BrokenPipeException if it is not
     */
    public static void checkOpen(PrintWriter out) {
        if (out.checkError()) {
            throw new BrokenPipeException();
        }
    }

    /** Returns whether any output was lost. {@link System#out} swallows its errors, so it must be checked too. */
    @Override
    public boolean checkError() {
        return super.checkError() || System.out.checkError();
    }

    @Override
    public void println(String line) {
        super.println(LineEscaper.of(String.valueOf(line)));
    }

    @Override
    public void println(Object line) {
        println(String.valueOf(line));
    }
}
