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

/** What speaks against a goal as it was said, in words for the operator: mostly a name or an address that was mistyped. */
final class GoalValidator {
    private final BalanceGoal goal;
    private final SortedMap<String, List<GroupStatus>> answers;
    private final Set<GroupId> groups;

    /** @param answers what each node has, by its contact */
    GoalValidator(BalanceGoal goal, SortedMap<String, List<GroupStatus>> answers, Set<GroupId> groups) {
        this.goal = goal;
        this.answers = answers;
        this.groups = groups;
    }

    /**
     * The first that there is.
     *
     * @param members the nodes on which any group has a replica
     * @param answering the nodes that answer, members or not
     * @param staying the nodes over which the groups would be shared out
     */
    Optional<String> first(Set<NodeId> members, Set<NodeId> answering, Set<NodeId> staying) {
        return nobody().or(this::unknownGroup)
                .or(this::misplacedNode)
                .or(() -> unknownNode(members, answering))
                .or(() -> tooFew(staying));
    }

    private Optional<String> nobody() {
        return groups.isEmpty()
                ? Optional.of("No node with a group answers. Are they up, and are the contact points their addresses?")
                : Optional.empty();
    }

    private Optional<String> unknownGroup() {
        Set<String> known = groups.stream().map(GroupId::value).collect(Collectors.toCollection(TreeSet::new));
        return goal.groups().stream()
                .filter(name -> !known.contains(name))
                .findFirst()
                .map(name -> "No replica of " + name + " answers. The groups are " + known + ".");
    }

    private Optional<String> misplacedNode() {
        Map<String, NodeId> places = new HashMap<>();
        for (Map.Entry<NodeId, String> entry : goal.coming().entrySet()) {
            NodeId node = entry.getKey();
            String contact = entry.getValue();
            NodeId other = places.put(contact, node);
            if (other != null) {
                return Optional.of(
                        other + " and " + node + " can't both be at " + contact + ". Give each its own address.");
            } else if (goal.leaving().contains(node)) {
                return Optional.of(node + " can't come and leave at once.");
            }
            List<GroupStatus> there = answers.get(contact);
            if (there == null) {
                return Optional.of("Node " + node + " does not answer at " + contact
                        + ". Start it first, with contact points and no members.");
            } else if (there.isEmpty()) {
                return Optional.of("The node at " + contact
                        + " runs no replicated actor yet. Have it start the same as the others.");
            }
            NodeId found = there.get(0).node();
            if (!found.equals(node)) {
                return Optional.of("The node at " + contact + " is " + found + ", not " + node
                        + ". Give the address of " + node + ", or name " + found + " if that is meant.");
            }
        }
        return Optional.empty();
    }

    /** Whoever has left already may be asked to leave again. */
    private Optional<String> unknownNode(Set<NodeId> members, Set<NodeId> answering) {
        return goal.leaving().stream()
                .filter(node -> !members.contains(node) && !answering.contains(node))
                .findFirst()
                .map(node -> "No group has a replica on " + node + ", and no such node answers. The nodes are "
                        + members + ".");
    }

    private Optional<String> tooFew(Set<NodeId> staying) {
        return staying.size() < goal.replicas()
                ? Optional.of("Each group is to have " + goal.replicas() + " replicas, and the nodes for them would be "
                        + staying + ". Add others, or ask for fewer replicas.")
                : Optional.empty();
    }
}
