package org.uitto.tools.operations;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.backup.BackupReport;
import org.uitto.backup.Backups.Wanted;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.terminal.Terminal;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code backup}: writes an online backup of replicated actors to a file. */
@Command(
        name = "backup",
        description =
                "Writes an online backup of GROUP, or of all groups, to FILE. It contains everything acknowledged before the start, including sessions and timers. With --every, FILE is a folder that receives periodic backups.",
        footer = {
            "%nWith --every, a backup is full after 23 incremental ones, when these reach the size of the last full one, or when a file is corrupt. The last file that has each group is always kept."
        })
public final class BackupCommand extends ClusterCommand {
    @Parameters(
            index = "0",
            paramLabel = "GROUP|all",
            completionCandidates = AllGroupsArgument.class,
            description = "The group; \"all\" for all groups of the cluster.")
    private String group = "";

    @Parameters(
            index = "1",
            paramLabel = "FILE",
            description = "A file that does not exist yet, or a pipe; \"-\" for standard output.")
    private Path file = Path.of("");

    @Option(
            names = "--since",
            paramLabel = "BACKUP",
            description = "Write an incremental backup, based on this earlier backup in the same folder.")
    private @Nullable Path since;

    @Option(
            names = "--allow-unreachable",
            description =
                    "Exit with 0 even if a node does not respond. Use it if you know that no group is on that node alone.")
    private boolean allowUnreachable;

    @ArgGroup(exclusive = false)
    private @Nullable Schedule schedule;

    /** The interval and retention of periodic backups. */
    static final class Schedule {
        @Option(
                names = "--every",
                required = true,
                paramLabel = "MINUTES",
                description = "Create a backup at this interval, until the command is stopped.")
        private double minutes = 60;

        @Option(
                names = "--keep",
                defaultValue = "7",
                paramLabel = "N",
                description =
                        "The number of full backups to keep, each with its incremental backups. Default: ${DEFAULT-VALUE}.")
        private int keep = 7;
    }

    @Override
    public Integer call() {
        List<String> groups = group.equals("all")
                ? List.of()
                : List.of(ArgumentTypes.group(group).value());
        Schedule periodic = schedule;
        if (periodic != null && (since != null || !(periodic.minutes >= 0.001) || periodic.keep < 1)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--every must be more than 0 minutes, --keep must be at least 1, and neither can be combined with --since.");
        }
        if (PipedBackupTempFile.isPipe(file)) {
            return toPipe(groups);
        }
        return cluster.withClient(raft -> periodic == null
                ? create(raft, new Wanted(groups, file, Optional.ofNullable(since), cluster.timeout()), null)
                : new BackupSchedule(file, periodic.keep, cluster.seconds("--every", periodic.minutes * 60))
                        .run(
                                (target, earlier) -> {
                                    create(raft, new Wanted(groups, target, earlier, cluster.timeout()), null);
                                    return Files.isRegularFile(target); // The file may still lack some groups.
                                },
                                this::printError));
    }

    private int toPipe(List<String> groups) {
        if (since != null || schedule != null) {
            throw new ParameterException(
                    spec.commandLine(), "--since and --every need files in a folder, and don't work with a pipe.");
        } else if (PipedBackupTempFile.isStandardStream(file) && Terminal.isOutput()) {
            throw new ParameterException(
                    spec.commandLine(), "Standard output is a terminal. Redirect it, or name a file for the backup.");
        }
        try (PipedBackupTempFile pipe = PipedBackupTempFile.open(file)) {
            if (PipedBackupTempFile.isStandardStream(file)) {
                pipe.reserveStandardOutput();
            }
            return cluster.withClient(
                    raft -> create(raft, new Wanted(groups, pipe.file(), Optional.empty(), cluster.timeout()), pipe));
        }
    }

    private int create(Raft raft, Wanted request, @Nullable PipedBackupTempFile pipe) {
        Path name = pipe == null ? request.file() : file;
        PrintWriter err = spec.commandLine().getErr();
        PrintWriter out = PipedBackupTempFile.isStandardStream(name) ? err : out();
        try {
            BackupReport report = raft.operations()
                    .backups()
                    .make(request)
                    .toCompletableFuture()
                    .join();
            if (pipe != null) {
                pipe.send();
            }
            boolean mayLackGroups =
                    request.actors().isEmpty() && !report.silent().isEmpty() && !allowUnreachable;
            boolean isComplete = report.failed().isEmpty() && !mayLackGroups;
            format.printJson(out, () -> BackupJson.created(name, report, isComplete));
            report.wholeAgain()
                    .forEach(
                            each -> format.printText(
                                    out,
                                    each
                                            + ": wrote a full backup, because its log no longer reaches back to the base backup, or the base may lack a field of its state."));
            format.printText(out, BackupText.written(name, report));
            report.silent()
                    .forEach(contact -> err.println("The node at " + contact
                            + " does not respond. Groups that only it knows of are not in the backup."
                            + (mayLackGroups ? " If there are none, use --allow-unreachable." : "")));
            report.failed().forEach((each, reason) -> err.println(each + " is NOT in the backup. " + reason));
            return isComplete ? ExitCode.OK : ExitCode.FAILED;
        } catch (CompletionException | IOException e) {
            Throwable cause = e instanceof CompletionException ? e.getCause() : e;
            String reason = BackupText.reason(cause instanceof UncheckedIOException io ? io.getCause() : cause);
            format.printJson(out, () -> BackupJson.failed(name, reason));
            err.println("No backup was made. " + reason);
            return ExitCode.FAILED;
        }
    }
}
