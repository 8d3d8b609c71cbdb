package org.uitto.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * A backup together with the earlier backups that it is incremental to.
 *
 * @param files the backup files, oldest first
 * @param summaries the summary of each file, in the same order
 */
public record BackupChain(List<Path> files, List<BackupSummary> summaries) {
    public BackupChain {
        files = List.copyOf(files);
        summaries = List.copyOf(summaries);
    }

    /**
     * Reads {@code newest} and the earlier backups that it depends on, which must be in the same folder, and verifies
     * all checksums.
     *
     * @throws UnusableBackupException if a file is missing, incomplete or corrupt
     */
    public static BackupChain endingWith(Path newest) throws IOException {
        return endingWith(newest, new ChainFiles());
    }

    /** Also adds each backup to {@code index}. */
    static BackupChain endingWith(Path newest, ChainFiles index) throws IOException {
        return endingWith(newest, index, _ -> {});
    }

    /** Provides a file of the chain before it is read. */
    interface Fetcher {
        void fetch(Path file) throws IOException;
    }

    static BackupChain endingWith(Path newest, ChainFiles index, Fetcher fetcher) throws IOException {
        fetcher.fetch(newest);
        List<Path> files = new ArrayList<>(List.of(newest));
        index.prepend(newest, BackupSummary.contentsOf(newest));
        List<BackupSummary> summaries = new ArrayList<>(List.of(index.newest().summary()));
        while (!index.isComplete()) {
            BackupSummary later = summaries.getLast();
            Path file = files.getLast();
            Optional<BackupLabel.Before> before = later.label().before();
            if (before.isEmpty()) {
                throw new UnusableBackupException(
                        file + " is an incremental backup, but does not name its base backup.");
            }
            Path earlier = file.resolveSibling(before.get().fileName());
            fetcher.fetch(earlier);
            if (!Files.isRegularFile(earlier)) {
                throw new UnusableBackupException(file + " is an incremental backup, and its base backup is missing: "
                        + earlier + ". Put it into the same folder.");
            }
            BackupSummary.Contents found = BackupSummary.contentsOf(earlier);
            if (found.summary().label().id() != before.get().id() || files.contains(earlier)) {
                throw new UnusableBackupException(
                        earlier + " is not the base backup of " + file + ". Put the right one into the same folder.");
            }
            files.add(earlier);
            summaries.add(found.summary());
            index.prepend(earlier, found);
        }
        Collections.reverse(files);
        Collections.reverse(summaries);
        return new BackupChain(files, summaries);
    }

    /** Returns the groups of the newest backup, in file order. */
    public List<GroupBackup> newest() {
        return last().groups();
    }

    BackupSummary last() {
        return summaries.getLast();
    }

    /** Returns the groups that the newest backup could not copy. */
    List<String> missing() {
        return last().missing();
    }
}
