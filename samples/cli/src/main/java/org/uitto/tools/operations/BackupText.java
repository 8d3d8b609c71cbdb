package org.uitto.tools.operations;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.uitto.backup.BackupChain;
import org.uitto.backup.BackupReport;
import org.uitto.backup.BackupSummary;
import org.uitto.backup.GroupBackup;
import org.uitto.backup.UnusableBackupException;

/** Backups in words, for operators. */
final class BackupText {
    private BackupText() {}

    static String written(Path file, BackupReport report) {
        int count = report.contents().groups().size();
        return file + ": " + count + (count == 1 ? " group, " : " groups, ") + size(report.lengthBytes()) + ".";
    }

    /** What is in a backup, with those that it goes on from. */
    static void print(PrintWriter out, BackupChain backup) {
        for (int at = 0; at < backup.files().size(); at++) {
            BackupSummary summary = backup.summaries().get(at);
            out.println(
                    backup.files().get(at) + ": cluster \"" + summary.label().cluster() + "\", begun "
                            + summary.label().begun()
                            + summary.label()
                                    .before()
                                    .map(before -> ", goes on from " + before.fileName())
                                    .orElse(""));
            for (GroupBackup group : summary.groups()) {
                out.println(
                        "  " + group.name() + ": up to entry " + group.last().index() + " of nodes "
                                + new TreeSet<>(group.voters()) + "; "
                                + group.after()
                                        .map(after -> "only what came after entry " + after.index() + ", ")
                                        .orElse("state " + size(group.snapshotBytes()) + ", then ")
                                + group.entryCount() + " entries (" + size(group.entryBytes()) + ").");
            }
        }
        printOutcome(out, backup);
    }

    /** What a restore takes from all these files together. */
    private static void printOutcome(PrintWriter out, BackupChain backup) {
        Set<String> left = leftOut(backup);
        if (!left.isEmpty()) {
            out.println("A restore brings back " + restored(backup) + ", and NOT " + left
                    + ", which the last file does not have.");
        }
    }

    /** The groups that a restore brings back. */
    static Set<String> restored(BackupChain backup) {
        Set<String> restored = new TreeSet<>();
        backup.newest().forEach(group -> restored.add(group.name()));
        return restored;
    }

    /** The groups that only earlier files have. */
    static Set<String> leftOut(BackupChain backup) {
        Set<String> left = new TreeSet<>();
        backup.summaries().forEach(summary -> summary.groups().forEach(group -> left.add(group.name())));
        left.removeAll(restored(backup));
        return left;
    }

    static String size(long bytes) {
        if (bytes < 1024) {
            return bytes + " B";
        }
        return bytes < 1 << 20
                ? String.format(Locale.ROOT, "%.1f KiB", bytes / 1024.0)
                : String.format(Locale.ROOT, "%.1f MiB", bytes / 1048576.0);
    }

    /** Why a file could not be read or written. */
    static String reason(@Nullable Throwable failure) {
        if (failure instanceof AccessDeniedException denied) {
            return denied.getFile() + ": the user " + System.getProperty("user.name") + " may not read or write there.";
        } else if (failure instanceof FileSystemException file) {
            return file.getFile() + ": "
                    + (file.getReason() == null ? file.getClass().getSimpleName() : file.getReason()) + ".";
        } else if (failure instanceof IOException && !(failure instanceof UnusableBackupException)) {
            return "The file can't be read or written: " + failure.getMessage() + ". Is the disk full?";
        }
        return failure == null ? "" : String.valueOf(failure.getMessage());
    }
}
