package org.uitto.testkit;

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

/** Has the replicas of a run move from node to node while all goes on: the balancer plans it, and carries it out. */
final class RebalanceDriver implements Balancing.Access {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final World world;
    private final SimulatedCluster cluster;
    private final FaultInjector faults;
    private final ReplicaWatch replicas;
    private final Story story;
    private int doneCount;

    RebalanceDriver(SimulatedCluster cluster, FaultInjector faults, ReplicaWatch replicas, Story story) {
        this.world = cluster.world();
        this.cluster = cluster;
        this.faults = faults;
        this.replicas = replicas;
        this.story = story;
    }

    /** How many moves have come to their end. */
    int doneCount() {
        return doneCount;
    }

    /** Has nodes emptied as {@code wanted} says, if one is known to lead. */
    void begin(PlannedFault wanted) {
        Balancing balancing = new Balancing(cluster.system().system(), this);
        replicas.leader()
                .flatMap(replicas::latestOf)
                .flatMap(leader -> goal(wanted, leader.group()))
                .ifPresent(goal -> watch(balancing
                        .plan(goal, PATIENCE)
                        .thenAccept(plan -> plan.moves().forEach(move -> carryOut(balancing, move)))));
    }

    private Optional<BalanceGoal> goal(PlannedFault wanted, GroupStatus leader) {
        List<NodeId> leaving = new ArrayList<>(votersIn(leader.configuration()));
        List<NodeId> coming = new ArrayList<>(cluster.nodes());
        coming.removeAll(leaving);
        Collections.rotate(leaving, wanted.node());
        Collections.rotate(coming, wanted.other());
        if (wanted.isAtLeader() && leaving.remove(leader.node())) {
            leaving.add(0, leader.node());
        }
        BalanceGoal goal = BalanceGoal.ALL_GROUPS;
        for (int i = 0; i < Math.min(wanted.extent(), coming.size()); i++) {
            goal = goal.without(leaving.get(i))
                    .with(coming.get(i), coming.get(i).value());
        }
        return Optional.of(goal).filter(any -> !any.coming().isEmpty());
    }

    /** Those that a change which is under way leads to. */
    private static Set<NodeId> votersIn(Configuration configuration) {
        return configuration.target().isEmpty() ? configuration.voters() : configuration.target();
    }

    private void carryOut(Balancing balancing, BalancePlan.Move move) {
        String what = move.leaving() + " to " + move.coming().keySet();
        story.toAll(world.nowNanos(), "replicas are to move from " + what);
        watch(balancing.carryOut(move, PATIENCE).thenAccept(outcome -> {
            if (outcome.result() == MoveOutcome.Result.DONE || outcome.result() == MoveOutcome.Result.LED_ELSEWHERE) {
                doneCount++;
                story.toAll(world.nowNanos(), "replicas have moved from " + what);
            }
        }));
    }

    private void watch(CompletionStage<?> course) {
        course.whenComplete((done, failure) -> {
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
                        new IllegalStateException("Node " + contact + " does not answer")));
    }

    @Override
    public CompletionStage<MembershipOutcome> changeMembers(
            String group, Set<NodeId> voters, MembershipChange change, Duration timeout) {
        CompletableFuture<MembershipOutcome> outcome = new CompletableFuture<>();
        follow(voters, change, world.nowNanos() + timeout.toNanos(), outcome);
        return outcome;
    }

    /** Asks for {@code change} again and again until it is made. */
    private void follow(
            Set<NodeId> planned,
            MembershipChange change,
            long untilNanos,
            CompletableFuture<MembershipOutcome> outcome) {
        Configuration present = cluster.invariants().committedConfiguration();
        boolean isUnderWay = change.isUnderWayIn(present);
        if (change.isFulfilledBy(present)) {
            outcome.complete(MembershipOutcome.of(MembershipOutcome.Result.DONE, ""));
        } else if (!isUnderWay && !votersIn(present).equals(planned)) {
            outcome.complete(MembershipOutcome.of(MembershipOutcome.Result.REFUSED, "Others decide by now."));
        } else if (!faults.isActive() || world.nowNanos() >= untilNanos) {
            outcome.complete(MembershipOutcome.of(MembershipOutcome.Result.UNDER_WAY, "It is left to the group."));
        } else {
            // Who would rely on a node whose disk is lost, which no leader can know yet, may wait for it for ever.
            if (!isUnderWay && !faults.losses().hasUnrepairedLoss()) {
                cluster.nodes()
                        .forEach(node -> cluster.changeMembers(
                                node, change, cluster.system().system().ignoreRef()));
            }
            world.after(PAUSE, () -> follow(planned, change, untilNanos, outcome));
        }
    }

    @Override
    public CompletionStage<TransferOutcome> transferLeadership(
            String group, Optional<NodeId> target, Duration timeout) {
        if (faults.isActive()) {
            cluster.nodes()
                    .forEach(node -> cluster.handOver(
                            node, target, cluster.system().system().ignoreRef()));
        }
        CompletableFuture<TransferOutcome> outcome = new CompletableFuture<>();
        world.after(
                PAUSE,
                () -> outcome.complete(new TransferOutcome(
                        replicas.leader().equals(target)
                                ? TransferOutcome.Result.TRANSFERRED
                                : TransferOutcome.Result.ABANDONED,
                        replicas.leader())));
        return outcome;
    }
}
