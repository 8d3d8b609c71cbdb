package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.TransferOutcome;
import org.uitto.tools.commandline.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code transfer}: transfers the leadership of a group to another node. */
@Command(
        name = "transfer",
        description =
                "Transfers the leadership of GROUP to NODE, or to the node that can take over soonest. Commands wait for a few round trips meanwhile; none is lost. Exits with 4 if there is no leader.")
public final class TransferCommand extends ClusterCommand {
    @Parameters(
            index = "0",
            paramLabel = AllGroupsArgument.LABEL,
            completionCandidates = AllGroupsArgument.class,
            description = "The group, or \"all\".")
    private GroupId named = new GroupId("none");

    @Parameters(index = "1", arity = "0..1", paramLabel = "NODE", description = "The new leader.")
    private @Nullable NodeId node;

    @Override
    public Integer call() {
        Optional<NodeId> target = Optional.ofNullable(node);
        return cluster.withClient(raft -> {
            if (named.equals(AllGroupsArgument.NAME)) {
                ClusterView view = ClusterView.query(raft, cluster.timeout());
                if (AllGroupsArgument.areMeantBy(named, view)) {
                    return AllGroupsArgument.forEach(
                            view,
                            target.stream().toList(),
                            spec.commandLine().getErr(),
                            group -> transfer(raft, group, target));
                }
            }
            return transfer(raft, named, target);
        });
    }

    private int transfer(Raft raft, GroupId group, Optional<NodeId> target) {
        try {
            return report(
                    raft,
                    group,
                    target,
                    raft.operations()
                            .transferLeadership(group.value(), target, cluster.timeout())
                            .toCompletableFuture()
                            .join());
        } catch (CompletionException _) {
            printJson(group, "no-answer", Optional.empty(), "");
            printError("The leader of " + group + " did not report the outcome within "
                    + cluster.timeout().toMillis() + " ms. See \"status " + group + "\".");
            return ExitCode.FAILED;
        }
    }

    private int report(Raft raft, GroupId group, Optional<NodeId> target, TransferOutcome outcome) {
        String leader = outcome.leader().map(NodeId::value).orElse("an unknown node");
        if (target.isPresent() && target.equals(outcome.leader())) {
            printJson(group, StatusTable.kebabCase(TransferOutcome.Result.TRANSFERRED), outcome.leader(), "");
            printText(leader + " leads " + describe(raft, group) + ".");
            return ExitCode.OK; // Also if it was the leader already.
        }
        printJson(group, StatusTable.kebabCase(outcome.result()), outcome.leader(), outcome.reason());
        switch (outcome.result()) {
            case TRANSFERRED -> printText(leader + " leads " + describe(raft, group) + ".");
            case ABANDONED ->
                printError(leader + " still leads " + group + ": the transfer timed out. " + outcome.reason()
                        + " See \"status " + group + "\" and try again.");
            case NOT_LEADER ->
                printError("No responding node leads " + group + ". "
                        + ClusterView.query(raft, cluster.timeout())
                                .notFoundMessage(group)
                                .orElse("See \"status " + group + "\"."));
            case NO_SUCCESSOR ->
                printError(leader + " still leads " + group + ": "
                        + (outcome.reason().isEmpty()
                                ? target.map(id ->
                                                id + " is not another member, does not respond, or is not a voter yet.")
                                        .orElse("no other member responds.")
                                : outcome.reason()));
        }
        return switch (outcome.result()) {
            case TRANSFERRED -> ExitCode.OK;
            case NOT_LEADER -> ExitCode.NO_LEADER;
            case ABANDONED, NO_SUCCESSOR -> ExitCode.FAILED;
        };
    }

    private void printJson(GroupId group, String result, Optional<NodeId> leader, String reason) {
        printJson(() -> jsonObject()
                .put("group", group.toString())
                .put("result", result)
                .put("leader", leader.map(Object::toString).orElse(null))
                .put("reason", reason));
    }

    private static String describe(Raft raft, GroupId group) {
        return raft.proxies()
                .aliases()
                .logOf(group)
                .map(log -> log + ", which has " + group)
                .orElse(group.value());
    }
}
