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
import org.uitto.internal.admin.LeaderSearch.Leader;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.internal.Tombstone;
import org.uitto.node.GroupDirectory.Groups;
import org.uitto.replicated.ErasureStatus;
import org.uitto.replicated.ErasureStatus.Outstanding;
import org.uitto.replicated.internal.erasure.Erasures;
import org.uitto.replicated.internal.protocol.ErasureProgress;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetErasure;
import org.uitto.role.GroupStatus;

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
        others.forEach(address -> replies.add(askNonMember(address, configuration)));
        return CompletableFuture.allOf(replies.toArray(CompletableFuture[]::new))
                .thenApply(all -> new ErasureStatus(
                        true,
                        replies.stream().flatMap(reply -> reply.join().stream()).toList()));
    }

    private CompletableFuture<Optional<Outstanding>> askMember(
            NodeId node, Optional<String> contact, long erasureIndex) {
        CompletionStage<Optional<String>> reason = contact.map(address -> ask(address)
                        .thenApply(progress -> reasonIn(progress, erasureIndex))
                        .exceptionally(failure -> Optional.of("no reply from " + address)))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.of("its address is unknown")));
        return reason.thenApply(found -> found.map(text -> new Outstanding(group.value(), node.value(), text)))
                .toCompletableFuture();
    }

    private CompletableFuture<Optional<Outstanding>> askNonMember(String address, Configuration members) {
        return adminClient
                .directory(address, timeout)
                .thenCompose(directory -> directory.groups().contains(group)
                        ? adminClient
                                .status(group, address, false, timeout)
                                .thenApply(status -> copyOn(status.group(), members))
                        : askNodeWithoutReplica(address, directory, members))
                .exceptionally(failure -> Optional.of(new Outstanding(
                                group.value(),
                                address,
                                "no reply from " + address
                                        + ", which may be a former member; start it, or run \"nodes forget\""))
                        .filter(silent -> nodes.contains(address)))
                .toCompletableFuture();
    }

    /** Before protocol version 5, a node cannot be asked for its data, and only one that runs no group at all is waited for. */
    private CompletionStage<Optional<Outstanding>> askNodeWithoutReplica(
            String address, Groups directory, Configuration members) {
        if (Math.max(members.version(), directory.version().orElse(0)) < ProtocolVersion.FIFTH) {
            String reason = "it runs no group yet, and may be a former member; start its application, or run upgrade";
            return CompletableFuture.completedFuture(Optional.of(new Outstanding(group.value(), address, reason))
                    .filter(starting -> directory.groups().isEmpty() && nodes.contains(address)));
        }
        String reason =
                "it has left the group, and deletes its copy only while it runs it; start it with a release that has "
                        + group + ", or stop it and delete its data";
        return adminClient
                .storedGroups(address, List.of(group), false, timeout)
                .thenApply(stored -> stored.groups().stream()
                        .findAny()
                        .map(found -> new Outstanding(group.value(), address, reason)));
    }

    /** Returns whether a replica has never had data, or has deleted it. */
    public static boolean hasNoData(GroupStatus replica) {
        boolean isLoaded = replica.role() != GroupStatus.Role.RECOVERING && replica.role() != GroupStatus.Role.HALTED;
        return isLoaded && (replica.lastLog().index() == 0 || replica.lastLog().equals(Tombstone.DELETED));
    }

    private Optional<Outstanding> copyOn(GroupStatus replica, Configuration members) {
        String reason = "it has left the group, and "
                + (members.version() < ProtocolVersion.FOURTH
                        ? "deletes its copy only in protocol version 4; run upgrade"
                        : "has not deleted its copy yet");
        return members.isMember(replica.node()) || hasNoData(replica)
                ? Optional.empty()
                : Optional.of(new Outstanding(group.value(), replica.node().value(), reason));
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
