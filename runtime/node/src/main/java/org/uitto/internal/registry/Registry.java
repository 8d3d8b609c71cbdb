package org.uitto.internal.registry;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.uitto.balance.NodesStatus.Decision;
import org.uitto.log.NodeId;

/**
 * The state that all nodes share. {@link #merge} is commutative, associative and idempotent, so nodes converge without a leader.
 *
 * @param pauseVersion odd while automatic balancing is paused
 */
public record Registry(
        SortedMap<NodeId, NodeRecord> nodes, InitialMembers initial, long pauseVersion, List<Decision> decisions)
        implements RegistryMessage {
    public static final Registry EMPTY = new Registry(new TreeMap<>(), new InitialMembers(0, List.of()), 0, List.of());
    private static final int MAX_DECISIONS = 20;

    /** The nodes that bootstrap new groups; empty while those in {@code uitto.members} do. */
    public record InitialMembers(long version, List<NodeId> nodes) {}

    public static Registry of(NodeRecord node) {
        return new Registry(new TreeMap<>(Map.of(node.id(), node)), EMPTY.initial, 0, List.of());
    }

    public Registry merge(Registry other) {
        SortedMap<NodeId, NodeRecord> merged = new TreeMap<>(nodes);
        other.nodes
                .values()
                .forEach(node -> merged.merge(node.id(), node, (one, two) -> later(one, two, NodeRecord::version)));
        List<Decision> all = Stream.concat(decisions.stream(), other.decisions.stream())
                .distinct()
                .sorted(Comparator.comparingLong(Decision::atMillis).thenComparing(Decision::text))
                .toList();
        return new Registry(
                merged,
                later(initial, other.initial, InitialMembers::version),
                Math.max(pauseVersion, other.pauseVersion),
                all.subList(Math.max(0, all.size() - MAX_DECISIONS), all.size()));
    }

    private static <T> T later(T one, T other, ToLongFunction<T> version) {
        return one.equals(other)
                ? one
                : Collections.max(
                        List.of(one, other), Comparator.comparingLong(version).thenComparing(Object::toString));
    }

    /** Returns the nodes that have not been forgotten. */
    public Stream<NodeRecord> current() {
        return nodes.values().stream().filter(node -> !node.isForgotten());
    }

    /** Returns whether a bootstrap of a group with the default members needs {@code node}. */
    boolean isInitialMember(NodeId node) {
        return initial.nodes().isEmpty()
                ? Optional.ofNullable(nodes.get(node))
                        .filter(NodeRecord::isListed)
                        .isPresent()
                : initial.nodes().contains(node);
    }

    public boolean isPaused() {
        return pauseVersion % 2 == 1;
    }

    /** Uses the time of day, so that it also supersedes an earlier request that this registry has missed. */
    Registry withPaused(boolean isPaused, long nowMillis) {
        return new Registry(
                nodes, initial, 2 * Math.max(pauseVersion / 2 + 1, nowMillis) + (isPaused ? 1 : 0), decisions);
    }

    /**
     * Replaces the forgotten nodes among the initial members of new groups, as an operator would in {@code uitto.members}.
     *
     * @param candidates the possible successors, of which those in an unused zone are preferred
     * @param minCount the number of members to reach once any has been replaced
     */
    public Registry withInitialMembersReplaced(List<NodeRecord> candidates, int minCount, long nowMillis) {
        boolean isConfigured = initial.nodes().isEmpty();
        List<NodeRecord> before = nodes.values().stream()
                .filter(node -> isConfigured ? node.isListed() : initial.nodes().contains(node.id()))
                .toList();
        List<NodeRecord> after = new ArrayList<>(before);
        if (!after.removeIf(NodeRecord::isForgotten) && isConfigured) {
            return this;
        }
        for (int missing = Math.max(minCount, before.size()) - after.size(); missing > 0; missing--) {
            candidates.stream()
                    .filter(node -> !node.isRetiring() && !after.contains(node))
                    .min(Comparator.comparingLong(node -> after.stream()
                            .filter(other ->
                                    node.zone().isPresent() && other.zone().equals(node.zone()))
                            .count()))
                    .ifPresent(after::add);
        }
        List<NodeId> ids = after.stream().map(NodeRecord::id).sorted().toList();
        return after.equals(before)
                ? this
                : new Registry(nodes, new InitialMembers(initial.version() + 1, ids), pauseVersion, decisions)
                        .withDecision(
                                nowMillis,
                                "New groups start on " + ids
                                        + ", because a node in uitto.members has left the cluster.");
    }

    /** Adds a decision after all others, even if the clock of their node was ahead. */
    public Registry withDecision(long nowMillis, String text) {
        long atMillis =
                decisions.stream().mapToLong(earlier -> earlier.atMillis() + 1).reduce(nowMillis, Math::max);
        return merge(new Registry(EMPTY.nodes, initial, 0, List.of(new Decision(atMillis, text))));
    }

    public Registry withoutDecisions() {
        return new Registry(nodes, initial, pauseVersion, List.of());
    }
}
