package org.uitto.metrics;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.uitto.log.GroupId;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.machine.BusyTimes;
import org.uitto.replicated.internal.shared.SharedLog;

/**
 * The per-group meters of a node, or of a client for the groups that it has sent commands to. If there are more groups
 * than the limit, the first ones in {@link #ORDER} get meters, so all nodes choose the same. Not thread-safe.
 *
 * <p>The groups with their own meters are selected by name. By their order of starts, a group could have meters on its
 * followers and none on its leader.
 */
final class GroupMeterRegistry {
    private static final String GROUP = "group";

    /** Shared logs come first, because their meters cover many types. The rest is by name. */
    private static final Comparator<String> ORDER = Comparator.<String, Boolean>comparing(
                    name -> !name.startsWith(SharedLog.PREFIX))
            .thenComparing(Comparator.naturalOrder());

    private final Meters node;
    private final boolean isClient;
    private final MetricsObserver observer;
    private final BusyTimes busyTimes;
    private final int maxGroups;
    private final RoleGauges roles;
    private final FailedEntityMeters failedEntities;
    private final ViewMeters views;
    private final TypeMeters types;
    private final TreeMap<String, ReplicaStatus> all = new TreeMap<>(ORDER);

    /** The groups that have their own meters: a prefix of {@link #all}. */
    private final TreeMap<String, GroupMeters> measured = new TreeMap<>(ORDER);

    private final Map<String, Meters> overloadMeters = new HashMap<>();
    private volatile Map<String, Long> overloads = Map.of();
    private boolean hasOverloadBaseline;

    /**
     * Creates an empty registry.
     *
     * @param node the tags common to all groups
     * @param isClient whether the system is a client, which has no replicas
     * @param maxGroups the maximum number of groups with their own meters
     */
    GroupMeterRegistry(
            Meters node,
            boolean isClient,
            MetricsObserver observer,
            BusyTimes busyTimes,
            RoleGauges roles,
            int maxGroups) {
        this.node = node;
        this.isClient = isClient;
        this.observer = observer;
        this.busyTimes = busyTimes;
        this.maxGroups = maxGroups;
        this.roles = roles;
        this.failedEntities = new FailedEntityMeters(node);
        this.views = new ViewMeters(node);
        this.types = new TypeMeters(node);
        if (!isClient) {
            roles.register(node);
            failedEntities.register();
        }
    }

    void changed(ReplicaStatus status) {
        GroupId group = status.group().group();
        String name = group.value();
        roles.changed(status.group());
        failedEntities.changed(status);
        views.changed(name, status.views());
        if (all.put(name, status) == null) {
            observer.of(group).initializeRole(status.group().role());
        }
        GroupMeters known = measured.get(name);
        if (known != null) {
            known.changed(status);
        } else if (measured.size() < maxGroups) {
            addMeters(status);
        } else if (maxGroups > 0 && ORDER.compare(name, measured.lastKey()) < 0) {
            removeMeters(measured.lastKey());
            addMeters(status);
        }
    }

    private void addMeters(ReplicaStatus status) {
        GroupId group = status.group().group();
        measured.put(
                group.value(),
                new GroupMeters(
                        node.with(GROUP, group.value()), observer.of(group), busyTimes.nanosOf(group.value()), status));
        registerOverloadCounter(group.value());
    }

    private void removeMeters(String group) {
        GroupMeters known = measured.remove(group);
        Meters refused = overloadMeters.remove(group);
        if (known != null) {
            known.remove();
        }
        if (refused != null) {
            refused.remove();
        }
    }

    /** Returns whether the node has groups and, as far as it knows locally, participates in all of them. */
    boolean isSettled() {
        return roles.areSettled();
    }

    /** Marks groups whose replicas do not reply, so that their status is stale. */
    void markUnresponsive(Collection<GroupId> groups) {
        roles.unresponsive(groups);
    }

    /** Updates the series of the types in shared logs, and of those that wait to be added. */
    void updateTypes(Set<GroupId> waiting) {
        types.update(all.values(), waiting);
    }

    void groupStopped(GroupId group) {
        roles.groupStopped(group);
        failedEntities.clear(group.value());
        views.changed(group.value(), List.of());
        all.remove(group.value());
        removeMeters(group.value());
        observer.remove(group);
        if (measured.size() < Math.min(maxGroups, all.size())) {
            addMeters((measured.isEmpty() ? all.firstEntry() : all.higherEntry(measured.lastKey())).getValue());
        }
    }

    /**
     * Updates the overload counters.
     *
     * @param counts the number of commands rejected for overload, by group name
     */
    void overloaded(Map<String, Long> counts) {
        Map<String, Long> before = hasOverloadBaseline ? overloads : counts;
        hasOverloadBaseline = true;
        overloads = counts;
        counts.forEach((group, count) -> {
            // A node may send to groups that it does not host. A group that has stopped here must not get its meter
            // back.
            boolean isIncreased = isClient || count > before.getOrDefault(group, 0L);
            if (isIncreased && overloadMeters.size() < maxGroups) {
                registerOverloadCounter(group);
            }
        });
    }

    private void registerOverloadCounter(String group) {
        overloadMeters.computeIfAbsent(group, _ -> {
            Meters meters = node.with(GROUP, group);
            meters.counter(
                    "uitto.group.overloads",
                    "Commands rejected here because of overload, by a replica or before they were sent to one",
                    () -> overloads.getOrDefault(group, 0L));
            return meters;
        });
    }

    void remove() {
        List.copyOf(measured.keySet()).forEach(this::removeMeters);
        overloadMeters.values().forEach(Meters::remove);
        roles.remove();
        failedEntities.remove();
        views.remove();
        types.remove();
        node.remove();
    }
}
