package org.uitto.balance.internal;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;

/**
 * Assigns a leader to each group so that all nodes lead about equally many, with as few leadership transfers as
 * possible. Single use.
 *
 * <p>It plans once, from the status of all nodes. Nodes without that view could not agree on its result, so the
 * continuous placement on each node is a different algorithm, {@code LeaderPlacement}.
 */
final class LeaderPlanner {
    private final SortedMap<GroupId, GroupPlacement> placements;
    private final Set<NodeId> staying;
    private final Map<GroupId, NodeId> leaders = new TreeMap<>();
    private final Map<NodeId, Integer> counts = new TreeMap<>();

    /** One step in a chain of transfers: {@code from} gives up the leadership of {@code group}. */
    private record Step(NodeId from, GroupId group) {}

    /**
     * Creates a planner.
     *
     * @param placements the planned replicas of each group, with its current leader
     */
    LeaderPlanner(SortedMap<GroupId, GroupPlacement> placements, Set<NodeId> staying) {
        this.placements = placements;
        this.staying = staying;
    }

    /** Returns the placements with their planned leaders. */
    SortedMap<GroupId, GroupPlacement> plan() {
        staying.forEach(node -> counts.put(node, 0));
        List<GroupId> orphans = new ArrayList<>();
        placements.forEach((group, placement) -> placement.leader().ifPresent(leader -> {
            if (eligibleLeaders(group).contains(leader)) {
                assignLeader(group, leader);
            } else {
                orphans.add(group);
            }
        }));
        for (GroupId group : orphans) {
            eligibleLeaders(group).stream()
                    .min(Comparator.comparingInt(this::count).thenComparing(Comparator.naturalOrder()))
                    .ifPresent(node -> assignLeader(group, node));
        }
        while (tryBalanceStep()) {
            // Each step reduces the imbalance.
        }
        SortedMap<GroupId, GroupPlacement> planned = new TreeMap<>();
        placements.forEach((group, placement) -> planned.put(
                group,
                new GroupPlacement(
                        placement.voters(),
                        Optional.ofNullable(leaders.get(group)).or(placement::leader),
                        placement.hosts())));
        return planned;
    }

    private GroupPlacement placementOf(GroupId group) {
        return Objects.requireNonNull(placements.get(group));
    }

    private int count(NodeId node) {
        return counts.getOrDefault(node, 0);
    }

    private void assignLeader(GroupId group, NodeId node) {
        NodeId before = leaders.put(group, node);
        if (before != null) {
            counts.merge(before, -1, Integer::sum);
        }
        counts.merge(node, 1, Integer::sum);
    }

    /** Returns the nodes that can lead {@code group}, in name order. */
    private List<NodeId> eligibleLeaders(GroupId group) {
        GroupPlacement placement = placementOf(group);
        return placement.voters().stream()
                .filter(node -> staying.contains(node) && placement.hosts().contains(node))
                .toList();
    }

    private boolean tryBalanceStep() {
        int fewest = counts.values().stream().min(Integer::compare).orElse(0);
        return counts.keySet().stream()
                .filter(node -> count(node) - fewest >= 2)
                .sorted(Comparator.<NodeId, Integer>comparing(node -> -count(node))
                        .thenComparing(Comparator.naturalOrder()))
                .toList()
                .stream()
                .anyMatch(this::tryRelieve);
    }

    /**
     * Moves one leadership from {@code overloaded} to a node that leads at least two groups fewer, and returns whether
     * that was possible. If the two share no group, the nodes along the shortest chain between them each pass one
     * leadership on.
     */
    private boolean tryRelieve(NodeId overloaded) {
        Map<NodeId, Step> paths = new HashMap<>();
        Deque<NodeId> next = new ArrayDeque<>(List.of(overloaded));
        while (!next.isEmpty()) {
            NodeId from = next.remove();
            for (GroupId group : ledBy(from)) {
                for (NodeId to : eligibleLeaders(group)) {
                    if (!to.equals(overloaded) && paths.putIfAbsent(to, new Step(from, group)) == null) {
                        if (count(overloaded) - count(to) >= 2) {
                            transferAlong(paths, overloaded, to);
                            return true;
                        }
                        next.add(to);
                    }
                }
            }
        }
        return false;
    }

    private List<GroupId> ledBy(NodeId node) {
        return leaders.entrySet().stream()
                .filter(entry -> entry.getValue().equals(node))
                .map(Map.Entry::getKey)
                .toList();
    }

    private void transferAlong(Map<NodeId, Step> paths, NodeId overloaded, NodeId receiver) {
        for (NodeId to = receiver; !to.equals(overloaded); ) {
            Step step = Objects.requireNonNull(paths.get(to));
            assignLeader(step.group(), to);
            to = step.from();
        }
    }
}
