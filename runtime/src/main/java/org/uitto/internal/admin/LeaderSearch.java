package org.uitto.internal.admin;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.uitto.log.GroupId;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.proxy.KnownAddresses;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;

/**
 * Finds the leader of a group by querying the known addresses, and then the members that these nodes report.
 * Thread-safe.
 */
public final class LeaderSearch {
    /** The address and status of a leader. */
    record Leader(String contact, GroupStatus status) {}

    private final AdminClient adminClient;
    private final Function<GroupId, KnownAddresses> contacts;

    /** @param contacts the candidate addresses of a group's replicas; updated with the addresses that are discovered */
    public LeaderSearch(AdminClient adminClient, Function<GroupId, KnownAddresses> contacts) {
        this.adminClient = adminClient;
        this.contacts = contacts;
    }

    /**
     * Returns the leader with the highest term.
     *
     * @param timeout the timeout of each round; a round queries all known addresses in parallel, and the next round the
     *     newly discovered ones
     */
    CompletionStage<Optional<Leader>> find(GroupId group, Duration timeout) {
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

    private CompletionStage<List<Leader>> ask(GroupId group, Collection<String> asked, Duration timeout) {
        Map<String, CompletableFuture<Optional<GroupStatus>>> replies = new LinkedHashMap<>();
        for (String contact : asked) {
            replies.put(
                    contact,
                    adminClient
                            .status(group, contact, false, timeout)
                            .handle((status, failure) ->
                                    Optional.ofNullable(status).map(ReplicaStatus::group))
                            .toCompletableFuture());
        }
        return CompletableFuture.allOf(replies.values().toArray(CompletableFuture[]::new))
                .thenApply(done -> {
                    List<Leader> replied = new ArrayList<>();
                    replies.forEach((contact, reply) ->
                            reply.join().ifPresent(status -> replied.add(new Leader(contact, status))));
                    return replied;
                });
    }
}
