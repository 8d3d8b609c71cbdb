package org.uitto.laboratory.simulate.scale;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.uitto.Operations;
import org.uitto.balance.BalanceGoal;
import org.uitto.balance.BalancePlan;
import org.uitto.balance.BalancePlan.Move;
import org.uitto.balance.BalanceRun;
import org.uitto.balance.Balancing;
import org.uitto.balance.Balancing.Access.NodeAnswer;
import org.uitto.balance.MoveOutcome;
import org.uitto.internal.admin.AdminClient;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.platform.Platform;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.TransferOutcome;
import org.uitto.role.DiskStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.LogStatus;
import org.uitto.testkit.internal.cluster.SimulatedProcess;

/**
 * Runs the {@code balance} command with the production planner, moves and admin client, and with all nodes as contact points.
 *  It replies in place of the replicas that are omitted.
 */
final class ScaleOperator implements Balancing.Access {
    /** The default of {@code --timeout}. */
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration MOVE_TIMEOUT = Duration.ofMinutes(1);

    private static final LogStatus EMPTY_LOG =
            new LogStatus(LogPosition.ZERO, LogPosition.ZERO, 0, 0, Optional.empty(), 0, 0);
    private static final DiskStatus IDLE_DISK = new DiskStatus(0, 0, 0);

    private final ScaleRun run;
    private final Operations operations;
    private final Platform platform;
    private final Balancing balancing;

    private final List<Move> moves = new ArrayList<>();
    private int planCount;
    private long statusRequestCount;

    ScaleOperator(ScaleRun run, SimulatedProcess process) {
        this.run = run;
        this.operations = process.raft().operations();
        this.platform = Platform.of(process.system());
        this.balancing = new Balancing(process.system(), this);
    }

    /** Runs the world until the cluster is balanced. Single use. */
    ScaleSimulation.Rebalancing balance(BalanceGoal goal) {

        long startNanos = platform.nanoTime();
        BalancePlan last = BalanceRun.execute(
                plan(balancing.plan(goal, REPLY_TIMEOUT)),
                () -> plan(balancing.planAgain(goal, REPLY_TIMEOUT)),
                (move, _, _) -> execute(move),
                platform::nanoTime);
        run.require(
                last.obstacle().isEmpty()
                        && last.moves().isEmpty()
                        && last.remarks().isEmpty(),
                "The cluster is not balanced: " + last);
        int leaderMoves = (int) moves.stream()
                .filter(move -> move.coming().isEmpty() && move.leaving().isEmpty())
                .count();
        return new ScaleSimulation.Rebalancing(
                TimeUnit.NANOSECONDS.toMillis(platform.nanoTime() - startNanos),
                moves.size() - leaderMoves,
                leaderMoves,
                planCount,
                statusRequestCount);
    }

    private BalancePlan plan(CompletionStage<BalancePlan> plan) {
        planCount++;
        return platform.join(plan);
    }

    private MoveOutcome execute(Move move) {
        moves.add(move);
        move.coming().keySet().forEach(node -> run.start(node, new GroupId(move.group()), List.of()));
        return platform.join(balancing.carryOut(move, MOVE_TIMEOUT));
    }

    /** Returns the status of a replica that has never been a member. */
    private static GroupStatus statusOfOmitted(NodeId node, GroupId group) {
        return new GroupStatus(
                group,
                node,
                1,
                GroupStatus.Role.NEWCOMER,
                0,
                Optional.empty(),
                Optional.empty(),
                EMPTY_LOG,
                IDLE_DISK,
                Configuration.UNKNOWN,
                0,
                List.of(),
                Optional.empty(),
                false,
                Optional.empty(),
                ProtocolVersion.PRESENT,
                false);
    }

    @Override
    public List<String> contacts() {
        return operations.contacts();
    }

    @Override
    public CompletionStage<NodeAnswer> replicas(String contact, Duration timeout) {
        NodeId node = new NodeId(AdminClient.parseAddress(contact).host());
        return operations.statuses(contact, timeout).thenApply(reply -> {
            Map<GroupId, GroupStatus> running = new HashMap<>();
            reply.groups().forEach(status -> running.put(status.group().group(), status.group()));
            statusRequestCount += run.groups().size();
            return new NodeAnswer(
                    run.groups().stream()
                            .map(group -> running.computeIfAbsent(group, _ -> statusOfOmitted(node, group)))
                            .toList(),
                    reply.unresponsive());
        });
    }

    @Override
    public CompletionStage<MembershipOutcome> changeMembers(
            String group, Set<NodeId> voters, MembershipChange change, Duration timeout) {
        return operations.changeMembers(group, change, timeout);
    }

    @Override
    public CompletionStage<TransferOutcome> transferLeadership(
            String group, Optional<NodeId> target, Duration timeout) {
        return operations.transferLeadership(group, target, timeout);
    }
}
