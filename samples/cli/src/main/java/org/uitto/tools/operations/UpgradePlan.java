package org.uitto.tools.operations;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.internal.ProtocolVersion;

/**
 * How the groups of a cluster come to the newest version of Uitto that any of its nodes speaks.
 *
 * @param version that one
 * @param due the groups that have yet to agree on it
 * @param obstacles why they can't, in words for the operator
 */
record UpgradePlan(int version, List<GroupId> due, List<String> obstacles) {
    static UpgradePlan of(ClusterView view) {
        int version = view.replicas().stream()
                .mapToInt(replica -> replica.status().group().version())
                .max()
                .orElse(ProtocolVersion.FIRST);
        List<GroupId> due = view.groups().stream()
                .filter(group -> agreed(view, group) < version)
                .toList();
        return new UpgradePlan(version, due, due.isEmpty() ? List.of() : obstacles(view, version));
    }

    /** The version that {@code group} has agreed on. */
    static int agreed(ClusterView view, GroupId group) {
        return view.members(group).map(Configuration::version).orElse(ProtocolVersion.FIRST);
    }

    /** Nodes talk to each other whatever groups they have: so one that is older or away is in the way of all. */
    private static List<String> obstacles(ClusterView view, int version) {
        List<String> obstacles = new ArrayList<>();
        SortedSet<NodeId> older = new TreeSet<>();
        SortedSet<NodeId> silent = new TreeSet<>();
        view.replicas().stream()
                .filter(replica -> replica.status().group().version() < version)
                .forEach(replica -> older.add(replica.node()));
        view.groups().forEach(group -> silent.addAll(view.unresponsiveMembers(group)));
        if (!older.isEmpty()) {
            obstacles.add("Nodes " + older + " do not speak version " + version + " yet. Update them first.");
        }
        if (!silent.isEmpty()) {
            obstacles.add("Nodes " + silent
                    + " do not answer. Start them first, or remove them with \"members remove\" if they"
                    + " are gone for good.");
        }
        return obstacles;
    }
}
