package org.uitto.tools.operations;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;

/**
 * The plan for moving a cluster's groups to the newest protocol version that any of its nodes supports.
 *
 * @param version that version
 * @param pending the groups that have not agreed on it yet
 * @param blockers the reasons why they cannot, as text for the operator
 */
record UpgradePlan(int version, List<GroupId> pending, List<String> blockers) {
    static UpgradePlan of(ClusterView view) {
        int version = view.replicas().stream()
                .mapToInt(replica -> replica.status().group().version())
                .max()
                .orElse(ProtocolVersion.OLDEST);
        List<GroupId> pending = view.groups().stream()
                .filter(group -> agreedVersion(view, group) < version)
                .toList();
        return new UpgradePlan(version, pending, pending.isEmpty() ? List.of() : blockers(view, version));
    }

    /** Returns the version that {@code group} has agreed on. */
    static int agreedVersion(ClusterView view, GroupId group) {
        return view.members(group)
                .or(() -> view.members(view.groupOf(group)))
                .map(Configuration::version)
                .orElse(ProtocolVersion.OLDEST);
    }

    /** Nodes communicate regardless of their groups, so one outdated or unresponsive node blocks all groups. */
    private static List<String> blockers(ClusterView view, int version) {
        List<String> blockers = new ArrayList<>();
        SortedSet<NodeId> older = new TreeSet<>();
        SortedSet<NodeId> unresponsive = new TreeSet<>();
        view.replicas().stream()
                .filter(replica -> replica.status().group().version() < version)
                .forEach(replica -> older.add(replica.node()));
        view.groups().forEach(group -> unresponsive.addAll(view.unresponsiveMembers(group)));
        if (!older.isEmpty()) {
            blockers.add("Nodes " + older + " do not support version " + version + " yet. Update them first.");
        }
        if (!unresponsive.isEmpty()) {
            blockers.add(
                    "Nodes " + unresponsive
                            + " do not respond. Start them first, or remove them with \"members remove\" if they are permanently lost.");
        }
        return blockers;
    }
}
