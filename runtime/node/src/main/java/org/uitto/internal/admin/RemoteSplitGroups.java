package org.uitto.internal.admin;

import java.time.Duration;
import java.util.BitSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.node.GroupDirectory.Groups;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.GroupStatus;

/**
 * Gives {@link SplitChecks} access to the replicas of all nodes.
 *
 * @param running a live view of this node's replicas
 * @param fences a live view of the slices that a recovery has forbidden these replicas to serve
 * @param mayBeMember false for a group whose log on this node does not list it
 */
public record RemoteSplitGroups(
        ActorSystem<?> system,
        AdminClient adminClient,
        LeaderSearch search,
        Map<GroupId, ActorRef<ReplicaInput>> running,
        Map<GroupId, BitSet> fences,
        Predicate<GroupId> mayBeMember) {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Returns the status of the leader; empty if none is found. */
    CompletionStage<Optional<GroupStatus>> leader(String group) {
        return search.find(new GroupId(group), TIMEOUT).thenApply(leader -> leader.map(LeaderSearch.Leader::status));
    }

    /** Like {@link #leader}, but also empty while the leader has restarted at an address that its group has yet to log. */
    CompletionStage<Optional<GroupStatus>> leaderAtItsAddress(String group) {
        return leader(group)
                .thenCompose(found -> found.flatMap(
                                leader -> leader.configuration().contactOf(leader.node()))
                        .map(address -> status(group, address)
                                .handle((status, _) -> found.filter(leader ->
                                        status != null && status.group().node().equals(leader.node()))))
                        .orElse(CompletableFuture.completedFuture(found)));
    }

    /** Returns the status of the replica at {@code address}; fails if it does not reply. */
    CompletionStage<ReplicaStatus> status(String group, String address) {
        return adminClient.status(new GroupId(group), address, false, TIMEOUT);
    }

    /** Returns the groups of the node at {@code address}; empty if it does not reply. */
    CompletableFuture<Optional<Groups>> directory(String address) {
        return adminClient
                .directory(address, TIMEOUT)
                .handle((groups, _) -> Optional.ofNullable(groups))
                .toCompletableFuture();
    }

    /** Returns the status of this node's replica; empty if it has none or that does not reply. */
    CompletionStage<Optional<GroupStatus>> local(String group) {
        return adminClient
                .local(Set.of(new GroupId(group)), running, TIMEOUT)
                .thenApply(node -> node.statuses().stream().findFirst().map(ReplicaStatus::group));
    }

    /** Asks a replica to take a snapshot, without waiting for it. */
    void requestSnapshot(String group, String address) {
        adminClient.ask(new GroupId(group), address, SnapshotOutcome.class, ReplicaInput.TakeSnapshot::new, TIMEOUT);
    }

    CompletionStage<?> changeMembers(String group, MembershipChange change) {
        return MembershipOperation.run(
                system, adminClient, search, new GroupId(group), Optional.empty(), change, TIMEOUT.multipliedBy(5));
    }
}
