package org.uitto.samples;

import java.util.List;
import java.util.Set;
import org.slf4j.LoggerFactory;
import org.uitto.tools.terminal.StandardOutput;
import picocli.CommandLine;

/**
 * The operator's command line, started by {@code config/uitto}. It has the commands of {@link Main} that do not depend
 * on the samples, and so work with any Uitto application.
 */
public final class Operate {
    private static final Set<String> COMMANDS = Set.of(
            "status",
            "groups",
            "top",
            "transfer",
            "snapshot",
            "members",
            "balance",
            "upgrade",
            "backup",
            "restore",
            "recover",
            "journal",
            "completion");

    private Operate() {}

    /** Runs the command in {@code args} and exits with its exit code. */
    public static void main(String[] args) {
        LoggerFactory.getILoggerFactory(); // Initialize logging before several threads use it concurrently.
        StandardOutput.begin();
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        CommandLine line = Main.commandLine().setCommandName("uitto");
        line.getCommandSpec()
                .usageMessage()
                .description("Operates a running Uitto cluster: your application's or the samples'.");
        List.copyOf(line.getSubcommands().keySet()).stream()
                .filter(command -> !COMMANDS.contains(command))
                .forEach(line.getCommandSpec()::removeSubcommand);
        return line;
    }
}
