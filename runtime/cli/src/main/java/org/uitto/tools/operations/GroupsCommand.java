package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.uitto.log.GroupId;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.terminal.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code groups}: lists the groups of a running cluster. */
@Command(
        name = "groups",
        description =
                "Lists the groups of a running cluster, with the leader and the replicas of each. With --nodes it prints a column for each node.")
public final class GroupsCommand extends ClusterCommand {
    @Option(names = "--nodes", description = "Show each node's role in each group, including moves in progress.")
    private boolean byNodes;

    @Override
    public Integer call() {
        ClusterView view = cluster.withClient(raft -> ClusterView.query(raft, cluster.timeout()));
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("GROUP", "LEADER", "REPLICAS"));
        PrintWriter out = out();
        SharedTypes types = view.sharedTypes();
        for (GroupId group : view.groups()) {
            List<String> nodes = view.replicas().stream()
                    .filter(replica -> replica.group().equals(group) && !view.isNonMember(replica))
                    .map(replica -> replica.node().value())
                    .toList();
            Optional<String> leader =
                    view.leader(group).map(replica -> replica.node().value());
            rows.add(List.of(group.value(), leader.orElse("-"), String.join(" ", nodes)));
            types.in(group).forEach(type -> rows.add(StatusTable.rowOf(type, 3, 2)));
            format.printJson(
                    out,
                    () -> jsonObject()
                            .put("group", group.toString())
                            .put("leader", leader.orElse(null))
                            .putPOJO("replicas", nodes)
                            .putPOJO(
                                    "types",
                                    types.in(group).stream()
                                            .map(SharedTypes.SharedType::name)
                                            .toList()));
        }
        (byNodes ? PlacementTable.of(view) : TextTable.aligned(rows)).forEach(row -> format.printText(out, row));
        if (byNodes) {
            format.printText(out, PlacementTable.LEGEND);
        }
        List<String> problems = view.problems();
        problems.forEach(this::printError);
        return problems.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }
}
