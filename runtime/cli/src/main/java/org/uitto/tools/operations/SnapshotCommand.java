package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.text.internal.NameSuggester;
import org.uitto.text.internal.Sentences;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.operations.ClusterView.Replica;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code snapshot}: makes the replicas of a group take a snapshot now. */
@Command(
        name = "snapshot",
        description =
                "Makes the replica of GROUP on NODE, or on each node in turn, take a snapshot now and compact its log as far as retention allows. Replicas also do this automatically as their logs grow.")
public final class SnapshotCommand extends ClusterCommand {
    @Parameters(
            index = "0",
            paramLabel = AllGroupsArgument.LABEL,
            completionCandidates = AllGroupsArgument.class,
            description = "The group, or \"all\".")
    private GroupId named = new GroupId("none");

    @Parameters(index = "1", arity = "0..1", paramLabel = "NODE", description = "Take the snapshot only on this node.")
    private @Nullable NodeId node;

    @Override
    public Integer call() {
        return cluster.withClient(raft -> {
            ClusterView all = ClusterView.query(raft, cluster.timeout());
            if (!AllGroupsArgument.areMeantBy(named, all)) {
                return snapshotGroup(raft, all, all.groupOf(named), "");
            }
            return AllGroupsArgument.forEach(
                    all,
                    Optional.ofNullable(node).stream().toList(),
                    spec.commandLine().getErr(),
                    group -> snapshotGroup(raft, all, group, group + ", "));
        });
    }

    /**
     * Takes the snapshots of one group, and returns the exit code.
     *
     * @param prefix the start of each line about a node
     */
    private int snapshotGroup(Raft raft, ClusterView all, GroupId group, String prefix) {
        ClusterView view = all.of(group);
        List<Replica> replicas = view.replicas().stream()
                .filter(replica -> node == null || replica.node().equals(node))
                .toList();
        if (replicas.isEmpty()) {
            String reason = all.notFoundMessage(group)
                    .orElseGet(() -> "No replica of " + group + (node == null ? "" : " on node " + node) + " responds. "
                            + members(view, group));
            printJson(group, node, "no-answer", Optional.empty(), reason);
            printError(reason);
            return ExitCode.FAILED;
        }
        int failed = node == null ? reportUnresponsive(view, group, prefix) : 0;
        for (Replica replica : replicas) {
            failed += trySnapshot(raft, replica, prefix) ? 0 : 1;
        }
        return failed == 0 ? ExitCode.OK : ExitCode.FAILED;
    }

    private String members(ClusterView view, GroupId group) {
        List<String> known = view.members(group).stream()
                .flatMap(configuration -> configuration.members().keySet().stream())
                .map(NodeId::value)
                .toList();
        return "Its members are " + known + "." + NameSuggester.didYouMean(String.valueOf(node), known);
    }

    /** Reports each member that did not reply, and returns their number. */
    private int reportUnresponsive(ClusterView view, GroupId group, String prefix) {
        Set<NodeId> unresponsive = view.unresponsiveMembers(group);
        unresponsive.forEach(each -> {
            printJson(group, each, "no-answer", Optional.empty(), "");
            printError(prefix + "node " + each + ": does not respond, and has taken no snapshot.");
        });
        return unresponsive.size();
    }

    private boolean trySnapshot(Raft raft, Replica replica, String prefix) {
        GroupId group = replica.group();
        String linePrefix = prefix + "node " + replica.node() + ": ";
        try {
            SnapshotOutcome outcome = raft.operations()
                    .takeSnapshot(group.value(), replica.contact(), cluster.timeout())
                    .toCompletableFuture()
                    .join();
            boolean succeeded = outcome.result() == SnapshotOutcome.Result.TAKEN
                    || outcome.result() == SnapshotOutcome.Result.NOTHING_NEW;
            printJson(
                    group,
                    replica.node(),
                    StatusTable.kebabCase(outcome.result()),
                    succeeded ? Optional.of(outcome.index()) : Optional.empty(),
                    outcome.trouble().orElse(""));
            switch (outcome.result()) {
                case TAKEN -> printText(linePrefix + "has a snapshot up to index " + outcome.index() + ".");
                case NOTHING_NEW ->
                    printText(
                            linePrefix + "nothing was applied since its snapshot up to index " + outcome.index() + ".");
                case UNDER_WAY ->
                    printError(linePrefix + "refused: a snapshot is already in progress. Wait for it, and see \"status "
                            + group + "\".");
                case FAILED ->
                    printError(linePrefix + "failed: "
                            + Sentences.withFinalPeriod(outcome.trouble().orElse("for an unknown reason")));
            }
            return succeeded;
        } catch (CompletionException _) {
            printJson(group, replica.node(), "no-answer", Optional.empty(), "");
            printError(linePrefix + "did not confirm within "
                    + cluster.timeout().toMillis()
                    + " ms that its snapshot is durable. A large state takes longer: see \"status " + group + "\".");
            return false;
        }
    }

    private void printJson(GroupId group, @Nullable NodeId on, String result, Optional<Long> index, String reason) {
        printJson(() -> jsonObject()
                .put("group", group.toString())
                .put("node", Objects.toString(on, null))
                .put("result", result)
                .put("index", index.orElse(null))
                .put("reason", reason));
    }
}
