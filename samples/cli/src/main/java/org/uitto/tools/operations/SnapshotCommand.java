package org.uitto.tools.operations;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.commandline.JsonLine;
import org.uitto.tools.commandline.NearestName;
import org.uitto.tools.commandline.OutputFormat;
import org.uitto.tools.operations.ClusterView.Replica;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code snapshot}: has replicas of a group take a snapshot now. */
@Command(
        name = "snapshot",
        description =
                "Has the replica of GROUP on NODE, or on all nodes one after the other, take a snapshot of its state"
                        + " now, and cut its log behind it as far as it need not be kept. Replicas do so by themselves as"
                        + " their logs grow.")
public final class SnapshotCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputFormat answer = new OutputFormat();

    @Parameters(
            index = "0",
            paramLabel = AllGroups.LABEL,
            converter = GroupConverter.class,
            completionCandidates = AllGroups.class,
            description = "The group, or \"all\".")
    private GroupId named = new GroupId("none");

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "NODE",
            converter = NodeConverter.class,
            description = "Only on this node.")
    private @Nullable NodeId node;

    @Override
    public Integer call() {
        return cluster.withClient(raft -> {
            ClusterView all = ClusterView.query(raft, cluster.timeout());
            if (!AllGroups.areMeantBy(named, all)) {
                return take(raft, all, named, "");
            }
            return AllGroups.forEach(
                    all,
                    Optional.ofNullable(node).stream().toList(),
                    spec.commandLine().getErr(),
                    group -> take(raft, all, group, group + ", "));
        });
    }

    /** @param prefix begins each line about a node */
    private int take(Raft raft, ClusterView all, GroupId group, String prefix) {
        ClusterView view = all.of(group);
        List<Replica> replicas = view.replicas().stream()
                .filter(replica -> node == null || replica.node().equals(node))
                .toList();
        if (replicas.isEmpty()) {
            String reason = all.notFoundMessage(group)
                    .orElseGet(() -> "No replica of " + group + (node == null ? "" : " on node " + node) + " answers. "
                            + members(view, group));
            tell(group, node, "no-answer", Optional.empty(), reason);
            complain(reason);
            return ExitCode.FAILED;
        }
        int failed = node == null ? missed(view, group, prefix) : 0;
        for (Replica replica : replicas) {
            failed += isTaken(raft, replica, prefix) ? 0 : 1;
        }
        return failed == 0 ? ExitCode.OK : ExitCode.FAILED;
    }

    private String members(ClusterView view, GroupId group) {
        List<String> known = view.members(group).stream()
                .flatMap(configuration -> configuration.members().keySet().stream())
                .map(NodeId::value)
                .toList();
        return "Its members are " + known + "." + NearestName.didYouMean(String.valueOf(node), known);
    }

    /** How many members were not there to be asked; each is named. */
    private int missed(ClusterView view, GroupId group, String prefix) {
        Set<NodeId> unheard = view.unresponsiveMembers(group);
        unheard.forEach(each -> {
            tell(group, each, "no-answer", Optional.empty(), "");
            complain(prefix + "node " + each + ": does not answer, and has taken no snapshot.");
        });
        return unheard.size();
    }

    private boolean isTaken(Raft raft, Replica replica, String prefix) {
        GroupId group = replica.group();
        String who = prefix + "node " + replica.node() + ": ";
        try {
            SnapshotOutcome outcome = raft.operations()
                    .takeSnapshot(group.value(), replica.contact(), cluster.timeout())
                    .toCompletableFuture()
                    .join();
            boolean isTaken = outcome.result() == SnapshotOutcome.Result.TAKEN
                    || outcome.result() == SnapshotOutcome.Result.NOTHING_NEW;
            tell(
                    group,
                    replica.node(),
                    StatusTable.inWords(outcome.result()),
                    isTaken ? Optional.of(outcome.index()) : Optional.empty(),
                    outcome.trouble().orElse(""));
            switch (outcome.result()) {
                case TAKEN -> say(who + "has a snapshot up to index " + outcome.index() + ".");
                case NOTHING_NEW ->
                    say(who + "nothing was applied since its snapshot up to index " + outcome.index() + ".");
                case UNDER_WAY ->
                    complain(who + "refused: a snapshot is being taken already. Wait for it, and see \"status " + group
                            + "\".");
                case FAILED -> complain(who + "failed: " + outcome.trouble().orElse("for an unknown reason") + ".");
            }
            return isTaken;
        } catch (CompletionException e) {
            tell(group, replica.node(), "no-answer", Optional.empty(), "");
            complain(who + "did not say within " + cluster.timeout().toMillis()
                    + " ms that its snapshot is durable. A large state takes longer: see \"status " + group + "\".");
            return false;
        }
    }

    private void tell(GroupId group, @Nullable NodeId on, String result, Optional<Long> index, String reason) {
        answer.printJson(
                spec.commandLine().getOut(),
                () -> new JsonLine()
                        .put("group", group)
                        .put("node", on)
                        .put("result", result)
                        .put("index", index)
                        .put("reason", reason));
    }

    private void say(String words) {
        answer.printText(spec.commandLine().getOut(), words);
    }

    private void complain(String words) {
        spec.commandLine().getErr().println(words);
    }
}
