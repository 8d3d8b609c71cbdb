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
 * What is to be otherwise than usual when a backup is restored.
 *
 * @param members the ids of the nodes that are to have an actor, by its name; those of {@link #ALL} hold for all that are not named. The usual ones
 *     are all nodes, if that was so in the former cluster
 * @param skipped how many indexes are left out behind the backup: more than the former cluster has given out since, so that offsets that name no
 *     history are recognized as lost. Empty for as many as the backup has, at least 10,000 and at most 1,000,000
 */
public record RestoreChoice(Map<String, Set<String>> members, OptionalInt skipped) {
    /** Stands for all actors that are not named. */
    public static final String ALL = "all";

    /** Nothing. */
    public static final RestoreChoice USUAL = new RestoreChoice(Map.of(), OptionalInt.empty());

    public RestoreChoice {
        members = Collections.unmodifiableMap(new TreeMap<>(members));
    }

    /** Who of {@code nodes} is to have each actor of {@code backup}. */
    Map<String, SortedMap<NodeId, Member>> membersIn(BackupChain backup, SortedMap<NodeId, Member> nodes)
            throws UnusableBackupException {
        SortedSet<String> former = new TreeSet<>();
        backup.newest().forEach(group -> former.addAll(group.voters()));
        Map<String, SortedMap<NodeId, Member>> found = new TreeMap<>();
        for (GroupBackup group : backup.newest()) {
            Set<String> wanted = members.getOrDefault(group.name(), members.getOrDefault(ALL, Set.of()));
            if (wanted.isEmpty() && !group.voters().equals(former)) {
                throw new UnusableBackupException(group.name() + " had " + new TreeSet<>(group.voters())
                        + " as members, and not all of " + former
                        + ". Say which nodes of the new cluster it is for, as the"
                        + " application does that starts it: --members " + group.name() + "="
                        + String.join(",", new TreeSet<>(group.voters()))
                        + "; or --members " + ALL + "=... for all that are not named.");
            }
            SortedMap<NodeId, Member> own = new TreeMap<>(nodes);
            if (!wanted.isEmpty()) {
                own.keySet().removeIf(node -> !wanted.contains(node.value()));
                if (own.size() < wanted.size()) {
                    throw new UnusableBackupException("The new cluster has the nodes " + nodes.keySet()
                            + " (uitto.members), and " + group.name() + " is to have " + new TreeSet<>(wanted) + ".");
                }
            }
            found.put(group.name(), own);
        }
        return found;
    }
}
