package org.uitto.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import org.uitto.backup.BackupSummary.Contents;
import org.uitto.backup.internal.BackupCluster;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;

/** One backup on its way to a file: group after group. Blocks its thread. */
final class BackupJob {
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final BackupCluster reach;
    private final Backups.Wanted wanted;
    private final List<String> wholeAgain = new ArrayList<>();
    private final Map<String, String> failed = new TreeMap<>();
    private final Set<String> silent = new TreeSet<>();

    BackupJob(BackupCluster reach, Backups.Wanted wanted) {
        this.reach = reach;
        this.wanted = wanted;
    }

    BackupReport run() throws IOException {
        Path file = wanted.file();
        Collection<GroupId> groups = groups();
        String cluster = cluster(groups);
        Optional<Contents> before =
                wanted.since().isPresent() ? Optional.of(earlier(wanted.since().get(), cluster)) : Optional.empty();
        BackupLabel label = new BackupLabel(
                new SecureRandom().nextLong() | 1, // Never 0.
                cluster,
                Instant.now(),
                before.map(earlier -> new BackupLabel.Before(
                        earlier.summary().label().id(),
                        Objects.requireNonNull(wanted.since().get().getFileName())
                                .toString())));
        before.ifPresent(earlier -> noteMissing(earlier, groups));
        try (BackupWriter writer = BackupWriter.create(file, label)) {
            for (GroupId group : groups) {
                writeIfPossible(writer, group, before);
            }
            if (failed.keySet().containsAll(groups.stream().map(GroupId::value).toList())) {
                throw new UnusableBackupException(String.join(" ", failed.values()));
            }
            BackupSummary summary = writer.finish();
            return new BackupReport(file, Files.size(file), summary, wholeAgain, failed, silent);
        }
    }

    /** The name of the cluster, by any group that somebody leads. */
    private String cluster(Collection<GroupId> groups) throws IOException {
        Optional<UnusableBackupException> first = Optional.empty();
        for (GroupId group : groups) {
            try {
                return new GroupCopy(reach, group, wanted.timeout(), silent)
                        .source()
                        .extent()
                        .cluster();
            } catch (UnusableBackupException e) {
                first = first.or(() -> Optional.of(e));
            }
        }
        throw first.orElseThrow();
    }

    /** Whoever makes backups of all wants to know when one is not there any more. */
    private void noteMissing(Contents earlier, Collection<GroupId> groups) {
        if (wanted.actors().isEmpty()) {
            earlier.endings().keySet().stream()
                    .filter(group -> !groups.contains(group))
                    .forEach(group ->
                            failed.put(group.value(), "It is in the earlier backup, and no node that answers has it."));
        }
    }

    /** One that can't be copied is no reason to have none of the others. */
    private void writeIfPossible(BackupWriter writer, GroupId group, Optional<Contents> before) throws IOException {
        BackupWriter.Mark begin = writer.mark();
        try {
            write(writer, group, before);
        } catch (UnusableBackupException e) {
            writer.backTo(begin);
            failed.put(group.value(), String.valueOf(e.getMessage()));
        }
    }

    /** A later backup names the earlier one by its file name alone, so that a folder can be moved. */
    private Contents earlier(Path since, String cluster) throws IOException {
        Path folder = since.toAbsolutePath().normalize().getParent();
        if (!Objects.equals(folder, wanted.file().toAbsolutePath().normalize().getParent())) {
            throw new UnusableBackupException(wanted.file() + " can't go on from " + since
                    + ": both have to be in one folder, for one is of no use without the other.");
        }
        BackupChain.endingWith(since); // What goes on from half a chain could never be restored.
        Contents earlier = BackupSummary.contentsOf(since);
        if (!earlier.summary().label().cluster().equals(cluster)) {
            throw new UnusableBackupException(since + " is of cluster \""
                    + earlier.summary().label().cluster() + "\", and this one is \"" + cluster
                    + "\" (uitto.cluster). Make a backup without an earlier one.");
        }
        return earlier;
    }

    private Collection<GroupId> groups() throws IOException {
        Backups.Found found = found();
        Collection<GroupId> present = found.groups();
        silent.addAll(found.silent());
        if (present.isEmpty()) {
            throw new UnusableBackupException(
                    "No node at any of " + reach.contacts() + " has named a replicated actor for "
                            + reach.patience().toMillis() + " ms (uitto.proxy.give-up-after). Are they up?");
        }
        TreeSet<GroupId> groups = new TreeSet<>();
        wanted.actors().forEach(name -> groups.add(new GroupId(name)));
        groups.removeAll(present);
        if (!groups.isEmpty()) {
            throw new UnusableBackupException("No node has " + groups + ". There are " + present + ".");
        }
        wanted.actors().forEach(name -> groups.add(new GroupId(name)));
        return groups.isEmpty() ? present : groups;
    }

    /** Asks until somebody has a group, for as long as others wait who want something of the cluster. */
    private Backups.Found found() {
        long beganNanos = System.nanoTime();
        Backups.Found found = Backups.find(reach, wanted.timeout());
        while (found.groups().isEmpty()
                && System.nanoTime() - beganNanos < reach.patience().toNanos()) {
            LockSupport.parkNanos(PAUSE.toNanos());
            found = Backups.find(reach, wanted.timeout());
        }
        return found;
    }

    private void write(BackupWriter writer, GroupId group, Optional<Contents> before) throws IOException {
        Optional<BackupSummary.Ending> earlier = before.flatMap(contents -> contents.endingOf(group));
        BackupWriter.Mark begin = writer.mark();
        GroupCopy copy = new GroupCopy(reach, group, wanted.timeout(), silent);
        for (int attempt = 1; ; attempt++) {
            GroupCopy.Source source = copy.source();
            boolean goesOn = earlier.isPresent()
                    && copy.reachesBackTo(
                            source, earlier.get().last(), earlier.get().configuration());
            LogPosition after = goesOn ? earlier.orElseThrow().last() : LogPosition.ZERO;
            if (isWritten(copy, writer, source, after, attempt)) {
                if (earlier.isPresent() && !goesOn) {
                    wholeAgain.add(group.value());
                }
                return;
            }
            writer.backTo(begin);
            if (attempt == GroupCopy.MAX_ATTEMPTS) {
                throw new UnusableBackupException("The log of " + group + " is compacted faster than it can be read, "
                        + attempt + " times in a row. Make the backup nearer to the nodes, or when less is written.");
            }
        }
    }

    /** A node that has gone away meanwhile is no reason to give up: another has the same. */
    private static boolean isWritten(
            GroupCopy copy, BackupWriter writer, GroupCopy.Source source, LogPosition after, int attempt)
            throws IOException {
        try {
            return copy.write(writer, source, after);
        } catch (UnusableBackupException e) {
            if (attempt == GroupCopy.MAX_ATTEMPTS) {
                throw e;
            }
            return false;
        }
    }
}
