package org.uitto.backup;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.store.internal.snapshot.SnapshotManifest;

/** The snapshot files that a chain of backups contains, and what a restore still needs from earlier backups. Not thread-safe. */
final class ChainFiles {
    private Optional<BackupSummary.Contents> newest = Optional.empty();
    private Map<GroupId, LogPosition> neededEnds = Map.of();
    private final Set<GroupId> withFullSection = new HashSet<>();
    private final Set<GroupFile> contained = new HashSet<>();
    private final Set<GroupFile> needed = new HashSet<>();
    private final Map<GroupId, String> sources = new HashMap<>();

    /** Adds the next backup, from the newest to the oldest. Fails if the later ones do not continue it. */
    void prepend(Path file, BackupSummary.Contents backup) throws UnusableBackupException {
        for (Map.Entry<GroupId, LogPosition> end : neededEnds.entrySet()) {
            LogPosition found = backup.endingOf(end.getKey())
                    .orElseThrow(() -> new UnusableBackupException(file + " does not contain " + end.getKey()
                            + ", although a later incremental backup depends on it."))
                    .last();
            if (!found.equals(end.getValue())) {
                throw new UnusableBackupException(file + " ends with entry " + found + " of " + end.getKey()
                        + ", but the next backup starts after " + end.getValue() + ".");
            }
        }
        Map<GroupId, LogPosition> bases = new TreeMap<>(backup.bases());
        if (newest.isEmpty()) {
            newest = Optional.of(backup);
        } else {
            bases.keySet().retainAll(neededEnds.keySet());
            newest = Optional.of(newest().completedBy(neededEnds.keySet(), Optional.of(backup)));
        }
        neededEnds = bases;
        contained.addAll(backup.files());
        for (GroupBackup section : backup.summary().groups()) {
            GroupId group = new GroupId(section.name());
            boolean isRestored =
                    section.after().isEmpty() && newest().endingOf(group).isPresent() && withFullSection.add(group);
            SnapshotManifest manifest = backup.manifests().get(group);
            if (isRestored && manifest != null) {
                sources.put(group, section.source());
                manifest.files().forEach(owned -> needed.add(new GroupFile(group, owned)));
            }
        }
    }

    /** Adds a backup that is newer than all others, for the next incremental one. */
    void append(BackupSummary.Contents backup) {
        contained.addAll(backup.files());
        backup.summary().groups().stream()
                .filter(section -> backup.manifests().containsKey(new GroupId(section.name())))
                .forEach(section -> sources.put(new GroupId(section.name()), section.source()));
    }

    BackupSummary.Contents newest() {
        return newest.orElseThrow();
    }

    boolean isComplete() {
        return neededEnds.isEmpty() && contained.containsAll(needed);
    }

    boolean contains(GroupFile file) {
        return contained.contains(file);
    }

    /** Returns the node that the group's latest files came from. The other replicas have different files. */
    Optional<String> sourceOf(GroupId group) {
        return Optional.ofNullable(sources.get(group));
    }
}
