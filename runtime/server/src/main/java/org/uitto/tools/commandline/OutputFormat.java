package org.uitto.tools.commandline;

import java.io.PrintWriter;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** The {@code --json} option, which switches a command's output from text to JSON lines. Errors are always text. */
public final class OutputFormat {
    @Option(names = "--json", description = "Print JSON instead of text.")
    private boolean json;

    /** Called by picocli. */
    public OutputFormat() {}

    /** Returns whether the output is JSON. */
    public boolean isJson() {
        return json;
    }

    /** Prints {@code text}, unless the output is JSON. */
    public void printText(PrintWriter out, String text) {
        if (!json) {
            out.println(text);
        }
    }

    /** Prints {@code line} if the output is JSON. */
    public void printJson(PrintWriter out, Supplier<JsonLine> line) {
        if (json) {
            out.println(line.get());
        }
    }
}
