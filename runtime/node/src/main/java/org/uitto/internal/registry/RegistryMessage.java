package org.uitto.internal.registry;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.balance.NodesStatus;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;

/** The protocol of the actor {@link #ACTOR} on each node. */
public interface RegistryMessage extends NoSerializationVerificationNeeded, DeadLetterSuppression {
    String ACTOR = "uitto-nodes";

    /** Requests a node's report, with its registry unless that has this fingerprint. */
    record Ping(long fingerprint, ActorRef<NodeReport> replyTo) implements RegistryMessage {}

    /**
     * The reply to {@link Ping}.
     *
     * @param responsive the nodes that reply to its own pings
     * @param activity that of its coordinator
     */
    record NodeReport(
            NodeId node,
            NodeState state,
            List<NodeId> responsive,
            NodeId coordinator,
            Activity activity,
            Optional<Registry> registry)
            implements RegistryMessage {
        /** Orders nodes by their claim to coordinate. The oldest process is first, so that a node that keeps restarting never is. */
        public static final Comparator<NodeReport> PRECEDENCE = Comparator.<NodeReport, Boolean>comparing(
                        report -> !report.state().isEnabled())
                .thenComparingLong(report -> report.state().startedAtMillis())
                .thenComparing(NodeReport::node);

        /** Returns the view of the reporting node on the nodes in {@code known}, of which {@code up} are responsive. */
        public NodesStatus status(Registry known, List<NodeId> up) {
            boolean isPaused = known.isPaused() && activity.state() != NodesStatus.State.OFF;
            return new NodesStatus(
                    known.current()
                            .map(each -> new NodesStatus.Node(
                                    each.id(), each.address(), each.zone(), up.contains(each.id()), each.isRetiring()))
                            .toList(),
                    isPaused ? NodesStatus.State.PAUSED : activity.state(),
                    isPaused ? "" : activity.reason(),
                    coordinator,
                    known.decisions());
        }
    }

    /**
     * The volatile state of a node.
     *
     * @param startedAtMillis when it started to ping; {@link Long#MAX_VALUE} before
     * @param isEnabled whether it takes part in automatic balancing
     * @param mayVote false if it is certainly no voter of any group
     * @param replicasHash changes with its {@link ReplicaSummary summaries}
     */
    record NodeState(
            long startedAtMillis, boolean isEnabled, boolean mayVote, boolean hasCapacity, long replicasHash) {}

    /** The state of a coordinator, and the reason for it. */
    record Activity(NodesStatus.State state, String reason) {}

    /**
     * Merges {@code change} into a node's registry. Reserved for operators.
     *
     * @param histories the ids of the histories that a registering node has data of. If there are any, the recipient must have one of them
     */
    record Update(Registry change, List<Integer> histories, ActorRef<Updated> replyTo) implements RegistryMessage {}

    record Updated(Optional<String> refusal) implements RegistryMessage {}

    /** Requests a page of a node's replicas, sorted by group. */
    record GetReplicas(Optional<GroupId> after, ActorRef<Replicas> replyTo) implements RegistryMessage {}

    record Replicas(List<ReplicaSummary> page, boolean hasMore) implements RegistryMessage {}
}
