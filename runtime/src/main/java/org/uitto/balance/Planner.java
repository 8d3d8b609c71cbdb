package org.uitto.balance;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;

/**
 * Says where the replicas of all groups should be, so that each node has as many as every other or one more, and as few as possible are
 * copied. Where nothing else decides names do: so it says the same each time, and leaves alone what is in balance. For one plan.
 */
final class Planner {
    private final SortedMap<GroupId, GroupPlacement> present;
    private final Set<NodeId> staying;
    private final int replicas;
    private final Map<GroupId, SortedSet<NodeId>> voters = new TreeMap<>();
    private final Map<NodeId, Integer> loads = new TreeMap<>();

    /**
     * @param staying the nodes that are to share the groups; all others are to have none
     * @param replicas how many each group is to have
     */
    Planner(SortedMap<GroupId, GroupPlacement> present, Set<NodeId> staying, int replicas) {
        this.present = present;
        this.staying = new TreeSet<>(staying);
        this.replicas = replicas;
    }

    /** Where all should be. */
    SortedMap<GroupId, GroupPlacement> plan() {
        staying.forEach(node -> loads.put(node, 0));
        present.forEach((group, place) -> {
            voters.put(group, new TreeSet<>());
            place.voters().forEach(node -> give(group, node));
        });
        List<GroupId> movable = new ArrayList<>(present.keySet());
        movable.removeIf(group -> placeOf(group).leader().isEmpty());
        movable.forEach(this::takeWhatIsTooMuch);
        movable.forEach(this::giveWhatIsMissing);
        movable.removeIf(this::hasStayed);
        while (hasEvened(movable)) {
            // Each time the nodes are closer to each other.
        }
        SortedMap<GroupId, GroupPlacement> places = new TreeMap<>();
        present.forEach((group, place) ->
                places.put(group, new GroupPlacement(votersOf(group), place.leader(), place.hosts())));
        return new LeaderPlanner(places, staying).plan();
    }

    private GroupPlacement placeOf(GroupId group) {
        return Objects.requireNonNull(present.get(group));
    }

    private SortedSet<NodeId> votersOf(GroupId group) {
        return Objects.requireNonNull(voters.get(group));
    }

    private int load(NodeId node) {
        return loads.getOrDefault(node, 0);
    }

    private void give(GroupId group, NodeId node) {
        if (votersOf(group).add(node)) {
            loads.computeIfPresent(node, (id, load) -> load + 1);
        }
    }

    private void take(GroupId group, NodeId node) {
        if (votersOf(group).remove(node)) {
            loads.computeIfPresent(node, (id, load) -> load - 1);
        }
    }

    /** Those that stay and have a replica of {@code group}, or can get one. */
    private Set<NodeId> able(GroupId group) {
        Set<NodeId> able = new TreeSet<>(placeOf(group).hosts());
        able.addAll(votersOf(group));
        able.retainAll(staying);
        return able;
    }

    /** Who leaves, leaves last where nobody else could take the replica; whoever does not answer goes before those that do. */
    private void takeWhatIsTooMuch(GroupId group) {
        GroupPlacement place = placeOf(group);
        int able = able(group).size();
        Comparator<NodeId> order = Comparator.<NodeId, Boolean>comparing(staying::contains)
                .thenComparing(node -> place.hosts().contains(node))
                .thenComparing(node -> -load(node))
                .thenComparing(place::isLedBy)
                .thenComparing(Comparator.reverseOrder());
        while (true) {
            SortedSet<NodeId> kept = votersOf(group);
            long leaving = kept.stream().filter(node -> !staying.contains(node)).count();
            if (leaving > 0 ? able + leaving <= replicas : kept.size() <= replicas) {
                return;
            }
            take(group, kept.stream().min(order).orElseThrow());
        }
    }

    private void giveWhatIsMissing(GroupId group) {
        Comparator<NodeId> order = Comparator.<NodeId, Boolean>comparing(
                        node -> !placeOf(group).voters().contains(node))
                .thenComparing(this::load)
                .thenComparing(Comparator.naturalOrder());
        List<NodeId> others = new ArrayList<>(able(group));
        others.removeAll(votersOf(group));
        while (votersOf(group).size() < replicas && !others.isEmpty()) {
            NodeId next = others.stream().min(order).orElseThrow();
            give(group, next);
            others.remove(next);
        }
    }

    /** Leaves {@code group} as it is if too few of its nodes would answer. */
    private boolean hasStayed(GroupId group) {
        GroupPlacement place = placeOf(group);
        if (Configuration.isMajority(votersOf(group), place.hosts())) {
            return false;
        }
        List.copyOf(votersOf(group)).forEach(node -> take(group, node));
        place.voters().forEach(node -> give(group, node));
        return true;
    }

    /** Moves one replica from a node to another that has at least two fewer. */
    private boolean hasEvened(List<GroupId> movable) {
        List<NodeId> least = new ArrayList<>(staying);
        least.sort(Comparator.comparing(this::load).thenComparing(Comparator.naturalOrder()));
        List<NodeId> most = new ArrayList<>(staying);
        most.sort(Comparator.<NodeId, Integer>comparing(node -> -load(node)).thenComparing(Comparator.naturalOrder()));
        for (NodeId from : most) {
            for (NodeId to : least) {
                if (load(from) - load(to) < 2) {
                    break;
                }
                Optional<GroupId> moved = cheapest(movable, from, to);
                if (moved.isPresent()) {
                    take(moved.get(), from);
                    give(moved.get(), to);
                    return true;
                }
            }
        }
        return false;
    }

    private Optional<GroupId> cheapest(List<GroupId> movable, NodeId from, NodeId to) {
        return movable.stream()
                .filter(group -> votersOf(group).contains(from)
                        && !votersOf(group).contains(to)
                        && placeOf(group).hosts().contains(to))
                .min(Comparator.<GroupId, Boolean>comparing(group ->
                                placeOf(group).voters().contains(from)) // Who was only to come has nothing yet,
                        .thenComparing(
                                group -> !placeOf(group).voters().contains(to)) // and who was there has it still.
                        .thenComparing(group -> placeOf(group).isLedBy(from))
                        .thenComparing(Comparator.naturalOrder()));
    }
}
