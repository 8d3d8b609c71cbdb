package org.uitto.internal.admin;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.internal.admin.LeaderSearch.Leader;
import org.uitto.internal.census.CensusScope;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.ErasureStatus;
import org.uitto.replicated.ErasureStatus.Outstanding;
import org.uitto.replicated.internal.erasure.Erasures;
import org.uitto.replicated.internal.protocol.ErasureProgress;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetErasure;

/**
 * One query of the progress of an erasure. The leader supplies the erasure's index and the members, and each member reports how
 * far it has purged its disk. All other nodes must have no data of the group.
 *
 * @param entityId empty for the latest erasure in the group
 * @param nodes the addresses of the cluster's nodes, any of which may be a former member
 * @param timeout the timeout of each request
 */
public record ErasureQuery(
        AdminClient adminClient,
        LeaderSearch search,
        GroupId group,
        String entityId,
        List<String> nodes,
        Duration timeout) {

    /** Runs the query. A leader that has not applied {@code readIndex}, a confirmed commit index, may lack the erasure and is not used. */
    public CompletionStage<ErasureStatus> run(long readIndex) {
        return search.find(group, timeout).thenCompose(found -> {
            Leader leader = found.orElseThrow(this::noLeader);
            return ask(leader.contact()).thenCompose(progress -> {
                if (progress.appliedIndex() < readIndex) {
                    throw noLeader();
                }
                return progress.erasureIndex() == 0
                        ? CompletableFuture.completedFuture(new ErasureStatus(false, List.of()))
                        : askMembers(leader.status().configuration(), progress.erasureIndex());
            });
        });
    }

    private CompletionException noLeader() {
        return new CompletionException(new TimeoutException(
                "The progress of the erasure is unknown, because the leader of " + group + " has not replied. Retry."));
    }

    private CompletionStage<ErasureProgress> ask(String contact) {
        return adminClient.query(
                adminClient.replicaPath(group, contact),
                ErasureProgress.class,
                replyTo -> new GetErasure(entityId, replyTo),
                timeout);
    }

    private CompletionStage<ErasureStatus> askMembers(Configuration configuration, long erasureIndex) {
        List<CompletableFuture<Optional<Outstanding>>> replies = new ArrayList<>();
        Set<String> others = new LinkedHashSet<>(search.contacts().apply(group).all());
        others.addAll(nodes);
        for (NodeId node : configuration.members().keySet()) {
            replies.add(askMember(node, configuration.contactOf(node), erasureIndex));
            configuration.contactOf(node).ifPresent(others::remove);
        }
        CensusScope scope = CensusScope.of(group).withStartingNodes();
        return StageResults.all(replies)
                .thenCombine(adminClient.census().take(others, scope, timeout), (members, census) -> {
                    List<Outstanding> outstanding = new ArrayList<>();
                    members.forEach(member -> member.ifPresent(outstanding::add));
                    outstanding.addAll(new FormerMemberCopies(group, configuration, nodes).in(census));
                    return new ErasureStatus(true, outstanding);
                });
    }

    private CompletableFuture<Optional<Outstanding>> askMember(
            NodeId node, Optional<String> contact, long erasureIndex) {
        CompletionStage<Optional<String>> reason = contact.map(address -> ask(address)
                        .thenApply(progress -> reasonIn(progress, erasureIndex))
                        .exceptionally(_ -> Optional.of("no reply from " + address)))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.of("its address is unknown")));
        return reason.thenApply(found -> found.map(text -> new Outstanding(group.value(), node.value(), text)))
                .toCompletableFuture();
    }

    private Optional<String> reasonIn(ErasureProgress progress, long erasureIndex) {
        if (progress.purgedIndex() >= erasureIndex) {
            return Optional.empty();
        } else if (erasureIndex == Erasures.HELD) {
            return Optional.of("it keeps a copy until the split of " + group + " is done");
        }
        return Optional.of(
                progress.appliedIndex() < erasureIndex ? "it has not applied the erasure yet" : progress.activity());
    }
}
