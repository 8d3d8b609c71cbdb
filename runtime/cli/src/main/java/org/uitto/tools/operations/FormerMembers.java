package org.uitto.tools.operations;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;

/**
 * Tells the operator whether removed nodes can be stopped: other groups may still need them and their data.
 *
 * @param left the groups that the nodes have left
 * @param cluster the state of the cluster before they left
 */
record FormerMembers(Set<GroupId> left, ClusterView cluster) {
    /** Returns the advice for the {@code removed} nodes, with a leading space. */
    String advice(Collection<NodeId> removed) {
        List<NodeId> free = removed.stream()
                .filter(node -> otherGroupsWith(node).isEmpty() && hasReportedItsGroups(node))
                .toList();
        StringBuilder text = new StringBuilder(free.isEmpty() ? "" : " " + free + " can be stopped permanently.");
        for (NodeId node : removed) {
            List<GroupId> others = otherGroupsWith(node);
            if (!others.isEmpty()) {
                text.append(' ').append(node).append(" is still a member of ").append(named(others));
                text.append(": replace it there before you stop it permanently.");
            } else if (!free.contains(node)) {
                text.append(' ').append(node).append(" could not be asked for its groups: make sure that it is not");
                text.append(" the only node of another group before you delete its data.");
            }
        }
        return text.toString();
    }

    /** The other nodes do not know of a group that is on this node alone. */
    private boolean hasReportedItsGroups(NodeId node) {
        return cluster.replies().values().stream()
                .filter(status -> status.unresponsive().stream()
                        .allMatch(group -> cluster.members(group).isPresent()))
                .flatMap(status -> status.groups().stream())
                .anyMatch(replica -> replica.group().node().equals(node));
    }

    private List<GroupId> otherGroupsWith(NodeId node) {
        return cluster.groups().stream()
                .filter(group -> !left.contains(group))
                .filter(group -> cluster.members(group)
                        .filter(members -> members.isMember(node))
                        .isPresent())
                .toList();
    }

    private static String named(List<GroupId> groups) {
        int more = groups.size() - 1;
        return groups.getFirst() + (more == 0 ? "" : " and " + more + (more == 1 ? " other" : " others"));
    }
}
