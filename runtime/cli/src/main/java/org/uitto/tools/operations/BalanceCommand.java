package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;
import static org.uitto.tools.commandline.OutputFormat.jsonStrings;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.balance.BalanceGoal;
import org.uitto.balance.BalancePlan;
import org.uitto.balance.BalancePlan.Move;
import org.uitto.balance.BalanceRun;
import org.uitto.balance.Balancing;
import org.uitto.balance.MoveOutcome;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.operations.ArgumentTypes.NewMember;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code balance}: distributes the replicas and leaders of a cluster evenly over its nodes. */
@Command(
        name = "balance",
        description =
                "Moves replicas and leaders until they are evenly distributed over the nodes, without downtime. Without --yes it only prints the plan. It can be interrupted at any time and run again.",
        footer = {
            "%nRuns with different goals undo each other. If the groups have different numbers of replicas, pass --replicas. A node that is unreachable or does not run a group gets no replica of it, and the command then exits with 1. Automatic leader placement may move leaders again."
        })
public final class BalanceCommand extends ClusterCommand {
    @Parameters(
            arity = "0..*",
            paramLabel = "NODE=HOST:PORT",
            description =
                    "New nodes to include. They must be running, with only contact points in their configuration.")
    private List<NewMember> added = new ArrayList<>();

    @Option(
            names = "--without",
            split = ",",
            paramLabel = "NODE",
            description = "Nodes to drain of all replicas, separated by commas.")
    private @Nullable List<NodeId> leaving;

    @Option(
            names = "--replicas",
            paramLabel = "COUNT",
            description =
                    "The number of replicas per group, an odd number. Default: the current number, and at least 3.")
    private @Nullable Integer replicas;

    @Option(
            names = "--groups",
            split = ",",
            paramLabel = "GROUP",
            description = "Only these groups, separated by commas. Default: all.")
    private @Nullable List<GroupId> groups;

    @Option(names = "--yes", description = "Execute the plan.")
    private boolean yes;

    @Option(
            names = "--wait",
            defaultValue = "600",
            paramLabel = "SECONDS",
            description = "How long to wait for each group's move. Default: ${DEFAULT-VALUE} s.")
    private double waitSeconds = 600;

    @Override
    public Integer call() {
        goal(); // Rejects an invalid command line before any node is contacted.
        cluster.seconds("--wait", waitSeconds);
        return cluster.withClient(raft -> {
            if (groups != null
                    && groups.contains(AllGroupsArgument.NAME)
                    && AllGroupsArgument.areMeantBy(
                            AllGroupsArgument.NAME, ClusterView.query(raft, cluster.timeout()))) {
                groups = null;
            }
            BalanceGoal requested = goal();
            BalanceGoal goal = groups == null ? requested : requested.of(raftGroups(raft, groups));
            Balancing balancing = raft.operations().balancing();
            BalancePlan plan = plan(balancing, goal);
            if (plan.obstacle().isPresent()) {
                String reason = plan.obstacle().get();
                printJson(null, "refused", reason);
                printError("Refused, and nothing has changed: " + reason);
                return ExitCode.FAILED;
            }
            plan.remarks().forEach(this::printError);
            return yes ? execute(balancing, goal, plan, releasedNodesText(raft)) : preview(plan);
        });
    }

    private BalancePlan plan(Balancing balancing, BalanceGoal goal) {
        return balancing.plan(goal, cluster.timeout()).toCompletableFuture().join();
    }

    private BalanceGoal goal() {
        try {
            BalanceGoal goal = BalanceGoal.ALL_GROUPS;
            if (replicas != null) {
                goal = goal.onNodes(replicas);
            }
            Set<NodeId> named = new HashSet<>();
            for (NewMember each : added) {
                if (!named.add(each.node())) {
                    throw new IllegalArgumentException(each.node() + " is named twice. Give each node once.");
                }
                goal = goal.with(each.node(), each.member().contact().orElseThrow());
            }
            for (NodeId node : leaving == null ? List.<NodeId>of() : leaving) {
                goal = goal.without(node);
            }
            return goal;
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    private int preview(BalancePlan plan) {
        plan.moves().forEach(move -> printJson(move, "preview", ""));
        if (!format.isJson()) {
            BalanceTable.of(plan).forEach(out()::println);
        }
        printText(
                plan.moves().isEmpty()
                        ? "The cluster is balanced: nothing to move."
                        : "Nothing was changed. To do this, run it again with --yes.");
        return ExitCode.OK;
    }

    private int execute(Balancing balancing, BalanceGoal goal, BalancePlan first, String releasedNodesText) {
        BalancePlan plan = BalanceRun.execute(
                first,
                () -> balancing
                        .planAgain(goal, cluster.timeout())
                        .toCompletableFuture()
                        .join(),
                (move, number, count) -> {
                    printText(number + " of " + count + ": " + move.describe() + ".");
                    return execute(balancing, move);
                },
                System::nanoTime);
        Stream.concat(plan.obstacle().stream(), plan.remarks().stream())
                .filter(warning -> !first.remarks().contains(warning))
                .forEach(this::printError);
        if (plan.obstacle().isEmpty()
                && plan.moves().isEmpty()
                && plan.remarks().isEmpty()) {
            printText("The cluster is balanced." + releasedNodesText);

            return ExitCode.OK;
        }
        printError("The cluster is not fully balanced. Fix the problems above, and run the same command again.");
        return ExitCode.FAILED;
    }

    private MoveOutcome execute(Balancing balancing, Move move) {
        MoveOutcome outcome = balancing
                .carryOut(move, cluster.seconds("--wait", waitSeconds))
                .toCompletableFuture()
                .join();
        printJson(move, StatusTable.kebabCase(outcome.result()), outcome.reason());
        switch (outcome.result()) {
            case DONE -> {}
            case LED_ELSEWHERE ->
                printError(move.group() + " has the planned replicas, but "
                        + move.leader().orElseThrow() + " does not lead it: " + outcome.reason());
            case UNDER_WAY ->
                printError(move.group() + ": still in progress; the group completes the move on its own. "
                        + outcome.reason() + " See \"members list " + move.group() + "\".");
            case REFUSED -> printError(move.group() + ": refused, and nothing has changed. " + outcome.reason());
        }
        return outcome;
    }

    /** Returns what to print once the leaving nodes have left all groups. They are asked now, while the groups know their addresses. */
    private String releasedNodesText(Raft raft) {
        List<NodeId> nodes = leaving;
        if (nodes == null || groups != null) {
            return "";
        }
        ClusterView before = ClusterView.query(raft, cluster.timeout());
        return new FormerMembers(before.groups(), before).advice(nodes);
    }

    /**
     * Returns the JSON line of a move.
     *
     * @param move null if the result is not about one group
     */
    private void printJson(@Nullable Move move, String result, String reason) {
        printJson(() -> jsonObject()
                .put("group", move == null ? null : move.group())
                .put("result", result)
                .putPOJO(
                        "coming",
                        move == null ? null : jsonStrings(move.coming().keySet()))
                .putPOJO("leaving", move == null ? null : jsonStrings(move.leaving()))
                .put(
                        "leader",
                        move == null
                                ? null
                                : move.leader().map(Object::toString).orElse(null))
                .put("reason", reason));
    }

    /** Replaces each type of a shared log by that log. */
    private Set<String> raftGroups(Raft raft, List<GroupId> named) {
        ClusterView view = ClusterView.query(raft, cluster.timeout());
        return named.stream().map(group -> view.groupOf(group).value()).collect(Collectors.toSet());
    }
}
