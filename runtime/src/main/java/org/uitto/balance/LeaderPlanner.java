package org.uitto.balance;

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

/** Says who should lead each group, so that each node leads its share and as few leaders as possible change. For one plan. */
final class LeaderPlanner {
    private final SortedMap<GroupId, GroupPlacement> places;
    private final Set<NodeId> staying;
    private final Map<GroupId, NodeId> leaders = new TreeMap<>();
    private final Map<NodeId, Integer> counts = new TreeMap<>();

    /** A step on a way of leaderships: {@code from} gives up {@code group}. */
    private record Step(NodeId from, GroupId group) {}

    /** @param places where the replicas are to be, and who leads now */
    LeaderPlanner(SortedMap<GroupId, GroupPlacement> places, Set<NodeId> staying) {
        this.places = places;
        this.staying = staying;
    }

    /** The same places with those that should lead. */
    SortedMap<GroupId, GroupPlacement> plan() {
        staying.forEach(node -> counts.put(node, 0));
        List<GroupId> orphans = new ArrayList<>();
        places.forEach((group, place) -> place.leader().ifPresent(leader -> {
            if (able(group).contains(leader)) {
                lead(group, leader);
            } else {
                orphans.add(group);
            }
        }));
        for (GroupId group : orphans) {
            able(group).stream()
                    .min(Comparator.comparing(this::count).thenComparing(Comparator.naturalOrder()))
                    .ifPresent(node -> lead(group, node));
        }
        while (hasEvened()) {
            // Each time the nodes are closer to each other.
        }
        SortedMap<GroupId, GroupPlacement> planned = new TreeMap<>();
        places.forEach((group, place) -> planned.put(
                group,
                new GroupPlacement(
                        place.voters(), Optional.ofNullable(leaders.get(group)).or(place::leader), place.hosts())));
        return planned;
    }

    private GroupPlacement placeOf(GroupId group) {
        return Objects.requireNonNull(places.get(group));
    }

    private int count(NodeId node) {
        return counts.getOrDefault(node, 0);
    }

    private void lead(GroupId group, NodeId node) {
        NodeId before = leaders.put(group, node);
        if (before != null) {
            counts.merge(before, -1, Integer::sum);
        }
        counts.merge(node, 1, Integer::sum);
    }

    /** Who can lead {@code group}, in the order of their names. */
    private List<NodeId> able(GroupId group) {
        GroupPlacement place = placeOf(group);
        return place.voters().stream()
                .filter(node -> staying.contains(node) && place.hosts().contains(node))
                .toList();
    }

    private boolean hasEvened() {
        return counts.keySet().stream()
                .sorted(Comparator.<NodeId, Integer>comparing(node -> -count(node))
                        .thenComparing(Comparator.naturalOrder()))
                .toList()
                .stream()
                .anyMatch(this::hasRelieved);
    }

    /**
     * Has {@code burdened} lead one group less, and a node that leads at least two fewer one more. If they have no group in common, those
     * between them pass a leadership on; the shortest way is taken.
     */
    private boolean hasRelieved(NodeId burdened) {
        Map<NodeId, Step> ways = new HashMap<>();
        Deque<NodeId> next = new ArrayDeque<>(List.of(burdened));
        while (!next.isEmpty()) {
            NodeId from = next.remove();
            for (GroupId group : ledBy(from)) {
                for (NodeId to : able(group)) {
                    if (!to.equals(burdened) && ways.putIfAbsent(to, new Step(from, group)) == null) {
                        if (count(burdened) - count(to) >= 2) {
                            passOn(ways, burdened, to);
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

    private void passOn(Map<NodeId, Step> ways, NodeId burdened, NodeId relieving) {
        for (NodeId to = relieving; !to.equals(burdened); ) {
            Step step = Objects.requireNonNull(ways.get(to));
            lead(step.group(), to);
            to = step.from();
        }
    }
}
