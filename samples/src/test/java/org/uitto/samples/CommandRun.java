package org.uitto.samples;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.uitto.tools.cli.OperatorCommand;
import picocli.CommandLine;

/** The exit code and the output of a command that was run in this process. */
public record CommandRun(int exitCode, String out, String err) {
    public static CommandRun of(String... arguments) {
        return of(Main.commandLine(), arguments);
    }

    /** Runs a command of {@code config/uitto}. */
    static CommandRun ofOperator(String... arguments) {
        return of(new OperatorCommand().parser(), arguments);
    }

    private static CommandRun of(CommandLine parser, String[] arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine commands = parser.setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true));
        return new CommandRun(commands.execute(arguments), out.toString(), err.toString());
    }

    /** Returns the last line of standard output. */
    String lastLine() {
        List<String> lines = out.lines().toList();
        return lines.getLast();
    }
}
