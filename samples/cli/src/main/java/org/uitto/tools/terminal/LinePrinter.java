package org.uitto.tools.terminal;

import java.io.PrintWriter;

/**
 * Where the commands print. What {@code println} is given becomes one line, whatever text of users is in it; see {@link OneLine}. What
 * {@code print} is given stays as it is.
 */
public final class LinePrinter extends PrintWriter {
    private LinePrinter(PrintWriter out) {
        super(out, true);
    }

    /** One that prints to {@code out}. */
    public static PrintWriter to(PrintWriter out) {
        return out instanceof LinePrinter ? out : new LinePrinter(out);
    }

    /** Prints a text of a user, who wants it as it is in a file or for another program: only on a terminal it becomes one line. */
    public static void value(PrintWriter out, String text) {
        out.print(Terminal.isOutput() ? OneLine.of(text) : text);
        out.println();
    }

    /** Prints a report that has lines of its own. */
    public static void lines(PrintWriter out, String report) {
        report.lines().forEach(out::println);
    }

    /**
     * For commands that print on and on.
     *
     * @throws BrokenPipeException if nobody gets it any more
     */
    public static void checkIsHeard(PrintWriter out) {
        if (out.checkError()) {
            throw new BrokenPipeException();
        }
    }

    /** Whether something that was printed is lost. {@link System#out}, where it goes in the end, has to be asked itself. */
    @Override
    public boolean checkError() {
        return super.checkError() || System.out.checkError();
    }

    @Override
    public void println(String line) {
        super.println(OneLine.of(String.valueOf(line)));
    }

    @Override
    public void println(Object line) {
        println(String.valueOf(line));
    }
}
