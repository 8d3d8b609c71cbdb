package org.uitto.tools.operations;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;

/**
 * What may become of nodes that a group has removed: others may still need them and their data.
 *
 * @param left the groups that they have left
 * @param cluster the state of the cluster before they left
 */
record FormerMembers(Set<GroupId> left, ClusterView cluster) {
    /** For the operator, a sentence or more. */
    String inWords(Collection<NodeId> removed) {
        List<NodeId> free = removed.stream()
                .filter(node -> othersWith(node).isEmpty() && hasNamedItsGroups(node))
                .toList();
        StringBuilder words = new StringBuilder(free.isEmpty() ? "" : " " + free + " can be stopped for good.");
        for (NodeId node : removed) {
            List<GroupId> others = othersWith(node);
            if (!others.isEmpty()) {
                words.append(' ').append(node).append(" is still a member of ").append(named(others));
                words.append(": replace it there before you stop it for good.");
            } else if (!free.contains(node)) {
                words.append(' ').append(node).append(" could not be asked for its groups: make sure that it is not");
                words.append(" the only node of another group before you delete its data.");
            }
        }
        return words.toString();
    }

    /** The other nodes know nothing of a group that is on this node alone. */
    private boolean hasNamedItsGroups(NodeId node) {
        return cluster.answers().values().stream()
                .filter(status -> status.silent().stream()
                        .allMatch(group -> cluster.members(group).isPresent()))
                .flatMap(status -> status.groups().stream())
                .anyMatch(replica -> replica.group().node().equals(node));
    }

    private List<GroupId> othersWith(NodeId node) {
        return cluster.groups().stream()
                .filter(group -> !left.contains(group))
                .filter(group -> cluster.members(group)
                        .filter(members -> members.isMember(node))
                        .isPresent())
                .toList();
    }

    private static String named(List<GroupId> groups) {
        int more = groups.size() - 1;
        return groups.get(0) + (more == 0 ? "" : " and " + more + (more == 1 ? " other" : " others"));
    }
}
