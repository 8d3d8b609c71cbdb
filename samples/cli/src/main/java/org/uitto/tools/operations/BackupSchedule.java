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
 * Makes backups into a folder at regular times, and deletes the oldest. A backup of all is followed by some that have only what came after it: until
 * these are as large together as the first, or there are {@value #MOST_LATER}. They are deleted together, for none is of use without those before it.
 */
final class BackupSchedule {
    private static final int MOST_LATER = 23;
    private static final String ALL = "-all.uitto";
    private static final String LATER = "-later.uitto";
    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-SSS").withZone(ZoneOffset.UTC);
    private static final Pattern NAME = Pattern.compile("(\\d{8}-\\d{6}-\\d{3})(" + ALL + "|" + LATER + ")");
    private static final Pattern HALF = Pattern.compile(NAME + "\\.part");

    private final Path folder;
    private final int keep;
    private final Duration pause;

    /** Those in each file that was looked into: that reads all of it. */
    private final Map<Path, Set<String>> groups = new HashMap<>();

    /** @param keep how many backups of all, with those that go on from them */
    BackupSchedule(Path folder, int keep, Duration pause) {
        this.folder = folder;
        this.keep = keep;
        this.pause = pause;
        if (!Files.isDirectory(folder)) {
            throw new SettingsRefused(folder + ": there is no such folder. Make it first; backups go into it.");
        }
    }

    /**
     * Goes on until the process is ended, also when a backup fails: the next may not.
     *
     * @param backup makes a backup as this file, which goes on from an earlier one if one is given; says whether it is there
     * @param complain is told what else goes wrong
     */
    int run(BiPredicate<Path, Optional<Path>> backup, Consumer<String> complain) {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                makeNext(backup);
            } catch (IOException | UncheckedIOException e) { // A disk in the network may be back before the next.
                complain.accept(folder + " can't be read or written: " + e);
            }
            LockSupport.parkNanos(pause.toNanos());
        }
        return ExitCode.OK;
    }

    /** Makes one backup, and deletes those that are too many then. */
    void makeNext(BiPredicate<Path, Optional<Path>> backup) throws IOException {
        deleteHalves();
        List<List<Path>> chains = chains();
        Optional<Path> earlier = chains.isEmpty() ? Optional.empty() : goesOnFrom(chains.get(chains.size() - 1));
        String stamp = nextStamp();
        boolean isMade = earlier.isPresent() && backup.test(folder.resolve(stamp + LATER), earlier);
        if (isMade
                || backup.test(
                        folder.resolve(stamp + ALL), Optional.empty())) { // An earlier one may be damaged, or gone.
            deleteOld();
        }
    }

    /** Later than that of each backup that is there: when one of them was made, the clock may have been ahead. */
    private String nextStamp() throws IOException {
        List<Path> present = files(NAME);
        Optional<Instant> newest = present.isEmpty() ? Optional.empty() : madeAt(present.get(present.size() - 1));
        Instant now = Instant.now();
        return STAMP.format(
                newest.map(made -> made.plusMillis(1)).filter(now::isBefore).orElse(now));
    }

    private static Optional<Instant> madeAt(Path file) {
        Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
        try {
            return name.lookingAt() ? Optional.of(STAMP.parse(name.group(1), Instant::from)) : Optional.empty();
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    /** Those that have such a name and a time in it, the oldest first; other files are none of this. */
    private List<Path> files(Pattern name) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file ->
                            name.matcher(String.valueOf(file.getFileName())).matches())
                    .filter(file -> madeAt(file).isPresent())
                    .sorted()
                    .toList();
        }
    }

    /** What backups have left that were killed in their midst. Whoever writes one holds its lock. */
    private void deleteHalves() throws IOException {
        for (Path half : files(HALF)) {
            try (FileChannel opened = FileChannel.open(half, StandardOpenOption.WRITE)) {
                if (opened.tryLock() != null) {
                    Files.delete(half);
                }
            } catch (IOException | OverlappingFileLockException e) {
                // It costs room, and no backup.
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
            if (haveAllOf(old, chains.subList(chain + 1, chains.size()))) {
                for (int at = old.size() - 1; at >= 0; at--) { // So that what is left is whole at any time.
                    Files.deleteIfExists(old.get(at));
                    groups.remove(old.get(at));
                }
            }
        }
    }

    /** Whether {@code later} have every group of {@code old}. Looks at the newest first, which mostly has them all. */
    private boolean haveAllOf(List<Path> old, List<List<Path>> later) throws IOException {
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

    /** None if it can't be read, for then it is of no use. */
    private Set<String> groups(Path file) throws IOException {
        Set<String> known = groups.get(file);
        if (known == null) {
            try {
                known = BackupSummary.of(file).groups().stream()
                        .map(GroupBackup::name)
                        .collect(Collectors.toSet());
            } catch (UnusableBackupException e) {
                known = Set.of();
            }
            groups.put(file, known);
        }
        return known;
    }

    private static Optional<Path> goesOnFrom(List<Path> chain) throws IOException {
        long laterBytes = 0;
        for (Path later : chain.subList(1, chain.size())) {
            laterBytes += Files.size(later);
        }
        return chain.size() > MOST_LATER || laterBytes > Files.size(chain.get(0))
                ? Optional.empty()
                : Optional.of(chain.get(chain.size() - 1));
    }

    /** Each backup of all with those that go on from it, the oldest first. */
    private List<List<Path>> chains() throws IOException {
        List<List<Path>> chains = new ArrayList<>();
        for (Path file : files(NAME)) {
            if (file.toString().endsWith(ALL)) {
                chains.add(new ArrayList<>(List.of(file)));
            } else if (!chains.isEmpty()) {
                chains.get(chains.size() - 1).add(file);
            }
        }
        return chains;
    }
}
