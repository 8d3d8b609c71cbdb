package org.uitto.tools.operations;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.uitto.log.GroupId;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.commandline.JsonLine;
import org.uitto.tools.commandline.OutputFormat;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code groups}: which groups a running cluster has. */
@Command(
        name = "groups",
        description =
                "Lists the groups of a running cluster, with who leads each and which nodes have a replica of it. With --nodes it"
                        + " has a column for each node.")
public final class GroupsCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterAccess cluster = new ClusterAccess();

    @Mixin
    private OutputFormat answer = new OutputFormat();

    @Option(names = "--nodes", description = "Show what each node has of each group, and what moves.")
    private boolean byNodes;

    @Override
    public Integer call() {
        ClusterView view = cluster.ask(raft -> ClusterView.ask(raft, cluster.timeout()));
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("GROUP", "LEADER", "REPLICAS"));
        PrintWriter out = spec.commandLine().getOut();
        for (GroupId group : view.groups()) {
            List<String> nodes = view.replicas().stream()
                    .filter(replica -> replica.group().equals(group) && !view.isStranger(replica))
                    .map(replica -> replica.node().value())
                    .toList();
            Optional<String> leader =
                    view.leader(group).map(replica -> replica.node().value());
            rows.add(List.of(group.value(), leader.orElse("-"), String.join(" ", nodes)));
            answer.printJson(
                    out,
                    () -> new JsonLine()
                            .put("group", group)
                            .put("leader", leader)
                            .put("replicas", nodes));
        }
        (byNodes ? GroupMap.of(view) : StatusTable.aligned(rows)).forEach(row -> answer.printText(out, row));
        if (byNodes) {
            answer.printText(out, GroupMap.LEGEND);
        }
        List<String> troubles = view.troubles();
        troubles.forEach(spec.commandLine().getErr()::println);
        return troubles.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }
}
