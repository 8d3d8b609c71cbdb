package org.uitto.balance.internal;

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
import java.util.function.ToIntFunction;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;

/**
 * Assigns the replicas of all groups to nodes so that the nodes' replica counts differ by at most one, copying as few
 * replicas as possible. Ties are broken by name, so the result is deterministic and a balanced cluster is left
 * unchanged. Spreading a group over zones takes precedence over equal counts. Single use.
 */
public final class Planner {
    private final SortedMap<GroupId, GroupPlacement> current;
    private final Set<NodeId> staying;
    private final ToIntFunction<GroupId> sizes;
    private final Map<NodeId, String> zones;
    private final Map<GroupId, SortedSet<NodeId>> voters = new TreeMap<>();
    private final Map<NodeId, Integer> loads = new TreeMap<>();

    /**
     * Creates a planner.
     *
     * @param staying the nodes that share the groups; all other nodes are drained
     * @param sizes the replication factor of each group
     * @param zones the zone of each node that has one
     */
    public Planner(
            SortedMap<GroupId, GroupPlacement> current,
            Set<NodeId> staying,
            ToIntFunction<GroupId> sizes,
            Map<NodeId, String> zones) {
        this.current = current;
        this.staying = new TreeSet<>(staying);
        this.sizes = sizes;
        this.zones = zones;
    }

    /** Returns the number of replicas that a group keeps. Rounds down to an odd number, because an even one tolerates no more failures. */
    public static int sizeKept(int voters) {
        return voters - (voters + 1) % 2;
    }

    /** Returns the planned placement of each group. */
    public SortedMap<GroupId, GroupPlacement> plan() {
        List<GroupId> movable = resize();
        movable.forEach(this::spreadOverZones);
        while (tryBalanceStep(movable)) {
            // Each step reduces the imbalance.
        }
        return new LeaderPlanner(placements(), staying).plan();
    }

    /** Like {@link #plan}, but only replaces the replicas of the leaving nodes, and adds missing ones. */
    public SortedMap<GroupId, GroupPlacement> planRepair() {
        resize();
        return placements();
    }

    /** Gives each group its number of replicas on staying nodes, and returns the groups that can be moved. */
    private List<GroupId> resize() {
        staying.forEach(node -> loads.put(node, 0));
        current.forEach((group, placement) -> {
            voters.put(group, new TreeSet<>());
            placement.voters().forEach(node -> assign(group, node));
        });
        List<GroupId> movable = new ArrayList<>(current.keySet());
        movable.removeIf(group -> placementOf(group).leader().isEmpty());
        movable.forEach(this::removeSurplusReplicas);
        movable.forEach(this::addMissingReplicas);
        movable.removeIf(this::revertIfNoQuorum);
        return movable;
    }

    private SortedMap<GroupId, GroupPlacement> placements() {
        SortedMap<GroupId, GroupPlacement> placements = new TreeMap<>();
        current.forEach((group, placement) ->
                placements.put(group, new GroupPlacement(votersOf(group), placement.leader(), placement.hosts())));
        return placements;
    }

    /** Returns by how many voters the zone of {@code node} exceeds what the group can lose, if {@code node} is among {@code nodes}. */
    private int excess(GroupId group, Set<NodeId> nodes, NodeId node) {
        String zone = zones.get(node);
        if (zone == null) {
            return 0;
        }
        long count = 1
                + nodes.stream()
                        .filter(other -> !other.equals(node) && zone.equals(zones.get(other)))
                        .count();
        return (int) Math.max(0, count - Math.max(1, (sizes.applyAsInt(group) - 1) / 2));
    }

    /** Returns a positive number if moving a replica improves the spread over zones, and a negative one if it worsens it. */
    private int zoneGain(GroupId group, NodeId from, NodeId to) {
        Set<NodeId> others = new TreeSet<>(votersOf(group));
        others.remove(from);
        return excess(group, others, from) - excess(group, others, to);
    }

    private void spreadOverZones(GroupId group) {
        List<NodeId> mostLoaded = new ArrayList<>(votersOf(group));
        mostLoaded.sort(Comparator.comparingInt(node -> -load(node)));
        for (NodeId from : mostLoaded) {
            if (excess(group, votersOf(group), from) > 0) {
                eligible(group).stream()
                        .filter(to -> !votersOf(group).contains(to) && zoneGain(group, from, to) > 0)
                        .min(Comparator.<NodeId>comparingInt(to -> -zoneGain(group, from, to))
                                .thenComparingInt(this::load))
                        .ifPresent(to -> {
                            unassign(group, from);
                            assign(group, to);
                        });
            }
        }
    }

    private GroupPlacement placementOf(GroupId group) {
        return Objects.requireNonNull(current.get(group));
    }

    private SortedSet<NodeId> votersOf(GroupId group) {
        return Objects.requireNonNull(voters.get(group));
    }

    private int load(NodeId node) {
        return loads.getOrDefault(node, 0);
    }

    private void assign(GroupId group, NodeId node) {
        if (votersOf(group).add(node)) {
            loads.computeIfPresent(node, (_, load) -> load + 1);
        }
    }

    private void unassign(GroupId group, NodeId node) {
        if (votersOf(group).remove(node)) {
            loads.computeIfPresent(node, (_, load) -> load - 1);
        }
    }

    /** Returns the staying nodes that have a replica of {@code group} or can get one. */
    private Set<NodeId> eligible(GroupId group) {
        Set<NodeId> eligible = new TreeSet<>(placementOf(group).hosts());
        eligible.addAll(votersOf(group));
        eligible.retainAll(staying);
        return eligible;
    }

    /**
     * Removes surplus replicas: first those on leaving nodes, unless no other node can take them, then those on
     * unresponsive nodes.
     */
    private void removeSurplusReplicas(GroupId group) {
        GroupPlacement placement = placementOf(group);
        int eligible = eligible(group).size();
        int replicas = sizes.applyAsInt(group);
        Comparator<NodeId> order = Comparator.<NodeId, Boolean>comparing(staying::contains)
                .thenComparing(node -> placement.hosts().contains(node))
                .thenComparingInt(node -> -excess(group, votersOf(group), node))
                .thenComparingInt(node -> -load(node))
                .thenComparing(placement::isLedBy)
                .thenComparing(Comparator.reverseOrder());
        while (true) {
            SortedSet<NodeId> kept = votersOf(group);
            long leaving = kept.stream().filter(node -> !staying.contains(node)).count();
            if (leaving > 0 ? eligible + leaving <= replicas : kept.size() <= replicas) {
                return;
            }
            unassign(group, kept.stream().min(order).orElseThrow());
        }
    }

    private void addMissingReplicas(GroupId group) {
        Comparator<NodeId> order = Comparator.<NodeId, Boolean>comparing(
                        node -> !placementOf(group).voters().contains(node))
                .thenComparingInt(node -> excess(group, votersOf(group), node))
                .thenComparingInt(this::load)
                .thenComparing(Comparator.naturalOrder());
        List<NodeId> others = new ArrayList<>(eligible(group));
        others.removeAll(votersOf(group));
        while (votersOf(group).size() < sizes.applyAsInt(group) && !others.isEmpty()) {
            NodeId next = others.stream().min(order).orElseThrow();
            assign(group, next);
            others.remove(next);
        }
    }

    /**
     * Reverts the plan for {@code group} if a majority of its planned voters would be unresponsive, and returns whether
     * it did.
     */
    private boolean revertIfNoQuorum(GroupId group) {
        GroupPlacement placement = placementOf(group);
        if (Configuration.isMajority(votersOf(group), placement.hosts())) {
            return false;
        }
        List.copyOf(votersOf(group)).forEach(node -> unassign(group, node));
        placement.voters().forEach(node -> assign(group, node));
        return true;
    }

    /** Moves one replica to a node that has at least two fewer, and returns whether that was possible. */
    private boolean tryBalanceStep(List<GroupId> movable) {
        List<NodeId> leastLoaded = new ArrayList<>(staying);
        leastLoaded.sort(Comparator.comparingInt(this::load).thenComparing(Comparator.naturalOrder()));
        List<NodeId> mostLoaded = new ArrayList<>(staying);
        mostLoaded.sort(
                Comparator.<NodeId, Integer>comparing(node -> -load(node)).thenComparing(Comparator.naturalOrder()));
        for (NodeId from : mostLoaded) {
            for (NodeId to : leastLoaded) {
                if (load(from) - load(to) < 2) {
                    break;
                }
                Optional<GroupId> moved = cheapest(movable, from, to);
                if (moved.isPresent()) {
                    unassign(moved.get(), from);
                    assign(moved.get(), to);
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
                        && placementOf(group).hosts().contains(to)
                        && (zones.isEmpty() || zoneGain(group, from, to) >= 0))
                .min(Comparator.<GroupId, Boolean>comparing(group -> placementOf(group)
                                .voters()
                                .contains(from)) // Prefer a replica that is only planned so far,
                        .thenComparing(group ->
                                !placementOf(group).voters().contains(to)) // and a target that still has the data.
                        .thenComparing(group -> placementOf(group).isLedBy(from))
                        .thenComparing(Comparator.naturalOrder()));
    }
}
