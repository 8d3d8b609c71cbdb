package org.uitto.testkit.internal.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.uitto.balance.BalanceGoal;
import org.uitto.balance.BalancePlan;
import org.uitto.balance.Balancing;
import org.uitto.balance.MoveOutcome;
import org.uitto.log.Configuration;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.TransferOutcome;
import org.uitto.role.GroupStatus;
import org.uitto.testkit.Story;
import org.uitto.testkit.World;

/** Moves replicas between nodes during a run, using the production balancer to plan and execute the moves. */
public final class RebalanceDriver implements Balancing.Access {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

    private final World world;
    private final SimulatedCluster cluster;
    private final FaultInjector faults;
    private final ReplicaMonitor replicas;
    private final Story story;
    private int doneCount;

    public RebalanceDriver(SimulatedCluster cluster, FaultInjector faults, ReplicaMonitor replicas, Story story) {
        this.world = cluster.world();
        this.cluster = cluster;
        this.faults = faults;
        this.replicas = replicas;
        this.story = story;
    }

    /** Returns the number of completed moves. */
    public int doneCount() {
        return doneCount;
    }

    /** Starts draining the nodes that {@code fault} selects, if there is a known leader. */
    public void startMove(PlannedFault fault) {
        Balancing balancing = new Balancing(cluster.system().system(), this);
        replicas.leader()
                .flatMap(replicas::latestOf)
                .flatMap(leader -> goal(fault, leader.group()))
                .ifPresent(goal -> failRunOnError(balancing
                        .plan(goal, TIMEOUT)
                        .thenAccept(plan -> plan.moves().forEach(move -> execute(balancing, move)))));
    }

    private Optional<BalanceGoal> goal(PlannedFault fault, GroupStatus leader) {
        List<NodeId> leaving = new ArrayList<>(votersIn(leader.configuration()));
        List<NodeId> spare = new ArrayList<>(cluster.nodes());
        spare.removeAll(leaving);
        Collections.rotate(leaving, fault.node());
        Collections.rotate(spare, fault.other());
        if (fault.isAtLeader() && leaving.remove(leader.node())) {
            leaving.add(0, leader.node());
        }
        BalanceGoal goal = BalanceGoal.ALL_GROUPS;
        for (int i = 0; i < Math.min(fault.extent(), spare.size()); i++) {
            goal = goal.without(leaving.get(i)).with(spare.get(i), spare.get(i).value());
        }
        return Optional.of(goal).filter(any -> !any.coming().isEmpty());
    }

    /** Returns the voters that the group will have once a membership change in progress completes. */
    private static Set<NodeId> votersIn(Configuration configuration) {
        return configuration.target().isEmpty() ? configuration.voters() : configuration.target();
    }

    private void execute(Balancing balancing, BalancePlan.Move move) {
        String description = move.leaving() + " to " + move.coming().keySet();
        story.noteForAll(world.nowNanos(), "replicas start moving from " + description);
        failRunOnError(balancing.carryOut(move, TIMEOUT).thenAccept(outcome -> {
            if (outcome.result() == MoveOutcome.Result.DONE || outcome.result() == MoveOutcome.Result.LED_ELSEWHERE) {
                doneCount++;
                story.noteForAll(world.nowNanos(), "replicas have moved from " + description);
            }
        }));
    }

    private void failRunOnError(CompletionStage<?> stage) {
        stage.whenComplete((done, failure) -> {
            if (failure != null) {
                world.fail(failure);
            }
        });
    }

    @Override
    public List<String> contacts() {
        return cluster.nodes().stream().map(NodeId::value).toList();
    }

    @Override
    public CompletionStage<NodeAnswer> replicas(String contact, Duration timeout) {
        return replicas.latestOf(new NodeId(contact))
                .map(status -> CompletableFuture.completedFuture(new NodeAnswer(List.of(status.group()), List.of())))
                .orElseGet(() -> CompletableFuture.failedFuture(
                        new IllegalStateException("Node " + contact + " does not respond")));
    }

    @Override
    public CompletionStage<MembershipOutcome> changeMembers(
            String group, Set<NodeId> voters, MembershipChange change, Duration timeout) {
        CompletableFuture<MembershipOutcome> outcome = new CompletableFuture<>();
        retryChange(voters, change, world.nowNanos() + timeout.toNanos(), outcome);
        return outcome;
    }

    /** Requests {@code change} repeatedly until it is committed. */
    private void retryChange(
            Set<NodeId> planned,
            MembershipChange change,
            long deadlineNanos,
            CompletableFuture<MembershipOutcome> outcome) {
        Configuration current = cluster.invariants().committedConfiguration();
        boolean isInProgress = change.isUnderWayIn(current);
        if (change.isFulfilledBy(current)) {
            outcome.complete(MembershipOutcome.of(MembershipOutcome.Result.DONE, ""));
        } else if (!isInProgress && !votersIn(current).equals(planned)) {
            outcome.complete(MembershipOutcome.of(MembershipOutcome.Result.REFUSED, "The voters have changed."));
        } else if (!faults.isActive() || world.nowNanos() >= deadlineNanos) {
            outcome.complete(MembershipOutcome.of(
                    MembershipOutcome.Result.UNDER_WAY, "The group completes the change on its own."));
        } else {
            // A change that relies on a node whose disk loss no leader has detected yet might never complete.
            if (!isInProgress && !faults.losses().hasUnrepairedLoss()) {
                cluster.nodes()
                        .forEach(node -> cluster.changeMembers(
                                node, change, cluster.system().system().ignoreRef()));
            }
            world.after(RETRY_INTERVAL, () -> retryChange(planned, change, deadlineNanos, outcome));
        }
    }

    @Override
    public CompletionStage<TransferOutcome> transferLeadership(
            String group, Optional<NodeId> target, Duration timeout) {
        if (faults.isActive()) {
            cluster.nodes()
                    .forEach(node -> cluster.transferLeadership(
                            node, target, cluster.system().system().ignoreRef()));
        }
        CompletableFuture<TransferOutcome> outcome = new CompletableFuture<>();
        world.after(
                RETRY_INTERVAL,
                () -> outcome.complete(new TransferOutcome(
                        replicas.leader().equals(target)
                                ? TransferOutcome.Result.TRANSFERRED
                                : TransferOutcome.Result.ABANDONED,
                        replicas.leader())));
        return outcome;
    }
}
