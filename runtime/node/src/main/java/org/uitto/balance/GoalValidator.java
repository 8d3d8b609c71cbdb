package org.uitto.balance;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.role.GroupStatus;

/**
 * Validates a goal against the cluster and describes the problem for the operator, typically a mistyped name or
 * address.
 *
 * @param replies the replicas of each node, by address
 */
record GoalValidator(BalanceGoal goal, SortedMap<String, List<GroupStatus>> replies, Set<GroupId> groups) {

    /**
     * Returns the first problem, if any.
     *
     * @param members the nodes on which any group has a replica
     * @param responding the nodes that replied, whether members or not
     * @param staying the nodes over which the groups would be distributed
     */
    Optional<String> firstProblem(Set<NodeId> members, Set<NodeId> responding, Set<NodeId> staying) {
        return noGroups()
                .or(this::unknownGroup)
                .or(this::misplacedNode)
                .or(() -> unknownNode(members, responding))
                .or(() -> tooFewNodes(staying));
    }

    private Optional<String> noGroups() {
        return groups.isEmpty()
                ? Optional.of(
                        "No node that hosts a group replied. Check that the nodes are running and that the contact points are their addresses.")
                : Optional.empty();
    }

    private Optional<String> unknownGroup() {
        Set<String> known = groups.stream().map(GroupId::value).collect(Collectors.toCollection(TreeSet::new));
        return goal.groups().stream()
                .filter(name -> !known.contains(name))
                .findFirst()
                .map(name -> "No replica of " + name + " replied. The groups are " + known + ".");
    }

    private Optional<String> misplacedNode() {
        Map<String, NodeId> nodesByAddress = new HashMap<>();
        for (Map.Entry<NodeId, String> entry : goal.coming().entrySet()) {
            NodeId node = entry.getKey();
            String address = entry.getValue();
            NodeId other = nodesByAddress.put(address, node);
            if (other != null) {
                return Optional.of(
                        other + " and " + node + " can't both be at " + address + ". Give each its own address.");
            } else if (goal.leaving().contains(node)) {
                return Optional.of(node + " cannot be both added and removed.");
            }
            List<GroupStatus> replicas = replies.get(address);
            if (replicas == null) {
                return Optional.of("Node " + node + " does not respond at " + address
                        + ". Start it first, with contact points and no members.");
            } else if (replicas.isEmpty()) {
                return Optional.of("The node at " + address
                        + " runs no replicated actor yet. It must start the same actors as the other nodes.");
            }
            NodeId found = replicas.getFirst().node();
            if (!found.equals(node)) {
                return Optional.of("The node at " + address + " is " + found + ", not " + node
                        + ". Give the address of " + node + ", or name " + found + " if that is meant.");
            }
        }
        return Optional.empty();
    }

    /** Removing a node that has already been drained is allowed. */
    private Optional<String> unknownNode(Set<NodeId> members, Set<NodeId> responding) {
        return goal.leaving().stream()
                .filter(node -> !members.contains(node) && !responding.contains(node))
                .findFirst()
                .map(node -> "No group has a replica on " + node + ", and no node of that name replied. The nodes are "
                        + members + ".");
    }

    private Optional<String> tooFewNodes(Set<NodeId> staying) {
        return staying.size() < goal.replicas()
                ? Optional.of(
                        "Each group needs " + goal.replicas() + " replicas, but the only remaining nodes would be "
                                + staying + ". Add nodes, or request fewer replicas.")
                : Optional.empty();
    }
}
