package org.uitto.internal.census;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.uitto.log.GroupId;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;

/**
 * The part of a {@link Census} that describes one node.
 *
 * @param address the {@code host:port} at which it was asked
 * @param version the protocol version that it uses; {@link #NO_VERSION} if it has not reported one
 * @param started all groups that its application has started, whatever the {@link CensusScope}. It may store others
 * @param copies the groups about which there is a finding of their own, among them all started ones
 * @param others the finding for every other group: absent or unknown
 */
public record NodeCensus(
        String address,
        int version,
        SortedSet<GroupId> started,
        SortedMap<GroupId, GroupCopy> copies,
        GroupCopy others) {
    public static final int NO_VERSION = 0;

    /** Describes a node of which nothing is known. */
    public static NodeCensus unknown(String address, Uncertainty reason) {
        return new NodeCensus(address, NO_VERSION, new TreeSet<>(), new TreeMap<>(), GroupCopy.unknown(reason));
    }

    /** Describes a node by the replies of its replicas alone. */
    public static NodeCensus of(String address, List<ReplicaStatus> statuses, List<GroupId> unresponsive) {
        SortedMap<GroupId, GroupCopy> copies = new TreeMap<>();
        unresponsive.forEach(group -> copies.put(group, GroupCopy.unknown(Uncertainty.REPLICA_UNRESPONSIVE)));
        statuses.forEach(status -> copies.put(status.group().group(), GroupCopy.of(status)));
        return new NodeCensus(
                address, NO_VERSION, new TreeSet<>(copies.keySet()), copies, GroupCopy.unknown(Uncertainty.NOT_ASKED));
    }

    public GroupCopy copyOf(GroupId group) {
        return copies.getOrDefault(group, others);
    }

    public boolean isResponsive() {
        return !others.isUnknownBecause(Uncertainty.NODE_UNRESPONSIVE);
    }

    /** Returns whether the node replies, but has not read its protocol version from its data yet. */
    public boolean isStarting() {
        return isResponsive() && version == NO_VERSION;
    }

    /** Returns the replies of the running and loading replicas, sorted by group. */
    public List<ReplicaStatus> statuses() {
        return copies.values().stream().flatMap(copy -> copy.status().stream()).toList();
    }

    /** Returns Raft's part of the {@link #statuses}. */
    public List<GroupStatus> replicas() {
        return statuses().stream().map(ReplicaStatus::group).toList();
    }

    /** Returns the started groups whose replicas did not reply. */
    public List<GroupId> unresponsiveGroups() {
        return groups(copy -> copy.isUnknownBecause(Uncertainty.REPLICA_UNRESPONSIVE));
    }

    /** Returns the groups that are stored and not started. */
    public List<GroupId> stored() {
        return groups(copy -> copy.presence() == Presence.STORED);
    }

    /** Returns the groups among {@link #copies} that match {@code filter}, sorted by name. */
    public List<GroupId> groups(Predicate<GroupCopy> filter) {
        return copies.keySet().stream()
                .filter(group -> filter.test(copyOf(group)))
                .toList();
    }

    NodeCensus withOthers(GroupCopy finding) {
        return new NodeCensus(address, version, started, copies, finding);
    }
}
