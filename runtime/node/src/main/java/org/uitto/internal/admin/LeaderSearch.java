package org.uitto.internal.admin;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.node.ReplicaAddress;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.proxy.KnownAddresses;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;

/**
 * Finds the leader of a group by querying the known addresses, and then the members that these nodes report.
 * Thread-safe.
 *
 * @param contacts the candidate addresses of a group's replicas; updated with the addresses that are discovered
 */
public record LeaderSearch(AdminClient adminClient, Function<GroupId, KnownAddresses> contacts) {
    /** The address and status of a leader. */
    public record Leader(String contact, GroupStatus status) {}

    /**
     * Returns the leader with the highest term.
     *
     * @param timeout the timeout of each round; a round queries all known addresses in parallel, and the next round the
     *     newly discovered ones
     */
    public CompletionStage<Optional<Leader>> find(GroupId group, Duration timeout) {
        return find(group, contacts.apply(group), contacts.apply(group).all(), new LinkedHashSet<>(), timeout);
    }

    private CompletionStage<Optional<Leader>> find(
            GroupId group, KnownAddresses known, Collection<String> next, Set<String> asked, Duration timeout) {
        asked.addAll(next);
        return ask(group, next, timeout).thenCompose(replies -> {
            Optional<Leader> leader = replies.stream()
                    .filter(reply -> reply.status().role() == Role.LEADER)
                    .max(Comparator.comparingLong(reply -> reply.status().term()));
            replies.forEach(reply -> known.learn(contactsIn(reply.status())));
            List<String> others = new ArrayList<>(known.all());
            others.removeAll(asked);
            return leader.isPresent() || others.isEmpty()
                    ? CompletableFuture.completedFuture(leader)
                    : find(group, known, others, asked, timeout);
        });
    }

    /** Returns the addresses of the members in {@code status}. */
    static List<String> contactsIn(GroupStatus status) {
        return status.configuration().members().values().stream()
                .flatMap(member -> member.contact().stream())
                .toList();
    }

    /** Returns the replies, in the order of {@code asked}, once all have arrived or timed out, or the rest do not matter. */
    private CompletionStage<List<Leader>> ask(GroupId group, Collection<String> asked, Duration timeout) {
        List<CompletableFuture<Optional<Leader>>> requests = asked.stream()
                .map(contact -> adminClient
                        .status(group, contact, false, timeout)
                        .handle((status, _) ->
                                Optional.ofNullable(status).map(reply -> new Leader(contact, reply.group())))
                        .toCompletableFuture())
                .toList();
        CompletableFuture<List<Leader>> result = new CompletableFuture<>();
        Runnable check = () -> {
            boolean isComplete = requests.stream().allMatch(CompletableFuture::isDone);
            List<Leader> replies = requests.stream()
                    .flatMap(request -> request.getNow(Optional.empty()).stream())
                    .toList();
            if (isComplete || isConclusive(replies.stream().map(Leader::status).toList(), timeout)) {
                result.complete(replies);
            }
        };
        for (CompletionStage<?> request : requests) {
            request.thenRun(check);
        }
        check.run();
        return result;
    }

    /**
     * Returns whether {@code replies} show the current leader: a quorum is in its term, and each of its members has replied or
     * has not replied to the leader for {@code timeout}. Otherwise one lost node would delay every search, for any group.
     */
    static boolean isConclusive(List<GroupStatus> replies, Duration timeout) {
        long term = replies.stream().mapToLong(GroupStatus::term).max().orElse(0);
        Set<NodeId> inTerm = replies.stream()
                .filter(reply -> reply.term() == term)
                .map(GroupStatus::node)
                .collect(Collectors.toSet());
        return replies.stream()
                .anyMatch(reply -> reply.role() == Role.LEADER
                        && reply.term() == term
                        && reply.configuration().isQuorum(inTerm)
                        && reply.peers().stream()
                                .allMatch(peer ->
                                        inTerm.contains(peer.node()) || peer.heardMillisAgo() >= timeout.toMillis()));
    }

    /**
     * Logs in as an operator at the leader of {@code group}, for a command that carries the token.
     *
     * @return empty if the leader needs no token or is not found
     */
    public CompletionStage<Optional<String>> operatorToken(GroupId group, Duration timeout) {
        CompletionStage<Optional<String>> none = CompletableFuture.completedFuture(Optional.empty());
        return !adminClient.logins().mayBeNeeded()
                ? none
                : find(group, timeout)
                        .thenCompose(found -> found.map(leader -> adminClient.operatorToken(
                                        ReplicaAddress.withoutStart(leader.contact()), timeout))
                                .orElse(none));
    }

    /** Returns the entity types of a shared log according to its leader; none for another group, or without a leader. */
    public CompletionStage<List<PartStatus>> parts(GroupId group, Duration timeout) {
        return find(group, timeout)
                .thenCompose(found -> found.map(leader -> adminClient
                                .status(group, leader.contact(), false, timeout)
                                .thenApply(ReplicaStatus::parts))
                        .orElse(CompletableFuture.completedFuture(List.of())));
    }
}
