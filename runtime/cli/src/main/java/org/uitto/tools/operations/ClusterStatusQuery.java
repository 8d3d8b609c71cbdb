package org.uitto.tools.operations;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.uitto.NodeStatus;
import org.uitto.Raft;

/**
 * Queries the status of a cluster's nodes in parallel: the configured ones, and the other members that these report. If
 * the configured nodes no longer report any group, it falls back to the members seen by the previous query.
 */
final class ClusterStatusQuery {
    private final List<String> contacts;
    private final BiFunction<String, Duration, CompletionStage<NodeStatus>> nodes;

    private Set<String> members = Set.of();

    private record Reply(NodeStatus status, long nanos) {}

    /**
     * Creates a query.
     *
     * @param contacts the addresses to ask first
     * @param nodes asks the node at an address for its status, with the given timeout
     */
    ClusterStatusQuery(List<String> contacts, BiFunction<String, Duration, CompletionStage<NodeStatus>> nodes) {
        this.contacts = contacts;
        this.nodes = nodes;
    }

    /** Creates a query for the cluster that {@code raft} is configured with. */
    static ClusterStatusQuery of(Raft raft) {
        return new ClusterStatusQuery(
                raft.operations().contacts(),
                (contact, timeout) -> raft.operations().statuses(contact, timeout));
    }

    /**
     * Queries all nodes once.
     *
     * @param timeouts gives the timeout for each address
     */
    TimestampedClusterView sample(Function<String, Duration> timeouts) {
        SortedMap<String, Optional<Reply>> replies = new TreeMap<>();
        ask(contacts, timeouts, replies);
        if (view(replies).groups().isEmpty()) {
            ask(members, timeouts, replies);
        }
        ask(view(replies).addressesOfMissingMembers(), timeouts, replies);
        Map<String, Long> nanos = new TreeMap<>();
        replies.forEach((contact, reply) -> reply.ifPresent(received -> nanos.put(contact, received.nanos())));
        ClusterView view = view(replies).withStaleContacts();
        if (!view.groups().isEmpty()) {
            members = contactsOfMembers(view);
        }
        return new TimestampedClusterView(view, nanos);
    }

    private static Set<String> contactsOfMembers(ClusterView view) {
        return view.groups().stream()
                .flatMap(group -> view.members(group).stream())
                .flatMap(known -> known.members().values().stream())
                .flatMap(member -> member.contact().stream())
                .collect(Collectors.toSet());
    }

    private void ask(
            Collection<String> addresses, Function<String, Duration> timeouts, Map<String, Optional<Reply>> replies) {
        Map<String, CompletableFuture<Optional<Reply>>> inFlight = new TreeMap<>();
        for (String contact : addresses) {
            if (!replies.containsKey(contact)) {
                inFlight.put(
                        contact,
                        nodes.apply(contact, timeouts.apply(contact))
                                .handle((status, failure) -> Optional.ofNullable(status)
                                        .map(received -> new Reply(received, System.nanoTime())))
                                .toCompletableFuture());
            }
        }
        inFlight.forEach((contact, reply) -> replies.put(contact, reply.join()));
    }

    private static ClusterView view(Map<String, Optional<Reply>> replies) {
        SortedMap<String, NodeStatus> received = new TreeMap<>();
        SortedSet<String> unresponsive = new TreeSet<>();
        replies.forEach((contact, reply) -> reply.ifPresentOrElse(
                present -> received.put(contact, present.status()), () -> unresponsive.add(contact)));
        return new ClusterView(received, unresponsive, new TreeSet<>());
    }
}
