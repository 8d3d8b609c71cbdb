package org.uitto.tools.operations;

import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.TransferOutcome;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.commandline.JsonLine;
import org.uitto.tools.commandline.OutputFormat;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code transfer}: has another node lead a group. */
@Command(
        name = "transfer",
        description =
                "Has the leader of GROUP hand leadership over to NODE, or to whoever can take over soonest. Commands"
                        + " wait meanwhile, for a few round trips; none is lost. Exits with 4 if nobody leads.")
public final class TransferCommand implements Callable<Integer> {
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
            description = "Who is to lead.")
    private @Nullable NodeId node;

    @Override
    public Integer call() {
        Optional<NodeId> target = Optional.ofNullable(node);
        return cluster.withClient(raft -> {
            if (named.equals(AllGroups.NAME)) {
                ClusterView view = ClusterView.query(raft, cluster.timeout());
                if (AllGroups.areMeantBy(named, view)) {
                    return AllGroups.forEach(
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
            return told(
                    raft,
                    group,
                    target,
                    raft.operations()
                            .transferLeadership(group.value(), target, cluster.timeout())
                            .toCompletableFuture()
                            .join());
        } catch (CompletionException e) {
            tell(group, "no-answer", Optional.empty(), "");
            complain("The leader of " + group + " did not say within "
                    + cluster.timeout().toMillis() + " ms what came of it. Look at \"status " + group + "\".");
            return ExitCode.FAILED;
        }
    }

    private int told(Raft raft, GroupId group, Optional<NodeId> target, TransferOutcome outcome) {
        String leader = outcome.leader().map(NodeId::value).orElse("nobody known");
        if (target.isPresent() && target.equals(outcome.leader())) {
            tell(group, StatusTable.inWords(TransferOutcome.Result.TRANSFERRED), outcome.leader(), "");
            answer.printText(spec.commandLine().getOut(), leader + " leads " + group + ".");
            return ExitCode.OK; // Whether or not it did before.
        }
        tell(group, StatusTable.inWords(outcome.result()), outcome.leader(), outcome.reason());
        switch (outcome.result()) {
            case TRANSFERRED -> answer.printText(spec.commandLine().getOut(), leader + " leads " + group + ".");
            case ABANDONED ->
                complain(leader + " leads " + group + " on: nothing came of it in time. " + outcome.reason()
                        + " Look at \"status " + group + "\" and try again.");
            case NOT_LEADER ->
                complain("Nobody that answers leads " + group + ". "
                        + ClusterView.query(raft, cluster.timeout())
                                .notFoundMessage(group)
                                .orElse("Look at \"status " + group + "\"."));
            case NO_SUCCESSOR ->
                complain(leader + " leads " + group + " on: "
                        + (outcome.reason().isEmpty()
                                ? target.map(id -> id + " is no other member, or does not answer, or has no say yet.")
                                        .orElse("no other member answers.")
                                : outcome.reason()));
        }
        return switch (outcome.result()) {
            case TRANSFERRED -> ExitCode.OK;
            case NOT_LEADER -> ExitCode.NO_LEADER;
            case ABANDONED, NO_SUCCESSOR -> ExitCode.FAILED;
        };
    }

    private void tell(GroupId group, String result, Optional<NodeId> leader, String reason) {
        answer.printJson(
                spec.commandLine().getOut(),
                () -> new JsonLine()
                        .put("group", group)
                        .put("result", result)
                        .put("leader", leader)
                        .put("reason", reason));
    }

    private void complain(String words) {
        spec.commandLine().getErr().println(words);
    }
}
