package org.uitto.tools.operations;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.tools.terminal.TextTable;

/** Renders the placement of replicas as a table, with a row for each group and a column for each node. */
final class PlacementTable {
    /** The meaning of the symbols. */
    static final String LEGEND = "L leader, x voter, + joining, - leaving, o learner, ? unresponsive";

    private static final String NO_REPLICA = ".";

    private PlacementTable() {}

    static List<String> of(ClusterView view) {
        SortedSet<NodeId> nodes = new TreeSet<>();
        view.groups()
                .forEach(group -> nodes.addAll(members(view, group).members().keySet()));
        List<List<String>> rows = new ArrayList<>();
        rows.add(row("GROUP", nodes.stream().map(NodeId::value).toList()));
        for (GroupId group : view.groups()) {
            rows.add(row(
                    group.value(),
                    nodes.stream().map(node -> symbol(view, group, node)).toList()));
        }
        rows.add(row(
                "replicas",
                nodes.stream()
                        .map(node -> count(view, group -> members(view, group).isMember(node)))
                        .toList()));
        rows.add(row(
                "leads",
                nodes.stream()
                        .map(node -> count(view, group -> leads(view, group, node)))
                        .toList()));
        return TextTable.aligned(rows);
    }

    private static List<String> row(String name, List<String> cells) {
        List<String> row = new ArrayList<>(List.of(name));
        row.addAll(cells);
        return row;
    }

    private static String count(ClusterView view, Predicate<GroupId> filter) {
        return String.valueOf(view.groups().stream().filter(filter).count());
    }

    private static Configuration members(ClusterView view, GroupId group) {
        return view.members(group).orElse(Configuration.UNKNOWN);
    }

    private static boolean leads(ClusterView view, GroupId group, NodeId node) {
        return Optional.of(node).equals(view.leader(group).map(ClusterView.Replica::node));
    }

    private static String symbol(ClusterView view, GroupId group, NodeId node) {
        Configuration members = members(view, group);
        if (!members.isMember(node)) {
            return NO_REPLICA;
        }
        String part = leads(view, group, node) ? "L" : "x";
        String symbol = switch (MembersCommand.roleText(members, node)) {
            case "learner" -> "o";
            case "learner, to vote", "voter, coming" -> "+";
            case "voter, leaving" -> part + "-";
            default -> part;
        };
        return view.unresponsiveMembers(group).contains(node) ? symbol + "?" : symbol;
    }
}
