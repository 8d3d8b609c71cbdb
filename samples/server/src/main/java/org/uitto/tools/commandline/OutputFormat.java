package org.uitto.tools.commandline;

import java.io.PrintWriter;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** {@code --json}: whether a command answers people, in words, or programs, in lines of JSON. Complaints are words either way. */
public final class OutputFormat {
    @Option(names = "--json", description = "Print JSON for programs instead of words.")
    private boolean json;

    /** Called by the command line. */
    public OutputFormat() {}

    /** Whether programs read it. */
    public boolean isJson() {
        return json;
    }

    /** Says something to people. */
    public void say(PrintWriter out, String words) {
        if (!json) {
            out.println(words);
        }
    }

    /** Says something to programs. */
    public void tell(PrintWriter out, Supplier<JsonLine> line) {
        if (json) {
            out.println(line.get());
        }
    }
}
