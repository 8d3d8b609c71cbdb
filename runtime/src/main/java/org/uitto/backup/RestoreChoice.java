package org.uitto.backup;

import java.util.Collections;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.uitto.log.Member;
import org.uitto.log.NodeId;

/**
 * Restore options.
 *
 * @param members the node ids of each actor's members, by actor name; the entry {@link #ALL} applies to all actors that
 *     are not listed. The default is all nodes, provided that the actor ran on all nodes of the original cluster
 * @param skipped the number of log indexes to skip after the backup. It should exceed the number that the original
 *     cluster has used since, so that offsets that do not identify their history are recognized as lost. If empty, as
 *     many as the backup has, but at least 10,000 and at most 1,000,000
 */
public record RestoreChoice(Map<String, Set<String>> members, OptionalInt skipped) {
    /** The key that matches all actors that are not listed. */
    public static final String ALL = "all";

    /** The default options. */
    public static final RestoreChoice USUAL = new RestoreChoice(Map.of(), OptionalInt.empty());

    public RestoreChoice {
        members = Collections.unmodifiableMap(new TreeMap<>(members));
    }

    /** Returns the members of each actor of {@code backup}, chosen from {@code nodes}. */
    Map<String, SortedMap<NodeId, Member>> membersIn(BackupChain backup, SortedMap<NodeId, Member> nodes)
            throws UnusableBackupException {
        SortedSet<String> former = new TreeSet<>();
        backup.newest().forEach(group -> former.addAll(group.voters()));
        Map<String, SortedMap<NodeId, Member>> found = new TreeMap<>();
        for (GroupBackup group : backup.newest()) {
            Set<String> requested = members.getOrDefault(group.name(), members.getOrDefault(ALL, Set.of()));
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
}
