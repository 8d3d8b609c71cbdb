package org.uitto.tools.cli;

import com.typesafe.config.Config;
import java.util.Optional;
import org.uitto.tools.commandline.ApplicationSettings;
import org.uitto.tools.commandline.CompletionCommand;
import org.uitto.tools.journal.JournalCommand;
import org.uitto.tools.operations.BackupCommand;
import org.uitto.tools.operations.BalanceCommand;
import org.uitto.tools.operations.ConsoleCommand;
import org.uitto.tools.operations.CountCommand;
import org.uitto.tools.operations.EraseCommand;
import org.uitto.tools.operations.ExportCommand;
import org.uitto.tools.operations.GroupsCommand;
import org.uitto.tools.operations.IdsCommand;
import org.uitto.tools.operations.LoadCommand;
import org.uitto.tools.operations.MembersCommand;
import org.uitto.tools.operations.MessagesCommand;
import org.uitto.tools.operations.MoveCommand;
import org.uitto.tools.operations.NodesCommand;
import org.uitto.tools.operations.QueryCommand;
import org.uitto.tools.operations.RebuildCommand;
import org.uitto.tools.operations.RecoverCommand;
import org.uitto.tools.operations.RestoreCommand;
import org.uitto.tools.operations.RetireCommand;
import org.uitto.tools.operations.ShowEntityCommand;
import org.uitto.tools.operations.SnapshotCommand;
import org.uitto.tools.operations.SplitCommand;
import org.uitto.tools.operations.SqlCommand;
import org.uitto.tools.operations.StatusCommand;
import org.uitto.tools.operations.TopCommand;
import org.uitto.tools.operations.TransferCommand;
import org.uitto.tools.operations.UniqueKeysCommand;
import org.uitto.tools.operations.UpgradeCommand;
import picocli.CommandLine.Command;

/** The operator's command line, {@code uitto}. Its commands work on the cluster of any application that uses Uitto. */
@Command(name = "uitto", description = "Operates a running Uitto cluster: your application's or the samples'.")
public final class OperatorCommand extends RootCommand implements ApplicationSettings {
    private static final String LOGGING = "logback.configurationFile";

    private final Optional<Config> applicationSettings;

    /** Creates the command. */
    public OperatorCommand() {
        this(Optional.empty());
    }

    private OperatorCommand(Optional<Config> applicationSettings) {
        this.applicationSettings = applicationSettings;
    }

    /** Like {@link #main(String[])}, with the settings of an application as the default of {@code --config}. */
    public static void main(String[] args, Config application) {
        new OperatorCommand(Optional.of(application)).runAndExit(args);
    }

    /** Runs the command in {@code args} and exits the process with its exit code. */
    public static void main(String[] args) {
        // Logback's default writes everything to standard output, which is reserved for the command's result.
        if (System.getProperty(LOGGING) == null && OperatorCommand.class.getResource("/logback.xml") == null) {
            System.setProperty(LOGGING, "cli-logback.xml");
        }
        new OperatorCommand().runAndExit(args);
    }

    @Override
    public Optional<Config> applicationSettings() {
        return applicationSettings;
    }

    @Override
    public CommandList commands() {
        return new CommandList()
                .task("Inspect a cluster")
                .add("status", StatusCommand.class, "Print the status of each replica")
                .add("groups", GroupsCommand.class, "List the groups with their leaders and replicas")
                .add("top", TopCommand.class, "Show a live view of problems, nodes and groups")
                .add("console", ConsoleCommand.class, "Serve a web console for the cluster and its data")
                .task("Change a cluster")
                .add("members", MembersCommand.class, "List, add, remove or replace the members of groups")
                .add("nodes", NodesCommand.class, "List the nodes, or pause and resume automatic repair")
                .add("balance", BalanceCommand.class, "Distribute replicas and leaders evenly over the nodes")
                .add("transfer", TransferCommand.class, "Transfer the leadership of a group")
                .add("snapshot", SnapshotCommand.class, "Take a snapshot and compact the log")
                .add("upgrade", UpgradeCommand.class, "Enable the newest protocol version")
                .task("Manage entities")
                .add("entity", ShowEntityCommand.class, "Print the state or the events of an entity")
                .add("count", CountCommand.class, "Count the entities of a type")
                .add("ids", IdsCommand.class, "List the ids of the entities of a type")
                .add("query", QueryCommand.class, "List the views of a type, or print the rows of one")
                .add("export", ExportCommand.class, "Print all states or events of some types as JSON Lines")
                .add("sql", SqlCommand.class, "Answer SQL queries from a copy of the entities")
                .add("load", LoadCommand.class, "Import a CSV, JSON Lines or Parquet file as records")
                .add("unique", UniqueKeysCommand.class, "Find a key, list duplicates, or allow a removal")
                .add("rebuild", RebuildCommand.class, "Recompute the states of entities from their events")
                .add("messages", MessagesCommand.class, "List, retry or discard durable messages")
                .add("erase", EraseCommand.class, "Erase an entity from all disks")
                .add("split", SplitCommand.class, "Split a group of entities")
                .add("move", MoveCommand.class, "Move an entity type into a shared log, or out of it")
                .add("retire", RetireCommand.class, "Delete an entity type or an actor that no node hosts")
                .task("Back up and recover")
                .add("backup", BackupCommand.class, "Write a backup of a running cluster")
                .add("restore", RestoreCommand.class, "Verify a backup, or start a new cluster from it")
                .add("recover", RecoverCommand.class, "Recover groups that have lost their majority")
                .add("journal", JournalCommand.class, "Verify, print or repair the journal of a stopped node")
                .task("Set up a shell")
                .add("completion", CompletionCommand.class, "Print a completion script for bash and zsh");
    }
}
