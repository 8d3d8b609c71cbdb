package org.uitto.samples;

/** Reads a command line as the jar does, and runs nothing. */
public final class CommandNames {
    private CommandNames() {}

    /**
     * The name of the command that {@code arguments} would run.
     *
     * @throws picocli.CommandLine.ParameterException if they are not understood
     */
    public static String of(String... arguments) {
        return Main.commandLine()
                .parseArgs(arguments)
                .subcommand()
                .commandSpec()
                .name();
    }
}
