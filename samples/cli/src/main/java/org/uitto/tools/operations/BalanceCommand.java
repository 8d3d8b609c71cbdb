package org.uitto.tools.operations;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.balance.BalanceGoal;
import org.uitto.balance.BalancePlan;
import org.uitto.balance.BalancePlan.Move;
import org.uitto.balance.Balancing;
import org.uitto.balance.MoveOutcome;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.commandline.JsonLine;
import org.uitto.tools.commandline.OutputFormat;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balance}: shares the replicas and leaders of a cluster out over its nodes. */
@Command(
        name = "balance",
        description =
                "Has replicas and leaders move until each node carries its share, while all goes on. Without --yes it only says"
                        + " what would move. It can be ended at any moment and run again.")
public final class BalanceCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterAccess cluster = new ClusterAccess();

    @Mixin
    private OutputFormat answer = new OutputFormat();

    @Parameters(
            arity = "0..*",
            paramLabel = "NODE=HOST:PORT",
            converter = NewMemberArgument.Converter.class,
            description =
                    "New nodes that are to have their share. They must be up, with nothing but contact points in their settings.")
    private List<NewMemberArgument> coming = new ArrayList<>();

    @Option(
            names = "--without",
            split = ",",
            paramLabel = "NODE",
            converter = NodeConverter.class,
            description = "Nodes that are to have no replica any more, with commas between them.")
    private @Nullable List<NodeId> leaving;

    @Option(
            names = "--replicas",
            paramLabel = "COUNT",
            description =
                    "On how many nodes each group is to be, an odd number. Default: as many as now, and at least 3.")
    private @Nullable Integer replicas;

    @Option(
            names = "--groups",
            split = ",",
            paramLabel = "GROUP",
            converter = GroupConverter.class,
            description = "Only these groups, with commas between them. Default: all.")
    private @Nullable List<GroupId> groups;

    @Option(names = "--yes", description = "Do it.")
    private boolean yes;

    @Option(
            names = "--wait",
            defaultValue = "600",
            paramLabel = "SECONDS",
            description = "How long to wait for each group until it has moved. Default: ${DEFAULT-VALUE} s.")
    private double waitSeconds = 600;

    @Override
    public Integer call() {
        goal(); // Refuses a wrong command line before any node is asked.
        cluster.seconds("--wait", waitSeconds);
        return cluster.ask(raft -> {
            if (groups != null
                    && groups.contains(AllGroups.NAME)
                    && AllGroups.areMeantBy(AllGroups.NAME, ClusterView.ask(raft, cluster.timeout()))) {
                groups = null;
            }
            BalanceGoal goal = goal();
            Balancing balancing = raft.operations().balancing();
            BalancePlan plan = plan(balancing, goal);
            if (plan.obstacle().isPresent()) {
                String reason = plan.obstacle().get();
                answer.printJson(out(), () -> line(null, "refused", reason));
                complain("Refused, and nothing has changed: " + reason);
                return ExitCode.FAILED;
            }
            plan.remarks().forEach(this::complain);
            return yes ? carryOut(balancing, goal, plan, released(raft)) : preview(plan);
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
            for (NewMemberArgument each : coming) {
                if (!named.add(each.node())) {
                    throw new IllegalArgumentException(each.node() + " is named twice. Give each node once.");
                }
                goal = goal.with(each.node(), each.member().contact().orElseThrow());
            }
            for (NodeId node : leaving == null ? List.<NodeId>of() : leaving) {
                goal = goal.without(node);
            }
            return groups == null
                    ? goal
                    : goal.of(groups.stream().map(GroupId::value).collect(Collectors.toSet()));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    private int preview(BalancePlan plan) {
        plan.moves().forEach(move -> tell(move, "preview", ""));
        if (!answer.isJson()) {
            BalanceTable.of(plan).forEach(out()::println);
        }
        answer.printText(
                out(),
                plan.moves().isEmpty()
                        ? "Each node has its share: nothing is to move."
                        : "Nothing was changed. To do this, run it again with --yes.");
        return ExitCode.OK;
    }

    /** Plans anew after each move: by then others may have moved something too, or begun to use another actor. */
    private int carryOut(Balancing balancing, BalanceGoal goal, BalancePlan first, String released) {
        BalancePlan plan = first;
        Set<String> asked = new HashSet<>();
        while (true) {
            List<Move> left = plan.moves().stream()
                    .filter(move -> !asked.contains(move.group()))
                    .toList();
            if (left.isEmpty()) {
                break;
            }
            Move move = left.get(0);
            int count = asked.size() + left.size();
            asked.add(move.group());
            answer.printText(out(), asked.size() + " of " + count + ": " + inWords(move) + ".");
            carryOut(balancing, move);
            plan = plan(balancing, goal);
        }
        Stream.concat(plan.obstacle().stream(), plan.remarks().stream())
                .filter(remark -> !first.remarks().contains(remark))
                .forEach(this::complain);
        if (plan.obstacle().isEmpty()
                && plan.moves().isEmpty()
                && plan.remarks().isEmpty()) {
            answer.printText(out(), "Each node has its share." + released);
            if (!coming.isEmpty() || leaving != null) {
                answer.printText(
                        out(),
                        "Let uitto.members name " + plan.shares().keySet() + " on each of them at its next restart.");
            }
            return ExitCode.OK;
        }
        complain("Not all is in balance. Run the same command again when that is mended.");
        return ExitCode.FAILED;
    }

    private void carryOut(Balancing balancing, Move move) {
        MoveOutcome outcome = balancing
                .carryOut(move, cluster.seconds("--wait", waitSeconds))
                .toCompletableFuture()
                .join();
        tell(move, StatusTable.inWords(outcome.result()), outcome.reason());
        switch (outcome.result()) {
            case DONE -> {}
            case LED_ELSEWHERE ->
                complain(move.group() + " is where it should be, and "
                        + move.leader().orElseThrow() + " does not lead it: " + outcome.reason());
            case UNDER_WAY ->
                complain(move.group() + ": begun, and not done yet; it goes on with that by itself. " + outcome.reason()
                        + " Look at \"members list " + move.group() + "\".");
            case REFUSED -> complain(move.group() + ": refused, and nothing has changed. " + outcome.reason());
        }
    }

    /** Returns what to print once the leaving nodes have left all groups. They are asked now, while the groups know their addresses. */
    private String released(Raft raft) {
        List<NodeId> nodes = leaving;
        if (nodes == null || groups != null) {
            return "";
        }
        ClusterView before = ClusterView.ask(raft, cluster.timeout());
        return new FormerMembers(before.groups(), before).inWords(nodes);
    }

    /** Such as {@code counter: d comes, a leaves}. */
    public static String inWords(Move move) {
        Stream<String> members = Stream.concat(
                move.coming().keySet().stream().map(node -> node + " comes"),
                move.leaving().stream().map(node -> node + " leaves"));
        return move.group() + ": "
                + Stream.concat(members, move.leader().stream().map(node -> node + " is to lead"))
                        .collect(Collectors.joining(", "));
    }

    private void tell(Move move, String result, String reason) {
        answer.printJson(out(), () -> line(move, result, reason));
    }

    /** @param move null if there is none for any group */
    private static JsonLine line(@Nullable Move move, String result, String reason) {
        return new JsonLine()
                .put("group", move == null ? null : move.group())
                .put("result", result)
                .put("coming", move == null ? null : move.coming().keySet())
                .put("leaving", move == null ? null : move.leaving())
                .put("leader", move == null ? null : move.leader())
                .put("reason", reason);
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    private void complain(String words) {
        spec.commandLine().getErr().println(words);
    }
}
