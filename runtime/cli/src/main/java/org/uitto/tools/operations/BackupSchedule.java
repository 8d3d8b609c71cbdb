package org.uitto.tools.operations;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.uitto.backup.BackupSummary;
import org.uitto.backup.GroupBackup;
import org.uitto.backup.UnusableBackupException;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.commandline.SettingsRefused;

/**
 * Writes periodic backups to a folder, and deletes the oldest. Each full backup is followed by incremental ones, until
 * their total size exceeds that of the full backup or there are {@value #MAX_INCREMENTALS}. Such a chain is deleted as
 * a whole, because an incremental backup is useless without its predecessors.
 */
final class BackupSchedule {
    private static final int MAX_INCREMENTALS = 23;
    private static final String FULL_SUFFIX = "-all.uitto";
    private static final String INCREMENTAL_SUFFIX = "-later.uitto";
    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-SSS").withZone(ZoneOffset.UTC);
    private static final Pattern NAME =
            Pattern.compile("(\\d{8}-\\d{6}-\\d{3})(" + FULL_SUFFIX + "|" + INCREMENTAL_SUFFIX + ")");
    private static final Pattern PARTIAL_NAME = Pattern.compile(NAME + "\\.part");

    private final Path folder;
    private final int keep;
    private final Duration interval;

    /** Caches the groups in each file, because listing them reads the whole file. */
    private final Map<Path, Set<String>> groups = new HashMap<>();

    /**
     * Creates a schedule.
     *
     * @param keep the number of full backups to keep, each with its incremental backups
     */
    BackupSchedule(Path folder, int keep, Duration interval) {
        this.folder = folder;
        this.keep = keep;
        this.interval = interval;
        if (!Files.isDirectory(folder)) {
            throw new SettingsRefused(folder + ": no such folder. Create it first; the backups are written to it.");
        }
    }

    /**
     * Runs until the process is stopped, and continues after a failed backup.
     *
     * @param backup writes a backup to the given file, incremental to the given base if there is one, and returns
     *     whether the file exists
     * @param onError receives other errors
     */
    int run(BiPredicate<Path, Optional<Path>> backup, Consumer<String> onError) {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                createNext(backup);
            } catch (IOException | UncheckedIOException e) { // A network disk may be back in time for the next backup.
                onError.accept(folder + " can't be read or written: " + e);
            }
            LockSupport.parkNanos(interval.toNanos());
        }
        return ExitCode.OK;
    }

    /** Creates one backup, and then applies the retention limit. */
    void createNext(BiPredicate<Path, Optional<Path>> backup) throws IOException {
        deletePartialFiles();
        List<List<Path>> chains = chains();
        Optional<Path> earlier = chains.isEmpty() ? Optional.empty() : nextBase(chains.getLast());
        String stamp = nextStamp();
        boolean isCreated = earlier.isPresent() && backup.test(folder.resolve(stamp + INCREMENTAL_SUFFIX), earlier);
        if (isCreated
                || backup.test(
                        folder.resolve(stamp + FULL_SUFFIX),
                        Optional.empty())) { // The base backup may be corrupt or missing.
            deleteOld();
        }
    }

    /**
     * Returns a timestamp later than that of every existing backup, even if the clock was ahead when one was created.
     */
    private String nextStamp() throws IOException {
        List<Path> present = files(NAME);
        Optional<Instant> newest = present.isEmpty() ? Optional.empty() : createdAt(present.getLast());
        Instant now = Instant.now();
        return STAMP.format(newest.map(created -> created.plusMillis(1))
                .filter(now::isBefore)
                .orElse(now));
    }

    private static Optional<Instant> createdAt(Path file) {
        Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
        try {
            return name.lookingAt() ? Optional.of(STAMP.parse(name.group(1), Instant::from)) : Optional.empty();
        } catch (DateTimeException _) {
            return Optional.empty();
        }
    }

    /** Returns the files with a matching name and a valid timestamp, oldest first. Other files are ignored. */
    private List<Path> files(Pattern name) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file ->
                            name.matcher(String.valueOf(file.getFileName())).matches())
                    .filter(file -> createdAt(file).isPresent())
                    .sorted()
                    .toList();
        }
    }

    /** Deletes the partial files of interrupted backups. A file that is being written is locked, and is kept. */
    private void deletePartialFiles() throws IOException {
        for (Path partial : files(PARTIAL_NAME)) {
            try (FileChannel opened = FileChannel.open(partial, StandardOpenOption.WRITE)) {
                if (opened.tryLock() != null) {
                    Files.delete(partial);
                }
            } catch (IOException | OverlappingFileLockException _) {
                // A leftover file only wastes space.
            }
        }
    }

    private void deleteOld() throws IOException {
        List<List<Path>> chains = chains();
        if (chains.size() <= keep) {
            return;
        }
        for (int chain = 0; chain < chains.size() - keep; chain++) {
            List<Path> old = chains.get(chain);
            if (containAllGroups(old, chains.subList(chain + 1, chains.size()))) {
                for (int at = old.size() - 1;
                        at >= 0;
                        at--) { // Newest first, so that the rest of the chain is valid at all times.
                    Files.deleteIfExists(old.get(at));
                    groups.remove(old.get(at));
                }
            }
        }
    }

    /**
     * Returns whether {@code later} contain every group of {@code old}. Starts with the newest chain, which usually has
     * them all.
     */
    private boolean containAllGroups(List<Path> old, List<List<Path>> later) throws IOException {
        Set<String> missing = new HashSet<>();
        for (Path file : old) {
            missing.addAll(groups(file));
        }
        for (int chain = later.size() - 1; chain >= 0 && !missing.isEmpty(); chain--) {
            for (Path file : later.get(chain)) {
                if (!missing.isEmpty()) {
                    missing.removeAll(groups(file));
                }
            }
        }
        return missing.isEmpty();
    }

    /** Returns the groups in {@code file}; none if it is unusable. */
    private Set<String> groups(Path file) throws IOException {
        Set<String> known = groups.get(file);
        if (known == null) {
            try {
                known = BackupSummary.of(file).groups().stream()
                        .map(GroupBackup::name)
                        .collect(Collectors.toSet());
            } catch (UnusableBackupException _) {
                known = Set.of();
            }
            groups.put(file, known);
        }
        return known;
    }

    private static Optional<Path> nextBase(List<Path> chain) throws IOException {
        long incrementalBytes = 0;
        for (Path later : chain.subList(1, chain.size())) {
            incrementalBytes += Files.size(later);
        }
        return chain.size() > MAX_INCREMENTALS || incrementalBytes > Files.size(chain.getFirst())
                ? Optional.empty()
                : Optional.of(chain.getLast());
    }

    /** Returns each full backup with its incremental backups, oldest first. */
    private List<List<Path>> chains() throws IOException {
        List<List<Path>> chains = new ArrayList<>();
        for (Path file : files(NAME)) {
            if (file.toString().endsWith(FULL_SUFFIX)) {
                chains.add(new ArrayList<>(List.of(file)));
            } else if (!chains.isEmpty()) {
                chains.getLast().add(file);
            }
        }
        return chains;
    }
}
