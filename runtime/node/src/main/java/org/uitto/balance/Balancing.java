package org.uitto.balance;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.internal.census.Census;
import org.uitto.internal.census.NodeCensus;
import org.uitto.internal.census.Retry;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.platform.Platform;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.TransferOutcome;
import org.uitto.role.GroupStatus;

/**
 * Distributes the replicas and leaders of a cluster evenly over its nodes, without downtime. For operators, and for
 * programs that react to nodes joining and leaving. Thread-safe.
 */
public final class Balancing {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

    private final ActorSystem<?> system;
    private final Access access;
    private final Executor executor;

    /** The cluster operations that balancing depends on. */
    public interface Access {
        /**
         * A node's reply to a status request.
         *
         * @param replicas the status of each replica that replied
         * @param silent the groups whose replica on this node did not reply in time
         */
        record NodeAnswer(List<GroupStatus> replicas, List<GroupId> silent) {}

        /** Returns the node addresses known to this system. */
        List<String> contacts();

        /** Returns the status of the replicas on the node at {@code contact}. */
        CompletionStage<NodeAnswer> replicas(String contact, Duration timeout);

        /** See {@link ClusterNodes#status(Collection, Duration)}. */
        default CompletionStage<Optional<NodesStatus>> nodes(Collection<String> contacts, Duration timeout) {
            return CompletableFuture.completedFuture(Optional.empty());
        }

        /**
         * See {@link org.uitto.Operations#changeMembers}. Refused unless the group's voters are {@code voters}, or this
         * change is already in progress.
         */
        CompletionStage<MembershipOutcome> changeMembers(
                String group, Set<NodeId> voters, MembershipChange change, Duration timeout);

        /** See {@link org.uitto.Operations#transferLeadership}. */
        CompletionStage<TransferOutcome> transferLeadership(String group, Optional<NodeId> target, Duration timeout);
    }

    /**
     * Internal API: use {@link org.uitto.Operations#balancing()}.
     *
     * @hidden
     */
    @InternalApi
    public Balancing(ActorSystem<?> system, Access access) {
        this.system = system;
        this.access = access;
        this.executor = system.dispatchers().lookup(DispatcherSelector.blocking());
    }

    /**
     * Computes the moves that reach {@code goal}. Changes nothing.
     *
     * @param timeout the timeout for each node's reply
     */
    public CompletionStage<BalancePlan> plan(BalanceGoal goal, Duration timeout) {
        return CompletableFuture.supplyAsync(() -> computePlan(goal, Set.of(), timeout), executor);
    }

    /**
     * Internal API: like {@link #plan}, for a goal that was valid before. A lost node that has been drained since is no obstacle.
     *
     * @hidden
     */
    @InternalApi
    public CompletionStage<BalancePlan> planAgain(BalanceGoal goal, Duration timeout) {
        return CompletableFuture.supplyAsync(() -> computePlan(goal, goal.leaving(), timeout), executor);
    }

    private BalancePlan computePlan(BalanceGoal goal, Set<NodeId> formerMembers, Duration timeout) {
        Platform platform = Platform.of(system);
        Census census = new Retry(RETRY_INTERVAL, timeout)
                .blockUntil(platform, () -> platform.join(census(goal, timeout)), found -> haveStarted(found, goal));
        SortedMap<String, List<GroupStatus>> replies = new TreeMap<>();
        Set<GroupId> unresponsive = new TreeSet<>();
        for (NodeCensus node : census.responsive()) {
            replies.put(node.address(), node.replicas());
            unresponsive.addAll(node.unresponsiveGroups());
        }
        Optional<NodesStatus> nodes = platform.join(access.nodes(replies.keySet(), timeout));
        boolean wouldBeUndone = nodes
                .filter(status -> status.state() != NodesStatus.State.OFF && status.state() != NodesStatus.State.PAUSED)
                .stream()
                .flatMap(status -> status.nodes().stream())
                .anyMatch(node ->
                        replies.containsKey(node.address()) && goal.leaving().contains(node.id()));
        if (wouldBeUndone) {
            return BalancePlan.refused("Automatic balancing would move replicas back to " + goal.leaving()
                    + ". Use \"nodes retire\" to remove them, or run \"nodes pause\" first.");
        }
        return new BalancePlanBuilder(goal, replies, unresponsive)
                .plan(formerMembers, nodes.map(NodesStatus::zones).orElse(Map.of()));
    }

    /** Asks the known nodes, those to be added, and all members that these report. */
    private CompletionStage<Census> census(BalanceGoal goal, Duration timeout) {
        Set<String> addresses = new TreeSet<>(access.contacts());
        addresses.addAll(goal.coming().values());
        return Census.collect(
                addresses,
                Census::memberAddresses,
                address -> access.replicas(address, timeout)
                        .thenApply(node -> NodeCensus.of(
                                address,
                                node.replicas().stream()
                                        .map(replica -> ReplicaStatus.of(replica, 0))
                                        .toList(),
                                node.silent())));
    }

    /** Returns whether the nodes to be added have started all groups. The plan reports those that do not reply. */
    private static boolean haveStarted(Census census, BalanceGoal goal) {
        return goal.coming().values().stream()
                .map(census::node)
                .filter(NodeCensus::isResponsive)
                .allMatch(node -> node.started().containsAll(census.started()));
    }

    /**
     * Executes one move. This may take long, because the new members receive the log or a snapshot. The move is refused
     * if the group's voters have changed since it was planned, so execute moves one at a time, and plan again when one
     * does not complete or the plan has become old.
     *
     * @param timeout how long to wait for completion; the group completes a change that has started by then on its own
     */
    public CompletionStage<MoveOutcome> carryOut(BalancePlan.Move move, Duration timeout) {
        CompletableFuture<MoveOutcome> outcome = CompletableFuture.supplyAsync(
                        () -> new MoveOperation(system, access, move, timeout).run(), executor)
                .thenCompose(Function.identity());
        CompletionStageConverter.direct(system.getWhenTerminated())
                .thenRun(() -> outcome.completeExceptionally(
                        new IllegalStateException("The actor system terminated before the replicas were moved")));
        return outcome;
    }
}
