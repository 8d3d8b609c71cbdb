package org.uitto.tools.operations;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.uitto.NodeStatus;
import org.uitto.Raft;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.internal.census.Census;
import org.uitto.internal.census.CensusScope;
import org.uitto.internal.census.NodeCensus;
import org.uitto.log.GroupId;

/**
 * Queries the status of a cluster's nodes in parallel: the configured ones, and the other members that these report. If
 * the configured nodes no longer report any group, it falls back to the members seen by the previous query.
 */
final class ClusterStatusQuery {
    private final List<String> contacts;
    private final BiFunction<String, Duration, CompletionStage<NodeCensus>> nodes;

    private BiFunction<List<String>, Duration, CompletionStage<SortedMap<GroupId, String>>> waitingTypes =
            (_, _) -> CompletableFuture.completedFuture(new TreeMap<>());

    private Set<String> members = Set.of();

    private Census latest = Census.of(List.of());

    /**
     * Creates a query.
     *
     * @param contacts the addresses to ask first
     * @param nodes asks the node at an address for its status, with the given timeout
     */
    ClusterStatusQuery(List<String> contacts, BiFunction<String, Duration, CompletionStage<NodeCensus>> nodes) {
        this.contacts = contacts;
        this.nodes = nodes;
    }

    /** Creates a query for the cluster that {@code raft} is configured with. */
    static ClusterStatusQuery of(Raft raft) {
        return of(raft, CensusScope.STARTED);
    }

    static ClusterStatusQuery of(Raft raft, CensusScope scope) {
        return of(raft, (contact, timeout) -> raft.operations().census().node(contact, scope, timeout));
    }

    static ClusterStatusQuery of(Raft raft, BiFunction<String, Duration, CompletionStage<NodeCensus>> nodes) {
        ClusterStatusQuery query = new ClusterStatusQuery(raft.operations().contacts(), nodes);
        query.waitingTypes = raft.operations().types()::waitingAt;
        return query;
    }

    /**
     * Queries all nodes once.
     *
     * @param timeouts gives the timeout for each address
     */
    TimestampedClusterView sample(Function<String, Duration> timeouts) {
        Map<String, Long> nanos = new ConcurrentHashMap<>();
        latest = Census.collect(
                        contacts,
                        this::furtherAddresses,
                        contact -> nodes.apply(contact, timeouts.apply(contact))
                                .whenComplete((_, _) -> nanos.put(contact, System.nanoTime())))
                .toCompletableFuture()
                .join();
        nanos.keySet().removeAll(latest.unresponsive());
        ClusterView view = view(latest).withStaleContacts().withWaitingTypes(waitingTypes(timeouts));
        if (!view.groups().isEmpty()) {
            members = contactsOfMembers(view);
        }
        return new TimestampedClusterView(view, nanos);
    }

    private SortedMap<GroupId, String> waitingTypes(Function<String, Duration> timeouts) {
        List<String> able = latest.responsive().stream()
                .filter(node -> !node.isStarting() || !node.replicas().isEmpty())
                .map(NodeCensus::address)
                .toList();
        return able.isEmpty()
                ? new TreeMap<>()
                : waitingTypes
                        .apply(able, timeouts.apply(able.getFirst()))
                        .toCompletableFuture()
                        .join();
    }

    private static Set<String> contactsOfMembers(ClusterView view) {
        return view.groups().stream()
                .flatMap(group -> view.members(group).stream())
                .flatMap(known -> known.members().values().stream())
                .flatMap(member -> member.contact().stream())
                .collect(Collectors.toSet());
    }

    /** Returns whether nodes have replied to the last sample, but none of them has started a group. */
    boolean foundOnlyStartingNodes() {
        return !latest.responsive().isEmpty() && latest.started().isEmpty();
    }

    /** Describes the entity types and actors that the last sample has found stored, and that no node runs. */
    List<String> storedOnlyWarnings() {
        return latest.storedOnly().stream()
                .map(SliceOwners::firstGroupOf)
                .distinct()
                .map(
                        name -> "No responding node runs " + name
                                + ", but its data is stored. Deploy a release that has it or, if it is no longer needed, run \"retire\".")
                .toList();
    }

    private Set<String> furtherAddresses(Census census) {
        ClusterView view = view(census);
        Set<String> further = new TreeSet<>(view.addressesOfMissingMembers());
        if (view.groups().isEmpty()) {
            further.addAll(members);
        }
        return further;
    }

    private static ClusterView view(Census census) {
        SortedMap<String, NodeStatus> replies = new TreeMap<>();
        census.responsive()
                .forEach(node ->
                        replies.put(node.address(), new NodeStatus(node.statuses(), node.unresponsiveGroups())));
        return new ClusterView(replies, census.unresponsive(), new TreeSet<>());
    }
}
