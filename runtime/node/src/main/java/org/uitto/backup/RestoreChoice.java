package org.uitto.backup;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.uitto.backup.internal.BackupSettings;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.log.GroupId;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.shared.SharedLog;

/**
 * Restore options.
 *
 * @param members the node ids of each actor's members, by actor name; the entry {@link #ALL} applies to all actors that
 *     are not listed. The default is all nodes, provided that the actor ran on all nodes of the original cluster
 * @param skipped the number of log indexes to skip after the backup. It should exceed the number that the original
 *     cluster has used since, so that offsets that do not identify their history are recognized as lost. If empty, as
 *     many as the backup has, but at least 10,000 and at most 1,000,000
 * @param allowsMissingFirstGroup whether to restore a partial backup that has some groups of an entity type, but not its first
 * @param allowsPartial whether to restore a backup that could not copy all groups. Such a group gets its last copy, or else starts empty.
 *     {@code allowsMissingFirstGroup} implies it
 */
public record RestoreChoice(
        Map<String, Set<String>> members, OptionalInt skipped, boolean allowsMissingFirstGroup, boolean allowsPartial) {
    /** The key that matches all actors that are not listed. */
    public static final String ALL = "all";

    /** The default options. */
    public static final RestoreChoice USUAL = new RestoreChoice(Map.of(), OptionalInt.empty(), false, false);

    public RestoreChoice {
        members = Collections.unmodifiableMap(new TreeMap<>(members));
        allowsPartial |= allowsMissingFirstGroup;
    }

    void requireComplete(BackupChain backup) throws UnusableBackupException {
        if (allowsPartial || backup.missing().isEmpty()) {
            return;
        }
        List<String> outdated = backup.newest().stream()
                .map(GroupBackup::name)
                .filter(backup.missing()::contains)
                .map(backup.last()::describe)
                .toList();
        List<String> absent = backup.missing().stream()
                .map(backup.last()::describe)
                .filter(name -> !outdated.contains(name))
                .toList();
        String alternative = "an earlier backup";
        for (int at = 0; at < backup.files().size(); at++) {
            String name = String.valueOf(backup.files().get(at).getFileName());
            if (backup.summaries().get(at).missing().isEmpty()) {
                alternative = RestorePoint.parse(name)
                        .map(point -> "the last complete point, " + point.time())
                        .orElse(name);
            }
        }
        throw new UnusableBackupException("The backup is partial."
                + (outdated.isEmpty()
                        ? ""
                        : " Of " + outdated + " it has only an earlier copy, which may lack the last writes.")
                + (absent.isEmpty() ? "" : " It lacks " + absent + ", which would start empty.")
                + " Accept this with --allow-partial or " + BackupSettings.RESTORE_PARTIAL + " = on, or restore "
                + alternative + ".");
    }

    /** Only the first group of a type records its splits and moves. An empty one would serve the entities of the others as empty. */
    void requireFirstGroups(BackupSummary backup) throws UnusableBackupException {
        Set<String> copied =
                backup.groups().stream().map(GroupBackup::name).collect(Collectors.toCollection(TreeSet::new));
        Set<String> withParts = new TreeSet<>(copied);
        copied.forEach(group -> withParts.addAll(backup.parts().getOrDefault(group, List.of())));
        for (String group : allowsMissingFirstGroup ? Set.<String>of() : withParts) {
            String first = SliceOwners.firstGroupOf(new GroupId(group)).value();
            // A backup may not know the types of a log that it could not copy.
            List<String> logs = backup.missing().stream()
                    .filter(log ->
                            !withParts.contains(first) && !copied.contains(log) && SharedLog.mayBeLog(new GroupId(log)))
                    .filter(log ->
                            backup.parts().getOrDefault(log, List.of(first)).contains(first))
                    .toList();
            if (!first.equals(group)
                    && !copied.contains(first)
                    && (backup.missing().contains(first)
                            || !logs.isEmpty()
                            || (!copied.contains(group) && !withParts.contains(first)))) {
                throw new UnusableBackupException(
                        "The backup is partial: it has " + group + ", but not " + first
                                + (logs.isEmpty() ? "" : " in " + String.join(" or ", logs))
                                + ", which records the splits and moves of their type. The entities of that group, and of all groups that splits and moves have created, would be lost. Use another backup or \"recover\", or accept this with --allow-missing-first-group.");
            }
        }
    }

    /** Returns the members of each actor of {@code backup}, chosen from {@code nodes}. */
    Map<String, SortedMap<NodeId, Member>> membersIn(BackupChain backup, SortedMap<NodeId, Member> nodes)
            throws UnusableBackupException {
        SortedSet<String> former = new TreeSet<>();
        backup.newest().stream()
                .filter(group -> !backup.missing().contains(group.name()))
                .forEach(group -> former.addAll(group.voters()));
        Map<String, SortedMap<NodeId, Member>> found = new TreeMap<>();
        for (GroupBackup group : backup.newest()) {
            Set<String> requested = requestedFor(group.name(), backup.last());
            if (requested.isEmpty() && !group.voters().equals(former)) {
                throw new UnusableBackupException(
                        group.name() + " had the members " + new TreeSet<>(group.voters()) + ", not all of " + former
                                + ". Specify its members in the new cluster, as the application that starts it does: --members "
                                + group.name() + "=" + String.join(",", new TreeSet<>(group.voters()))
                                + "; or --members " + ALL + "=... for all groups that are not listed.");
            }
            SortedMap<NodeId, Member> own = new TreeMap<>(nodes);
            if (!requested.isEmpty()) {
                own.keySet().removeIf(node -> !requested.contains(node.value()));
                if (own.size() < requested.size()) {
                    throw new UnusableBackupException("The new cluster has the nodes " + nodes.keySet()
                            + " (uitto.members), but the requested members of " + group.name() + " are "
                            + new TreeSet<>(requested) + ".");
                }
            }
            found.put(group.name(), own);
        }
        return found;
    }

    /** The members of a type in a shared log are those of the log. */
    private Set<String> requestedFor(String group, BackupSummary backup) throws UnusableBackupException {
        List<Set<String>> named = Stream.concat(
                        Stream.of(group), backup.parts().getOrDefault(group, List.of()).stream())
                .filter(members::containsKey)
                .map(members::get)
                .distinct()
                .toList();
        if (named.size() > 1) {
            throw new UnusableBackupException("The types of the shared log " + backup.describe(group)
                    + " have the same members, but different ones are requested. Name the log alone: --members " + group
                    + "=NODE,...");
        }
        return named.isEmpty() ? members.getOrDefault(ALL, Set.of()) : named.getFirst();
    }
}
