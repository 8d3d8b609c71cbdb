package org.uitto.tools.clusterpage;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.uitto.RoleChanged;
import org.uitto.log.GroupId;
import org.uitto.replicated.ReplicaStatus;

/** The recent history of this node's groups. Thread-safe. */
final class NodeHistory {
    /** The maximum number of groups shown; the first ones by name are chosen. */
    static final int MAX_GROUPS = 200;

    private final SortedMap<String, GroupHistory> groups = new TreeMap<>();

    synchronized void onStatus(ReplicaStatus status, long atMillis) {
        group(status.group().group()).onStatus(status, atMillis);
    }

    synchronized void onRoleChanged(RoleChanged change, long atMillis) {
        group(change.group()).onRoleChanged(change, atMillis);
    }

    synchronized void remove(GroupId group) {
        groups.remove(group.value());
    }

    synchronized void sample(long atMillis) {
        groups.values().forEach(group -> group.sample(atMillis));
    }

    private GroupHistory group(GroupId id) {
        return groups.computeIfAbsent(id.value(), _ -> new GroupHistory());
    }

    /** Returns this node's status in each of its groups. */
    synchronized List<ReplicaStatus> statuses() {
        List<ReplicaStatus> all = new ArrayList<>();
        groups.values().stream()
                .limit(MAX_GROUPS)
                .forEach(group -> group.status().ifPresent(all::add));
        return all;
    }

    /** Applies {@code query} to the history of {@code group}, if there is one. */
    synchronized <T> Optional<T> of(String group, Function<GroupHistory, T> query) {
        return Optional.ofNullable(groups.get(group)).map(query);
    }
}
