package org.uitto.balance;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.uitto.log.NodeId;

/**
 * The nodes that a cluster remembers, and the state of its automatic repair and balancing.
 *
 * @param nodes sorted by id
 * @param reason why it is in that state, as text for the operator; may be empty
 * @param coordinator the node that decides
 * @param decisions the latest decisions, the newest last
 */
public record NodesStatus(List<Node> nodes, State state, String reason, NodeId coordinator, List<Decision> decisions) {
    public NodesStatus {
        nodes = List.copyOf(nodes);
        decisions = List.copyOf(decisions);
    }

    /**
     * A node, with its address as {@code host:port} and its setting {@code uitto.zone}.
     *
     * @param isRetiring whether {@link org.uitto.Operations#retireNodes} has started for it, and has not completed
     */
    public record Node(NodeId id, String address, Optional<String> zone, boolean isResponsive, boolean isRetiring) {}

    /** A decision with its reason, and its time in milliseconds since 1970. */
    public record Decision(long atMillis, String text) {}

    /** The state of automatic repair and balancing. */
    public enum State {
        /** No responsive node has {@code uitto.auto-balance.enabled = on}. */
        OFF,
        /** An operator has paused it. */
        PAUSED,
        /** There is nothing to move. */
        IDLE,
        /** It waits for a node to return or to stay up, or for another operation to complete. */
        WAITING,
        /** It is moving replicas. */
        MOVING,
        /** It needs an operator, and continues by itself when the cause is gone. */
        STOPPED
    }

    /** Returns the zone of each node that has one. */
    public Map<NodeId, String> zones() {
        Map<NodeId, String> zones = new TreeMap<>();
        nodes.forEach(node -> node.zone().ifPresent(zone -> zones.put(node.id(), zone)));
        return zones;
    }

    /** Returns a zone whose failure would leave a group of {@code voters} without a majority. */
    public Optional<String> criticalZone(Set<NodeId> voters) {
        List<String> zones = nodes.stream()
                .filter(node -> voters.contains(node.id()))
                .flatMap(node -> node.zone().stream())
                .toList();
        return zones.stream()
                .filter(zone -> 2 * Collections.frequency(zones, zone) >= voters.size())
                .findFirst();
    }
}
