package org.uitto.tools.operations;

import java.io.PrintWriter;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.recovery.Recovery;
import org.uitto.recovery.RecoveryOutcome;
import org.uitto.recovery.RecoveryPlan;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.commandline.OutputFormat;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code recover}: lets groups go on after most of their nodes were lost for good. */
@Command(
        name = "recover",
        description =
                "Lets GROUP, or every group, go on after more than half of its nodes were lost for good, with what the"
                        + " others have. Without --yes it only says what they have, and what would be lost.")
public final class RecoverCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterAccess cluster = new ClusterAccess();

    @Mixin
    private OutputFormat answer = new OutputFormat();

    @Parameters(
            index = "0",
            paramLabel = "GROUP|all",
            completionCandidates = AllGroups.class,
            description = "The group; \"all\" for all groups of the nodes that are left.")
    private String group = "";

    @Option(
            names = "--lost",
            split = ",",
            paramLabel = "NODE",
            converter = NodeConverter.class,
            description =
                    "The nodes that are gone for good, with commas between them. They can never come back to the group with"
                            + " their data.")
    private @Nullable List<NodeId> lost;

    @Option(names = "--yes", description = "Do it.")
    private boolean yes;

    @Option(
            names = "--wait",
            defaultValue = "60",
            paramLabel = "SECONDS",
            description = "How long to wait for each group until it is done. Default: ${DEFAULT-VALUE} s.")
    private double waitSeconds = 60;

    @Override
    public Integer call() {
        return cluster.ask(raft -> {
            Set<String> groups = new TreeSet<>();
            if (group.equals("all")) {
                ClusterView.ask(raft, cluster.timeout()).groups().stream()
                        .map(GroupId::value)
                        .forEach(groups::add);
            } else {
                groups.add(new GroupConverter().convert(group).value());
            }
            if (groups.isEmpty()) {
                complain("No node answers at any of " + raft.operations().contacts()
                        + ". Start those that are left first.");
                return ExitCode.FAILED;
            }
            return recover(raft, groups);
        });
    }

    private int recover(Raft raft, Set<String> groups) {
        Recovery recovery = raft.operations().recovery();
        List<NodeId> named = lost == null ? List.of() : lost;
        List<RecoveryPlan> plans = (group.equals("all")
                        ? recovery.planAll(groups, named, cluster.timeout())
                        : recovery.plan(group, named, cluster.timeout()).thenApply(List::of))
                .toCompletableFuture()
                .join();
        if (!answer.isJson()) {
            plans.forEach(plan -> RecoveryText.print(out(), plan));
        }
        boolean isOk =
                plans.stream().allMatch(plan -> plan.obstacle().isEmpty() || (group.equals("all") && plan.healthy()));
        boolean isUnknown = false;
        List<RecoveryPlan> possible =
                plans.stream().filter(plan -> plan.obstacle().isEmpty()).collect(Collectors.toList());
        plans.forEach(plan -> plan.obstacle().ifPresent(reason -> {
            tell(plan, plan.healthy() ? "healthy" : "refused", reason);
            complain(plan.actor()
                    + (plan.healthy() ? ": nothing has changed. " : ": refused, and nothing has changed. ")
                    + reason);
        }));
        if (!yes && !possible.isEmpty()) {
            possible.forEach(plan -> tell(plan, "preview", ""));
            answer.printText(
                    out(),
                    "Nothing was changed. Copy the data folders of these nodes first, if you can. To do this, run it again with --yes.");
            return isOk ? ExitCode.OK : ExitCode.FAILED;
        }
        for (RecoveryPlan plan : possible) {
            RecoveryOutcome outcome = recovery.carryOut(plan, cluster.seconds("--wait", waitSeconds))
                    .toCompletableFuture()
                    .join();
            isUnknown |= outcome.result() == RecoveryOutcome.Result.UNKNOWN;
            isOk &= outcome.result() == RecoveryOutcome.Result.DONE;
            tell(plan, StatusTable.inWords(outcome.result()), outcome.reason());
            switch (outcome.result()) {
                case DONE -> answer.printText(out(), RecoveryText.done(plan));
                case PARTLY_DONE -> complain(plan.actor() + " goes on, and not all is done. " + outcome.reason());
                case REFUSED -> complain(plan.actor() + ": refused, and nothing has changed. " + outcome.reason());
                case UNKNOWN -> complain(plan.actor() + ": " + outcome.reason());
            }
        }
        if (isUnknown) {
            return ExitCode.UNKNOWN;
        }
        return isOk ? ExitCode.OK : ExitCode.FAILED;
    }

    private void tell(RecoveryPlan plan, String result, String reason) {
        answer.printJson(out(), () -> RecoveryJson.of(plan, result, reason));
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    private void complain(String words) {
        spec.commandLine().getErr().println(words);
    }
}
