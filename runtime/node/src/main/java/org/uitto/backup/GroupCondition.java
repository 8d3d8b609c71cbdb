package org.uitto.backup;

import java.util.Collection;
import java.util.List;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.internal.census.Census;
import org.uitto.internal.census.NodeCensus;
import org.uitto.internal.census.Presence;
import org.uitto.log.GroupId;
import org.uitto.node.ReplicaAddress;

/** The condition of a group in the whole cluster, as far as a backup depends on it. */
enum GroupCondition {
    /** It has a leader, and can be copied. */
    LED,
    /** It is started and may have data, but has no leader. */
    LEADERLESS,
    /** It has no data yet, and all its voters run it. */
    BOOTSTRAPPING,
    /** It has no data yet, and waits for a voter. */
    AWAITING_VOTER,
    /** A node stores it, and none has started it. */
    STORED,
    /** No node has reported it. */
    NOT_FOUND;

    static GroupCondition of(Census census, GroupId group) {
        List<NodeCensus> running = census.responsive().stream()
                .filter(node -> node.started().contains(group))
                .toList();
        if (census.leaderOf(group).isPresent()) {
            return LED;
        } else if (running.isEmpty()) {
            return hasData(census, group) ? STORED : NOT_FOUND;
        } else if (hasData(census, group)
                || running.stream().anyMatch(node -> node.copyOf(group).mayHaveData())) {
            return LEADERLESS;
        }
        List<String> voters = running.stream()
                .map(node -> node.copyOf(group).replica().configuration())
                .flatMap(members -> members.voters().stream().flatMap(voter -> members.contactOf(voter).stream()))
                .map(ReplicaAddress::withoutStart)
                .distinct()
                .toList();
        Collection<String> holders =
                voters.isEmpty() ? census.nodes().keySet() : voters; // A node that joins knows no voters.
        if (2
                        * census.responsive().stream()
                                .map(NodeCensus::address)
                                .filter(holders::contains)
                                .count()
                <= holders.size()) {
            return LEADERLESS; // The nodes that do not respond may have committed entries.
        }
        return running.stream().map(NodeCensus::address).toList().containsAll(holders) ? BOOTSTRAPPING : AWAITING_VOTER;
    }

    static boolean hasData(Census census, GroupId group) {
        return census.responsive().stream().anyMatch(node -> node.copyOf(group).hasData());
    }

    /** Returns whether all {@code holders} confirm that they lack the group, and no node runs its entity type. */
    static boolean isRetired(Census census, GroupId group, Collection<String> holders) {
        return holders.stream()
                        .allMatch(address -> census.copyOf(address, group).presence() == Presence.ABSENT)
                && census.started().stream()
                        .map(SliceOwners::firstGroupOf)
                        .noneMatch(SliceOwners.firstGroupOf(group)::equals);
    }
}
