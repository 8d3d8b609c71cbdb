package org.uitto.samples;

/** Parses a command line as the jar does, without running it. */
public final class CommandNames {
    private CommandNames() {}

    /**
     * Returns the name of the command that {@code arguments} would run.
     *
     * @throws picocli.CommandLine.ParameterException if the arguments are invalid
     */
    public static String of(String... arguments) {
        return Main.commandLine()
                .parseArgs(arguments)
                .subcommand()
                .commandSpec()
                .name();
    }
}
