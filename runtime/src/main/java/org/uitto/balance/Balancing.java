package org.uitto.balance;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.concurrent.internal.Stages;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.TransferOutcome;
import org.uitto.role.GroupStatus;

/**
 * Shares the replicas and leaders of a cluster out over its nodes, while all goes on. For an operator, or for a program that is told when nodes come and
 * go. Thread-safe.
 */
public final class Balancing {
    private final ActorSystem<?> system;
    private final Access access;
    private final Executor threads;

    /** What balancing needs of the cluster. */
    public interface Access {
        /**
         * What a node says of itself.
         *
         * @param replicas how those stand that have answered
         * @param silent the groups of which it has a replica that did not answer in time
         */
        record NodeAnswer(List<GroupStatus> replicas, List<GroupId> silent) {}

        /** Where nodes may be, as far as this system knows. */
        List<String> contacts();

        /** How the replicas of the node at {@code contact} stand. */
        CompletionStage<NodeAnswer> replicas(String contact, Duration timeout);

        /** See {@link org.uitto.Operations#changeMembers}; refused unless the group's voters are {@code voters}, or on their way by this change. */
        CompletionStage<MembershipOutcome> changeMembers(
                String group, Set<NodeId> voters, MembershipChange change, Duration timeout);

        /** See {@link org.uitto.Operations#transferLeadership}. */
        CompletionStage<TransferOutcome> transferLeadership(String group, Optional<NodeId> target, Duration timeout);
    }

    /** For Uitto alone: see {@link org.uitto.Operations#balancing()}. */
    @InternalApi
    public Balancing(ActorSystem<?> system, Access access) {
        this.system = system;
        this.access = access;
        this.threads = system.dispatchers().lookup(DispatcherSelector.blocking());
    }

    /**
     * Finds out what has to move. Changes nothing.
     *
     * @param timeout how long to wait for each node
     */
    public CompletionStage<BalancePlan> plan(BalanceGoal goal, Duration timeout) {
        return CompletableFuture.supplyAsync(() -> plannedFor(goal, timeout), threads);
    }

    private BalancePlan plannedFor(BalanceGoal goal, Duration timeout) {
        ClusterQuery survey = new ClusterQuery(access, goal, timeout);
        return new PlanWriter(goal, survey.look(), survey.silent()).plan();
    }

    /**
     * Carries one move out, best one after the other with a new plan before each: it has a log or a snapshot sent to those who come, which may take long, and is refused if
     * somebody else has changed the group's voters since it was planned.
     *
     * @param timeout how long to wait until it is done; what has begun by then the group brings to its end by itself
     */
    public CompletionStage<MoveOutcome> carryOut(BalancePlan.Move move, Duration timeout) {
        CompletableFuture<MoveOutcome> outcome = CompletableFuture.supplyAsync(
                        () -> new MoveOperation(system, access, move, timeout).run(), threads)
                .thenCompose(Function.identity());
        Stages.direct(system.getWhenTerminated())
                .thenRun(() -> outcome.completeExceptionally(
                        new IllegalStateException("The actor system has ended before the move was over")));
        return outcome;
    }
}
