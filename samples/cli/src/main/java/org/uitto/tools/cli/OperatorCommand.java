package org.uitto.tools.cli;

import org.uitto.tools.commandline.CompletionCommand;
import org.uitto.tools.journal.JournalCommand;
import org.uitto.tools.operations.BackupCommand;
import org.uitto.tools.operations.BalanceCommand;
import org.uitto.tools.operations.EraseCommand;
import org.uitto.tools.operations.GroupsCommand;
import org.uitto.tools.operations.MembersCommand;
import org.uitto.tools.operations.NodesCommand;
import org.uitto.tools.operations.RebuildCommand;
import org.uitto.tools.operations.RecoverCommand;
import org.uitto.tools.operations.RestoreCommand;
import org.uitto.tools.operations.ShowEntityCommand;
import org.uitto.tools.operations.SnapshotCommand;
import org.uitto.tools.operations.SplitCommand;
import org.uitto.tools.operations.StatusCommand;
import org.uitto.tools.operations.TopCommand;
import org.uitto.tools.operations.TransferCommand;
import org.uitto.tools.operations.UpgradeCommand;
import picocli.CommandLine.Command;

/** The operator's command line, {@code uitto}. Its commands work on the cluster of any application that uses Uitto. */
@Command(
        name = "uitto",
        description = "Operates a running Uitto cluster: your application's or the samples'.",
        subcommands = {
            StatusCommand.class,
            GroupsCommand.class,
            TopCommand.class,
            TransferCommand.class,
            SnapshotCommand.class,
            EraseCommand.class,
            RebuildCommand.class,
            ShowEntityCommand.class,
            MembersCommand.class,
            SplitCommand.class,
            BalanceCommand.class,
            NodesCommand.class,
            UpgradeCommand.class,
            BackupCommand.class,
            RestoreCommand.class,
            RecoverCommand.class,
            JournalCommand.class,
            CompletionCommand.class
        })
public final class OperatorCommand extends RootCommand {
    private static final String LOGGING = "logback.configurationFile";

    /** Creates the command. */
    public OperatorCommand() {}

    /** Runs the command in {@code args} and exits the process with its exit code. */
    public static void main(String[] args) {
        // Logback's default writes everything to standard output, which is reserved for the command's result.
        if (System.getProperty(LOGGING) == null && OperatorCommand.class.getResource("/logback.xml") == null) {
            System.setProperty(LOGGING, "cli-logback.xml");
        }
        new OperatorCommand().runAndExit(args);
    }
}
