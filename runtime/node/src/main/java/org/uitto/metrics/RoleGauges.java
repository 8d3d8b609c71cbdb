package org.uitto.metrics;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.uitto.log.GroupId;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;

/** Gauges that summarize a node's roles and health over all of its groups. Updated by one thread; readable by any. */
final class RoleGauges {
    /** The meaning of each role code. */
    static final String LEGEND = Arrays.stream(Role.values())
            .sorted((one, other) -> Integer.compare(code(one), code(other)))
            .map(role -> code(role) + " " + name(role))
            .collect(Collectors.joining(", "));

    private final Map<GroupId, Role> roles = new HashMap<>();
    private final Map<Role, AtomicInteger> counts = new EnumMap<>(Role.class);
    private final Set<GroupId> unsettled = new HashSet<>();
    private final Set<GroupId> unhealthy = new HashSet<>();
    private final Set<GroupId> unresponsive = new HashSet<>();
    private final AtomicInteger unhealthyCount = new AtomicInteger();
    private final Set<GroupId> conflicting = ConcurrentHashMap.newKeySet();
    private final List<Meters> meters = new ArrayList<>();
    private final Set<GroupId> missingVoters = ConcurrentHashMap.newKeySet();
    private final int expectedVoters;

    RoleGauges(int expectedVoters) {
        this.expectedVoters = expectedVoters;
    }

    /** Registers the gauges, with the tags of {@code nodeMeters}. */
    void register(Meters nodeMeters) {
        for (Role role : Role.values()) {
            AtomicInteger count = countOf(role);
            Meters ofRole = nodeMeters.with("role", name(role));
            ofRole.gauge("uitto.node.groups", null, "Number of the node's groups in each role", count::get);
            meters.add(ofRole);
        }
        nodeMeters.gauge(
                "uitto.node.troubles",
                null,
                "Number of the node's groups that are halted, unresponsive or otherwise unhealthy; the status command shows why",
                unhealthyCount::get);
        nodeMeters.gauge(
                "uitto.node.conflicts",
                null,
                "Number of the node's groups that conflict with another running group of the same name",
                conflicting::size);
        nodeMeters.gauge(
                "uitto.node.missing.voters",
                null,
                "Number of the groups led by the node that have fewer voters than uitto.expected-voters",
                missingVoters::size);
    }

    /**
     * Returns the code of a role, which is stable when roles are added. A role with more authority has a higher code.
     */
    static int code(Role role) {
        return switch (role) {
            case HALTED -> 0;
            case RECOVERING -> 1;
            case NEWCOMER -> 2;
            case FOLLOWER -> 3;
            case PRE_CANDIDATE -> 4;
            case CANDIDATE -> 5;
            case LEADER -> 6;
        };
    }

    /** Returns the role's name as the {@code status} command prints it. */
    static String name(Role role) {
        return role.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    void changed(GroupStatus status) {
        GroupId group = status.group();
        Role role = status.role();
        Role before = roles.put(group, role);
        if (before != role) {
            countOf(role).incrementAndGet();
            decrement(before);
        }
        setContains(unhealthy, group, status.trouble().isPresent());
        setContains(conflicting, group, status.nameConflict());
        setContains(
                missingVoters,
                group,
                role == Role.LEADER && status.configuration().voters().size() < expectedVoters);
        updateUnhealthyCount();
        boolean follows = role == Role.FOLLOWER && status.leader().isPresent();
        boolean isMember = status.configuration().isMember(status.node()); // A node may legitimately not be a member.
        setContains(unsettled, group, status.trouble().isPresent() || (isMember && !follows && role != Role.LEADER));
    }

    private static void setContains(Set<GroupId> groups, GroupId group, boolean isContained) {
        if (isContained) {
            groups.add(group);
        } else {
            groups.remove(group);
        }
    }

    void groupStopped(GroupId group) {
        decrement(roles.remove(group));
        unsettled.remove(group);
        unhealthy.remove(group);
        conflicting.remove(group);
        missingVoters.remove(group);
        unresponsive.remove(group);
        updateUnhealthyCount();
    }

    /** Replaces the set of groups whose replicas do not reply. */
    void unresponsive(Collection<GroupId> groups) {
        unresponsive.clear();
        unresponsive.addAll(groups);
        unresponsive.retainAll(roles.keySet());
        updateUnhealthyCount();
    }

    private void updateUnhealthyCount() {
        int both = (int) unresponsive.stream().filter(unhealthy::contains).count();
        unhealthyCount.set(unhealthy.size() + unresponsive.size() - both);
    }

    /** Returns whether the node leads the group or knows the leader. */
    static boolean hasLeader(GroupStatus status) {
        return status.role() != Role.HALTED && status.leader().isPresent();
    }

    private void decrement(@Nullable Role role) {
        if (role != null) {
            countOf(role).decrementAndGet();
        }
    }

    /** Returns whether the node has groups and, as far as it knows locally, participates in all of them. */
    boolean areSettled() {
        return unsettled.isEmpty() && !roles.isEmpty();
    }

    void remove() {
        meters.forEach(Meters::remove);
    }

    private AtomicInteger countOf(Role role) {
        return counts.computeIfAbsent(role, _ -> new AtomicInteger());
    }
}
