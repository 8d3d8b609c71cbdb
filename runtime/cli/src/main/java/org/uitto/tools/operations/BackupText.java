package org.uitto.tools.operations;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.uitto.backup.BackupChain;
import org.uitto.backup.BackupReport;
import org.uitto.backup.BackupStatus;
import org.uitto.backup.BackupSummary;
import org.uitto.backup.GroupBackup;
import org.uitto.backup.UnusableBackupException;
import org.uitto.tools.operations.Finding.Kind;

/** Renders the results of backup and restore as text. */
final class BackupText {
    /** The same as in the alert on the age of backups. */
    private static final Duration AGE_TOLERANCE = Duration.ofMinutes(5);

    private BackupText() {}

    static String written(Path file, BackupReport report) {
        int count = report.contents().groups().size();
        return file + ": " + count + (count == 1 ? " group, " : " groups, ") + size(report.lengthBytes()) + "."
                + partial(report.contents()).map(text -> " " + text).orElse("");
    }

    /** Describes the continuous backups in one line. */
    static String status(BackupStatus status) {
        return "Backups to " + status.location()
                + status.node().map(node -> " by node " + node).orElse(", which no node makes at the moment") + ": "
                + status.lastPoint()
                        .map(time -> "the last restore point is " + time + ", "
                                + status.age().toSeconds() + " s ago.")
                        .orElse("no restore point is known yet.");
    }

    /** Returns why the backups do not protect the cluster's data. */
    static List<Finding> problems(BackupStatus status) {
        List<Finding> problems = new ArrayList<>();
        status.problems().forEach(problem -> problems.add(Kind.BACKUP_LOCATION.of("On " + problem)));
        status.errors().stream()
                .filter(error -> !status.problems().contains(error))
                .forEach(error -> problems.add(Kind.BACKUP.of("Backups fail on " + error)));
        if (!status.omitted().isEmpty()) {
            problems.add(
                    Kind.BACKUP.of(
                            "Restore points are partial, because " + status.omitted()
                                    + " cannot be copied. Deploy, repair or retire these groups."
                                    + " Until then their last copies do not expire, and may keep erased entities for which \"erase\" has reported no time."));
        }
        if (status.age().compareTo(status.interval().multipliedBy(2).plus(AGE_TOLERANCE)) > 0) {
            problems.add(Kind.BACKUP.of(
                    "The next restore point is overdue. See UittoBackupStale in docs/operate/runbook.md."));
        }
        return problems;
    }

    static List<String> notices(BackupStatus status) {
        return status.notices().stream().map(notice -> "On " + notice).toList();
    }

    /** Returns a warning if groups are missing from the backup, or may be. */
    static Optional<String> partial(BackupSummary summary) {
        return summary.unlisted().isEmpty()
                ? missing(summary)
                : Optional.of(missing(summary).map(text -> text + " ").orElse("")
                        + "The backup may lack groups that it does not name, so check that it has all your types. When it was made: "
                        + String.join(". ", summary.unlisted()) + ".");
    }

    private static Optional<String> missing(BackupSummary summary) {
        return summary.missing().isEmpty()
                ? Optional.empty()
                : Optional.of("The backup is partial: it lacks "
                        + (summary.groups().stream().map(GroupBackup::name).anyMatch(summary.missing()::contains)
                                ? "a current copy of "
                                : "")
                        + summary.missing().stream().map(summary::describe).toList() + ".");
    }

    /** Prints the contents of a backup and of its base backups. */
    static void print(PrintWriter out, BackupChain backup) {
        for (int at = 0; at < backup.files().size(); at++) {
            BackupSummary summary = backup.summaries().get(at);
            out.println(
                    backup.files().get(at) + ": cluster \"" + summary.label().cluster() + "\", started "
                            + summary.label().begun()
                            + summary.label()
                                    .before()
                                    .map(before -> ", incremental to " + before.fileName())
                                    .orElse(""));
            for (GroupBackup group : summary.groups()) {
                out.println("  " + summary.describe(group.name()) + ": up to entry "
                        + group.last().index() + " of nodes " + new TreeSet<>(group.voters()) + "; "
                        + group.after()
                                .map(after -> "incremental after entry " + after.index() + ", ")
                                .orElse("snapshot " + size(group.snapshotBytes()) + ", then ")
                        + group.entryCount() + (group.entryCount() == 1 ? " entry (" : " entries (")
                        + size(group.entryBytes()) + ").");
            }
            partial(summary).ifPresent(text -> out.println("  " + text));
        }
        printOmittedGroups(out, backup);
    }

    /** Warns if a restore of the chain would omit groups. */
    private static void printOmittedGroups(PrintWriter out, BackupChain backup) {
        Set<String> omitted = omitted(backup);
        if (!omitted.isEmpty()) {
            out.println("A restore brings back " + restored(backup) + ", and NOT " + omitted
                    + ", which the last file does not have.");
        }
    }

    /** Returns the groups that a restore brings back. */
    static Set<String> restored(BackupChain backup) {
        Set<String> restored = new TreeSet<>();
        backup.newest().forEach(group -> restored.add(group.name()));
        return restored;
    }

    /** Returns the groups that are only in earlier files, or could not be copied. */
    static Set<String> omitted(BackupChain backup) {
        Set<String> omitted = new TreeSet<>();
        backup.summaries().forEach(summary -> summary.groups().forEach(group -> omitted.add(group.name())));
        backup.summaries().forEach(summary -> omitted.addAll(summary.missing()));
        omitted.removeAll(restored(backup));
        return omitted;
    }

    static String size(long bytes) {
        if (bytes < 1024) {
            return bytes + " B";
        }
        return bytes < 1 << 20
                ? String.format(Locale.ROOT, "%.1f KiB", bytes / 1024.0)
                : String.format(Locale.ROOT, "%.1f MiB", bytes / 1048576.0);
    }

    /** Describes why a file could not be read or written. */
    static String reason(@Nullable Throwable failure) {
        return switch (failure) {
            case null -> "";
            case AccessDeniedException denied ->
                denied.getFile() + ": permission denied for user " + System.getProperty("user.name") + ".";
            case FileSystemException file ->
                file.getFile() + ": "
                        + (file.getReason() == null ? file.getClass().getSimpleName() : file.getReason()) + ".";
            case IOException _
            when !(failure instanceof UnusableBackupException) ->
                "The file can't be read or written: " + failure.getMessage() + ". Is the disk full?";
            default -> String.valueOf(failure.getMessage());
        };
    }
}
