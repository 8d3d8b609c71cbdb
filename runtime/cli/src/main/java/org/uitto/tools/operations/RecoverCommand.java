package org.uitto.tools.operations;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.recovery.Recovery;
import org.uitto.recovery.RecoveryOutcome;
import org.uitto.recovery.RecoveryPlan;
import org.uitto.tools.commandline.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code recover}: recovers groups that have permanently lost a majority of their nodes. */
@Command(
        name = "recover",
        description =
                "Recovers GROUP, or all groups, from the surviving nodes' data after a majority of the nodes is permanently lost. Without --yes it only prints what the survivors have, and what would be lost.")
public final class RecoverCommand extends ClusterCommand {
    @Parameters(
            index = "0",
            paramLabel = "GROUP|all",
            completionCandidates = AllGroupsArgument.class,
            description = "The group; \"all\" for all groups of the surviving nodes.")
    private String group = "";

    @Option(
            names = "--lost",
            split = ",",
            paramLabel = "NODE",
            description =
                    "The permanently lost nodes, separated by commas. They can never rejoin the group with their data.")
    private @Nullable List<NodeId> lost;

    @Option(names = "--yes", description = "Execute the recovery.")
    private boolean yes;

    @Option(
            names = "--wait",
            defaultValue = "60",
            paramLabel = "SECONDS",
            description = "How long to wait for each group's recovery. Default: ${DEFAULT-VALUE} s.")
    private double waitSeconds = 60;

    @Override
    public Integer call() {
        return cluster.withClient(raft -> {
            Set<String> groups = new TreeSet<>();
            if (group.equals("all")) {
                ClusterView.query(raft, cluster.timeout()).groups().stream()
                        .map(GroupId::value)
                        .forEach(groups::add);
            } else {
                groups.add(logOrGroup(raft));
            }
            if (groups.isEmpty()) {
                printError("No node responds at any of " + raft.operations().contacts()
                        + ". Start the surviving nodes first.");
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
                        : recovery.plan(groups.iterator().next(), named, cluster.timeout())
                                .thenApply(List::of))
                .toCompletableFuture()
                .join();
        if (!format.isJson()) {
            plans.forEach(plan -> RecoveryText.print(out(), plan));
        }
        boolean isOk =
                plans.stream().allMatch(plan -> plan.obstacle().isEmpty() || (group.equals("all") && plan.healthy()));
        boolean isUnknown = false;
        List<RecoveryPlan> possible =
                plans.stream().filter(plan -> plan.obstacle().isEmpty()).collect(Collectors.toList());
        plans.forEach(plan -> plan.obstacle().ifPresent(reason -> {
            printJson(plan, plan.healthy() ? "healthy" : "refused", reason);
            printError(plan.actor()
                    + (plan.healthy() ? ": nothing has changed. " : ": refused, and nothing has changed. ")
                    + reason);
        }));
        if (!yes && !possible.isEmpty()) {
            possible.forEach(plan -> printJson(plan, "preview", ""));
            printText(
                    "Nothing was changed. Copy the data folders of these nodes first, if you can. To do this, run it again with --yes.");
            return isOk ? ExitCode.OK : ExitCode.FAILED;
        }
        Deque<RecoveryPlan> open = new ArrayDeque<>(possible);
        for (int deferredCount = 0; !open.isEmpty(); ) {
            RecoveryPlan plan = open.remove();
            RecoveryOutcome outcome = recovery.carryOut(plan, cluster.seconds("--wait", waitSeconds))
                    .toCompletableFuture()
                    .join();
            // The former group of a move may be refused until the new one is recovered.
            if (outcome.result() != RecoveryOutcome.Result.REFUSED) {
                deferredCount = 0;
            } else if (deferredCount++ < open.size()) {
                open.add(plan);
                continue;
            }
            isUnknown |= outcome.result() == RecoveryOutcome.Result.UNKNOWN;
            isOk &= outcome.result() == RecoveryOutcome.Result.DONE;
            printJson(plan, StatusTable.kebabCase(outcome.result()), outcome.reason());
            switch (outcome.result()) {
                case DONE -> printText(RecoveryText.done(plan));
                case PARTLY_DONE -> printError(plan.actor() + " is partly recovered. " + outcome.reason());
                case REFUSED -> printError(plan.actor() + ": refused, and nothing has changed. " + outcome.reason());
                case UNKNOWN -> printError(plan.actor() + ": " + outcome.reason());
            }
        }
        if (isUnknown) {
            return ExitCode.UNKNOWN;
        }
        List<String> problems =
                yes && isOk ? recovery.reconcile(groups).toCompletableFuture().join() : List.of();
        problems.forEach(this::printError);
        return isOk && problems.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    private void printJson(RecoveryPlan plan, String result, String reason) {
        printJson(() -> RecoveryJson.of(plan, result, reason));
    }

    /** A type in a shared log is recovered with that log. */
    private String logOrGroup(Raft raft) {
        String name = ArgumentTypes.group(group).value();
        return SliceOwners.typeOf(name).isEmpty()
                ? name
                : ClusterView.query(raft, cluster.timeout()).replicas().stream()
                        .filter(replica -> replica.status().parts().stream()
                                .anyMatch(part -> part.isInLog() && part.group().equals(name)))
                        .map(replica -> replica.group().value())
                        .findFirst()
                        .orElse(name);
    }
}
