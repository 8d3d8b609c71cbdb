package org.uitto.laboratory.nemesis;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * The targets of a fault, chosen before the leader is known.
 *
 * @param role selects them by role
 * @param seed chooses among the matching nodes
 */
public record Victims(Selector role, long seed) {
    /** The ways to select targets. */
    public enum Selector {
        /** The leader; a random node if there is none. */
        LEADER,
        /** One node other than the leader. */
        FOLLOWER,
        /** The largest minority. */
        MINORITY,
        /** The smallest majority. */
        MAJORITY,
        /** All nodes. */
        ALL
    }

    /** Returns the targets among {@code nodes}, in random order, given the current {@code leader}. */
    List<String> among(List<String> nodes, Optional<String> leader) {
        List<String> shuffled = new ArrayList<>(nodes);
        Collections.shuffle(shuffled, new Random(seed));
        int spare = (nodes.size() - 1) / 2;
        return switch (role) {
            case LEADER -> List.of(leader.orElse(shuffled.getFirst()));
            case FOLLOWER ->
                shuffled.stream()
                        .filter(node -> !leader.equals(Optional.of(node)))
                        .limit(1)
                        .toList();
            case MINORITY -> List.copyOf(shuffled.subList(0, Math.max(1, spare)));
            case MAJORITY -> List.copyOf(shuffled.subList(0, spare + 1));
            case ALL -> List.copyOf(shuffled);
        };
    }
}
