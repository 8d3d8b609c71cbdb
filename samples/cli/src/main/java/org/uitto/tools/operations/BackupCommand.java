package org.uitto.tools.operations;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.backup.BackupReport;
import org.uitto.backup.Backups.Wanted;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.commandline.OutputFormat;
import org.uitto.tools.terminal.Terminal;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code backup}: copies what replicated actors have come to into a file, while they go on. */
@Command(
        name = "backup",
        description =
                "Writes what GROUP, or every group, has come to into FILE, while it goes on: all that was acknowledged"
                        + " before, with sessions and timers. With --every FILE is a folder that gets backups again and again.")
public final class BackupCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterAccess cluster = new ClusterAccess();

    @Mixin
    private OutputFormat answer = new OutputFormat();

    @Parameters(
            index = "0",
            paramLabel = "GROUP|all",
            completionCandidates = AllGroups.class,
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
            description = "An earlier backup in the same folder: only what came after it is written.")
    private @Nullable Path since;

    @Option(
            names = "--allow-unreachable",
            description =
                    "Exit with 0 although a node does not answer. Use it if you know that no group is on that node alone.")
    private boolean allowUnreachable;

    @ArgGroup(exclusive = false)
    private @Nullable Schedule schedule;

    /** When to make backups by itself, and how many stay. */
    static final class Schedule {
        @Option(
                names = "--every",
                required = true,
                paramLabel = "MINUTES",
                description = "Make a backup every so many minutes, until this is ended.")
        private double minutes = 60;

        @Option(
                names = "--keep",
                defaultValue = "7",
                paramLabel = "N",
                description = "How many backups of all to keep, each with the later ones that go on from it. Default:"
                        + " ${DEFAULT-VALUE}.")
        private int keep = 7;
    }

    @Override
    public Integer call() {
        List<String> groups = group.equals("all")
                ? List.of()
                : List.of(new GroupConverter().convert(group).value());
        Schedule regular = schedule;
        if (regular != null && (since != null || !(regular.minutes >= 0.001) || regular.keep < 1)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--every takes a number of minutes above 0, --keep at least 1, and --since goes with neither.");
        }
        if (BackupPipe.isPipe(file)) {
            return toPipe(groups);
        }
        return cluster.ask(raft -> regular == null
                ? make(raft, new Wanted(groups, file, Optional.ofNullable(since), cluster.timeout()), null)
                : new BackupSchedule(file, regular.keep, cluster.seconds("--every", regular.minutes * 60))
                        .run(
                                (target, earlier) -> {
                                    make(raft, new Wanted(groups, target, earlier, cluster.timeout()), null);
                                    return Files.isRegularFile(
                                            target); // Some groups may be missing in it all the same.
                                },
                                spec.commandLine().getErr()::println));
    }

    private int toPipe(List<String> groups) {
        if (since != null || schedule != null) {
            throw new ParameterException(
                    spec.commandLine(), "--since and --every need files in a folder, and don't work with a pipe.");
        } else if (BackupPipe.isStandardStream(file) && Terminal.isOutput()) {
            throw new ParameterException(
                    spec.commandLine(), "Standard output is a terminal. Redirect it, or name a file for the backup.");
        }
        try (BackupPipe pipe = BackupPipe.open(file)) {
            if (BackupPipe.isStandardStream(file)) {
                pipe.reserveStandardOutput();
            }
            return cluster.ask(
                    raft -> make(raft, new Wanted(groups, pipe.file(), Optional.empty(), cluster.timeout()), pipe));
        }
    }

    private int make(Raft raft, Wanted wanted, @Nullable BackupPipe pipe) {
        Path name = pipe == null ? wanted.file() : file;
        PrintWriter err = spec.commandLine().getErr();
        PrintWriter out =
                BackupPipe.isStandardStream(name) ? err : spec.commandLine().getOut();
        try {
            BackupReport report = raft.operations()
                    .backups()
                    .make(wanted)
                    .toCompletableFuture()
                    .join();
            if (pipe != null) {
                pipe.send();
            }
            boolean mayLackGroups =
                    wanted.actors().isEmpty() && !report.silent().isEmpty() && !allowUnreachable;
            boolean isComplete = report.failed().isEmpty() && !mayLackGroups;
            answer.printJson(out, () -> BackupJson.made(name, report, isComplete));
            report.wholeAgain()
                    .forEach(each -> answer.printText(
                            out,
                            each + ": written as a whole, for its log does not reach back to the earlier backup."));
            answer.printText(out, BackupText.written(name, report));
            report.silent()
                    .forEach(contact -> err.println("The node at " + contact
                            + " does not answer. Groups that only it knows of are not in the backup."
                            + (mayLackGroups ? " If there are none, use --allow-unreachable." : "")));
            report.failed().forEach((each, reason) -> err.println(each + " is NOT in the backup. " + reason));
            return isComplete ? ExitCode.OK : ExitCode.FAILED;
        } catch (CompletionException | IOException e) {
            Throwable cause = e instanceof CompletionException ? e.getCause() : e;
            String reason = BackupText.reason(cause instanceof UncheckedIOException io ? io.getCause() : cause);
            answer.printJson(out, () -> BackupJson.failed(name, reason));
            err.println("No backup was made. " + reason);
            return ExitCode.FAILED;
        }
    }
}
