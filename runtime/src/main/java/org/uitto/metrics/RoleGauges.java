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
import org.uitto.role.internal.ForeignNodes;

/** How a node stands in all of its groups together. For one thread; the counts may be read by any. */
final class RoleGauges {
    /** What each number means. */
    static final String LEGEND = Arrays.stream(Role.values())
            .sorted((one, other) -> Integer.compare(code(one), code(other)))
            .map(role -> code(role) + " " + name(role))
            .collect(Collectors.joining(", "));

    private final Map<GroupId, Role> roles = new HashMap<>();
    private final Map<Role, AtomicInteger> counts = new EnumMap<>(Role.class);
    private final Set<GroupId> unsettled = new HashSet<>();
    private final Set<GroupId> troubled = new HashSet<>();
    private final Set<GroupId> silent = new HashSet<>();
    private final AtomicInteger troubles = new AtomicInteger();
    private final Set<GroupId> conflicting = ConcurrentHashMap.newKeySet();
    private final List<Meters> meters = new ArrayList<>();
    private final Set<GroupId> missingVoters = ConcurrentHashMap.newKeySet();
    private final int expectedVoters;

    RoleGauges(int expectedVoters) {
        this.expectedVoters = expectedVoters;
    }

    /** Registers their meters, with the tags of {@code others}. */
    void register(Meters others) {
        for (Role role : Role.values()) {
            AtomicInteger count = countOf(role);
            Meters ofRole = others.with("role", name(role));
            ofRole.gauge("uitto.node.groups", null, "How many groups the node has in each role", count::get);
            meters.add(ofRole);
        }
        others.gauge(
                "uitto.node.troubles",
                null,
                "In how many groups the node has halted, does not answer, or something else is wrong: status says what",
                troubles::get);
        others.gauge(
                "uitto.node.conflicts",
                null,
                "Number of the node's groups that conflict with another running group of the same name",
                conflicting::size);
        others.gauge(
                "uitto.node.missing.voters",
                null,
                "Number of the groups led by the node that have fewer voters than uitto.expected-voters",
                missingVoters::size);
    }

    /** The number of a role, which stays the same whatever roles are added: the more it has to say the higher. */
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

    /** As {@code status} prints it. */
    static String name(Role role) {
        return role.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    void changed(GroupStatus status) {
        GroupId group = status.group();
        Role role = status.role();
        Role before = roles.put(group, role);
        if (before != role) {
            countOf(role).incrementAndGet();
            leave(before);
        }
        note(troubled, group, status.trouble().isPresent());
        note(
                conflicting,
                group,
                status.trouble().filter(ForeignNodes::isConflict).isPresent());
        note(
                missingVoters,
                group,
                role == Role.LEADER && status.configuration().voters().size() < expectedVoters);
        countTroubles();
        boolean follows = role == Role.FOLLOWER && status.leader().isPresent();
        boolean isMember = status.configuration().isMember(status.node()); // Whoever is none may have to be none.
        note(unsettled, group, status.trouble().isPresent() || (isMember && !follows && role != Role.LEADER));
    }

    private static void note(Set<GroupId> groups, GroupId group, boolean isOneOfThem) {
        if (isOneOfThem) {
            groups.add(group);
        } else {
            groups.remove(group);
        }
    }

    void ended(GroupId group) {
        leave(roles.remove(group));
        unsettled.remove(group);
        troubled.remove(group);
        conflicting.remove(group);
        missingVoters.remove(group);
        silent.remove(group);
        countTroubles();
    }

    /** @param groups those whose replicas don't answer, all others do */
    void silent(Collection<GroupId> groups) {
        silent.clear();
        silent.addAll(groups);
        silent.retainAll(roles.keySet());
        countTroubles();
    }

    private void countTroubles() {
        int both = (int) silent.stream().filter(troubled::contains).count();
        troubles.set(troubled.size() + silent.size() - both);
    }

    /** Whether the node leads the group or knows who does. */
    static boolean hasLeader(GroupStatus status) {
        return status.role() != Role.HALTED && status.leader().isPresent();
    }

    private void leave(@Nullable Role role) {
        if (role != null) {
            countOf(role).decrementAndGet();
        }
    }

    /** Whether there are groups and the node takes part in all of them, as far as it can tell without asking others. */
    boolean areSettled() {
        return unsettled.isEmpty() && !roles.isEmpty();
    }

    void remove() {
        meters.forEach(Meters::remove);
    }

    private AtomicInteger countOf(Role role) {
        return counts.computeIfAbsent(role, added -> new AtomicInteger());
    }
}
