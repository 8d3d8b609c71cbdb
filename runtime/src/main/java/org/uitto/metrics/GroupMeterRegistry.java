package org.uitto.metrics;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.uitto.log.GroupId;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.ReplicaStatus;

/**
 * The meters of the groups of a node, or of those that a client has sent commands to. Where there are more than may have meters of their own,
 * the first in the order of their names have them: the same on all nodes. For one thread.
 */
final class GroupMeterRegistry {
    private static final String GROUP = "group";

    private final Meters node;
    private final boolean isClient;
    private final MetricsObserver pulses;
    private final int mostGroups;
    private final RoleGauges roles;
    private final FailedEntityMeters failedEntities;
    private final TreeMap<String, ReplicaStatus> all = new TreeMap<>();

    /** The first of all. */
    private final TreeMap<String, GroupMeters> measured = new TreeMap<>();

    private final Map<String, Meters> refusals = new HashMap<>();
    private volatile Map<String, Long> overloads = Map.of();
    private boolean hasLooked;

    /**
     * No groups yet.
     *
     * @param node the tags that all of its groups have
     * @param isClient whether there will be no replicas
     * @param mostGroups how many may have meters of their own
     */
    GroupMeterRegistry(Meters node, boolean isClient, MetricsObserver pulses, RoleGauges roles, int mostGroups) {
        this.node = node;
        this.isClient = isClient;
        this.pulses = pulses;
        this.mostGroups = mostGroups;
        this.roles = roles;
        this.failedEntities = new FailedEntityMeters(node);
        if (!isClient) {
            roles.register(node);
            failedEntities.register();
        }
    }

    void changed(ReplicaStatus status) {
        GroupId group = status.group().group();
        String name = group.value();
        roles.changed(status.group());
        failedEntities.changed(name, status.failedEntities());
        if (all.put(name, status) == null) {
            pulses.of(group).began(status.group().role());
        }
        GroupMeters known = measured.get(name);
        if (known != null) {
            known.changed(status);
        } else if (measured.size() < mostGroups) {
            measure(status);
        } else if (mostGroups > 0 && name.compareTo(measured.lastKey()) < 0) {
            forget(measured.lastKey());
            measure(status);
        }
    }

    private void measure(ReplicaStatus status) {
        GroupId group = status.group().group();
        measured.put(group.value(), new GroupMeters(node.with(GROUP, group.value()), pulses.of(group), status));
        countRefusals(group.value());
    }

    private void forget(String group) {
        GroupMeters known = measured.remove(group);
        Meters refused = refusals.remove(group);
        if (known != null) {
            known.remove();
        }
        if (refused != null) {
            refused.remove();
        }
    }

    /** Whether there are groups and the node takes part in all of them, as far as it can tell without asking others. */
    boolean isSettled() {
        return roles.areSettled();
    }

    /** @param groups those whose replicas don't answer: what is known of them is old */
    void silent(Collection<GroupId> groups) {
        roles.silent(groups);
    }

    void ended(GroupId group) {
        roles.ended(group);
        failedEntities.changed(group.value(), FailedEntities.NONE);
        all.remove(group.value());
        forget(group.value());
        pulses.forget(group);
        if (measured.size() < Math.min(mostGroups, all.size())) {
            measure((measured.isEmpty() ? all.firstEntry() : all.higherEntry(measured.lastKey())).getValue());
        }
    }

    /** @param counts how many commands were refused for overload, by the names of the groups */
    void overloaded(Map<String, Long> counts) {
        Map<String, Long> before = hasLooked ? overloads : counts;
        hasLooked = true;
        overloads = counts;
        counts.forEach((group, count) -> {
            // A node may send to groups of which it has no replica. Of those that have ended on it nothing is left.
            boolean isNews = isClient || count > before.getOrDefault(group, 0L);
            if (isNews && refusals.size() < mostGroups) {
                countRefusals(group);
            }
        });
    }

    private void countRefusals(String group) {
        refusals.computeIfAbsent(group, added -> {
            Meters meters = node.with(GROUP, group);
            meters.counter(
                    "uitto.group.overloads",
                    "How many times commands were refused here for overload, by a replica or before they were sent to"
                            + " one",
                    () -> overloads.getOrDefault(group, 0L));
            return meters;
        });
    }

    void remove() {
        List.copyOf(measured.keySet()).forEach(this::forget);
        refusals.values().forEach(Meters::remove);
        roles.remove();
        failedEntities.remove();
        node.remove();
    }
}
