package org.uitto.testkit.internal.cluster;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.uitto.Operations;
import org.uitto.entity.internal.schedule.ScheduleClock;
import org.uitto.log.NodeId;
import org.uitto.replicated.MessageStatus;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.testkit.internal.invariants.RaftInvariants;

/** Finds undelivered messages, due calls and lagging replicas, and fails at a parked message or call, or at a divergent replica. */
public record PendingWork(SimulatedCluster cluster, Operations operations) {
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(1);

    /** Runs the simulation to find out what the cluster still has to do; empty if nothing. */
    public Optional<String> find(Supplier<List<String>> groups, Function<String, Collection<NodeId>> members) {
        try {
            int committedBefore = committedCount();

            for (String group : groups.get()) {
                MessageStatus messages =
                        cluster.join(operations.messages().perGroup().status(group, REPLY_TIMEOUT));
                if (messages.parkedCount() > 0) {
                    throw new DetectedBug(
                            DetectedBug.Kind.OTHER,
                            "A message is parked: "
                                    + cluster.join(operations.messages().list(group, 1, REPLY_TIMEOUT))
                                            .problems());
                } else if (messages.outboxCount() + messages.inboxCount() > 0) {
                    return Optional.of(group + " has " + messages);
                } else if (!hasConverged(group, members.apply(group))) {
                    return Optional.of("the replicas of " + group + " have applied different entries");
                }
            }
            for (String log : ScheduleClock.of(cluster.system().system()).logs()) {
                MessageStatus calls = cluster.join(operations.messages().scheduledCalls(log, 1, REPLY_TIMEOUT));
                if (calls.parkedCount() > 0) {
                    throw new DetectedBug(DetectedBug.Kind.OTHER, "A scheduled call is parked: " + calls.problems());
                } else if (calls.inboxCount() > 0) {
                    return Optional.of(log + " has scheduled calls that are due: " + calls);
                }
            }
            // Otherwise a message may have passed from a later group to an earlier one.
            return committedCount() == committedBefore
                    ? Optional.empty()
                    : Optional.of("the entities keep persisting events");
        } catch (CompletionException e) {
            return Optional.of(String.valueOf(e.getCause()));
        }
    }

    /** Returns whether all replicas of {@code group} have applied the same entries, and fails if their states differ nevertheless. */
    private boolean hasConverged(String group, Collection<NodeId> members) {
        List<CompletionStage<ReplicaStatus>> asked = members.stream()
                .map(node ->
                        operations.status(cluster.raftGroupOf(group), SimulatedCluster.addressOf(node), REPLY_TIMEOUT))
                .toList();
        List<ReplicaStatus> replicas = asked.stream().map(cluster::join).toList();
        if (replicas.stream().map(ReplicaStatus::appliedIndex).distinct().count() > 1) {
            return false;
        }
        if (replicas.stream()
                        .map(ReplicaStatus::stateDigest)
                        .filter(digest -> !digest.isEmpty())
                        .distinct()
                        .count()
                > 1) {
            throw new DetectedBug(
                    DetectedBug.Kind.REPLICAS_DIFFER,
                    "The replicas of " + group
                            + " differ after the same events. An event handler must depend only on the state and the event.");
        }
        return true;
    }

    private int committedCount() {
        return cluster.checkedGroups().values().stream()
                .mapToInt(RaftInvariants::committedCount)
                .sum();
    }
}
