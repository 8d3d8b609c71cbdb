package org.uitto.tools.operations;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.ToIntFunction;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.tools.commandline.ExitCode;

/** The name {@code all} in place of a group's name. An instance is the list of completion candidates for shells. */
final class AllGroupsArgument extends ArrayList<String> {
    static final GroupId NAME = new GroupId("all");
    static final String LABEL = "GROUP|all";

    private static final long serialVersionUID = 1;

    AllGroupsArgument() {
        super(List.of(NAME.value()));
    }

    /** Returns whether {@code named} stands for all groups. It does not in a cluster that has a group of that name. */
    static boolean areMeantBy(GroupId named, ClusterView view) {
        return named.equals(NAME) && !view.groups().contains(NAME);
    }

    /**
     * Runs {@code action} for each group, also after a failure, and returns the first exit code that is not 0.
     *
     * @param nodes restricts it to the groups that have one of these as a member; empty for no restriction
     */
    static int forEach(ClusterView view, Collection<NodeId> nodes, PrintWriter err, ToIntFunction<GroupId> action) {
        List<GroupId> groups = view.groups().stream()
                .filter(group -> nodes.isEmpty() || nodes.stream().anyMatch(node -> mayHave(view, group, node)))
                .toList();
        view.unresponsiveAddresses()
                .forEach(contact -> err.println(
                        "The node at " + contact + " does not respond. Groups that only it knows of are skipped."));
        if (groups.isEmpty()) {
            err.println(
                    view.groups().isEmpty()
                            ? "No node reported a group. Are the nodes up, and are the contact points their addresses? \"status\" checks that."
                            : "No group has any of " + nodes + " as a member. See \"members list\".");
            return ExitCode.FAILED;
        }
        int exitCode = ExitCode.OK;
        for (GroupId group : groups) {
            int own = action.applyAsInt(group);
            exitCode = exitCode == ExitCode.OK ? own : exitCode;
        }
        return exitCode;
    }

    /** Returns whether {@code node} is a member of {@code group}, or the members are unknown. */
    static boolean mayHave(ClusterView view, GroupId group, NodeId node) {
        return view.members(group).map(members -> members.isMember(node)).orElse(true);
    }
}
