package org.uitto.testkit.internal.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.uitto.balance.BalanceGoal;
import org.uitto.balance.BalancePlan;
import org.uitto.balance.Balancing;
import org.uitto.balance.MoveOutcome;
import org.uitto.log.Configuration;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.GroupStatus;
import org.uitto.testkit.Story;
import org.uitto.testkit.internal.world.World;

/** Moves replicas between nodes during a run, using the production balancer to plan and execute the moves. */
public final class RebalanceDriver {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration STATUS_TIMEOUT = Duration.ofMillis(10);

    private final World world;
    private final SingleGroupCluster cluster;
    private final ReplicaMonitor replicas;
    private final Story story;
    private int doneCount;

    public RebalanceDriver(SingleGroupCluster cluster, FaultInjector faults, ReplicaMonitor replicas, Story story) {
        this.world = cluster.world();
        this.cluster = cluster;

        this.replicas = replicas;
        this.story = story;
        // A change that relies on a node whose disk loss no leader has detected yet might never complete.
        cluster.dropIf((from, message) -> from.equals(SimulatedCluster.OPERATOR)
                && (!faults.isActive()
                        || (message instanceof ReplicaInput.ChangeMembers
                                && faults.losses().hasUnrepairedLoss())));
    }

    /** Returns the number of completed moves. */
    public int doneCount() {
        return doneCount;
    }

    /** Starts draining the nodes that {@code fault} selects, if there is a known leader. */
    public void startMove(PlannedFault fault) {
        Balancing balancing = cluster.processOf(SimulatedCluster.OPERATOR)
                .orElseGet(() -> cluster.startOperator(cluster.nodes()))
                .raft()
                .operations()
                .balancing();
        replicas.leader()
                .flatMap(replicas::latestOf)
                .flatMap(leader -> goal(fault, leader.group()))
                .ifPresent(goal -> failRunOnError(balancing
                        .plan(goal, STATUS_TIMEOUT)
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
            goal = goal.without(leaving.get(i)).with(spare.get(i), SimulatedCluster.addressOf(spare.get(i)));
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
        stage.whenComplete((_, failure) -> {
            if (failure != null) {
                world.fail(failure);
            }
        });
    }
}
