package org.uitto.internal.repair;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.internal.census.Census;
import org.uitto.internal.census.GroupCopy;
import org.uitto.internal.census.NodeCensus;
import org.uitto.internal.census.Uncertainty;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.shared.SharedLog;
import org.uitto.role.GroupStatus;

/** The decisions of a {@link NodeRetirement} that follow from a census. */
final class NodeRetirementRules {
    private NodeRetirementRules() {}

    /**
     * Explains why a node may have data that it can neither move nor delete, because it does not run the group. The group of a cancelled split
     * needs neither.
     *
     * @param own the groups that the node runs, including those of splits in progress
     * @param elsewhere the groups that only other nodes run
     */
    static Optional<String> unmovableData(NodeId id, NodeCensus node, Set<GroupId> own, Set<GroupId> elsewhere) {
        List<GroupId> names = node.stored().stream()
                .filter(group -> elsewhere.contains(group) || !own.contains(SliceOwners.firstGroupOf(group)))
                .map(SliceOwners::firstGroupOf)
                .distinct()
                .toList();
        if (!names.isEmpty()) {
            return Optional.of("Node " + id + " has data of " + names + ", which it does not run. Start it with a"
                    + " release that has them or, if the application no longer needs them, run \"retire\" for each.");
        } else if (node.others().isUnknownBecause(Uncertainty.JOURNAL_CANNOT_LIST)) {
            return Optional.of(
                    "The journal plugin of node " + id + " cannot list its groups, so it may have data that no"
                            + " node runs. Check that the nodes run every entity type and actor that you still need. Then stop the node,"
                            + " and run \"nodes retire\" again. To keep all replicas running, move its groups with \"members replace\" first.");
        }
        return node.others().uncertainty().map(reason -> reason.describe(node.address()) + ".");
    }

    /** Explains why a group may still need one of the {@code leaving} nodes. */
    static Optional<String> remainingNeed(Census census, Set<NodeId> leaving) {
        for (NodeCensus node : census.nodes().values()) {
            if (!node.isResponsive()) {
                return Optional.of(Uncertainty.NODE_UNRESPONSIVE.describe(node.address()) + ".");
            } else if (node.unresponsiveGroups().stream()
                    .anyMatch(group -> census.leaderOf(group).isEmpty())) {
                return Optional.of(
                        Uncertainty.REPLICA_UNRESPONSIVE.describe(node.address()) + ", and may be a leader.");
            } else if (node.replicas().stream().anyMatch(replica -> mayNeed(replica, leaving))) {
                return Optional.of("The last membership change is not committed yet.");
            }
        }
        return Optional.empty();
    }

    private static boolean mayNeed(GroupStatus replica, Set<NodeId> leaving) {
        return replica.role() == GroupStatus.Role.LEADER
                && (replica.configurationIndex() > replica.commitIndex()
                        || leaving.contains(replica.node())
                        || leaving.stream().anyMatch(replica.configuration()::isMember));
    }

    static boolean mayHaveEntities(NodeCensus node) {
        return node.groups(GroupCopy::mayHaveData).stream()
                .anyMatch(group -> SliceOwners.typeOf(group.value()).isPresent() || SharedLog.mayBeLog(group));
    }

    /** Returns whether a retiring node has yet to delete data.  */
    static boolean isDeleting(NodeCensus node) {
        return !node.groups(GroupCopy::mayHaveData).isEmpty();
    }
}
