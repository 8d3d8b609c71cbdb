package org.uitto.internal.census;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.log.GroupId;
import org.uitto.node.ReplicaAddress;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;

/**
 * The presence of each group on each node that was asked. The nodes reply at different times, so it is no consistent snapshot.
 *
 * @param nodes by address, including those that did not reply
 */
public record Census(SortedMap<String, NodeCensus> nodes) {
    public static Census of(Collection<NodeCensus> nodes) {
        SortedMap<String, NodeCensus> byAddress = new TreeMap<>();
        nodes.forEach(node -> byAddress.put(node.address(), node));
        return new Census(byAddress);
    }

    /**
     * Asks {@code addresses} in parallel, and then those that {@code further} derives from the replies, until no new one appears. Each address
     * is asked once. A failure of {@code ask} counts as an unresponsive node.
     */
    public static CompletionStage<Census> collect(
            Collection<String> addresses,
            Function<Census, Collection<String>> further,
            Function<String, CompletionStage<NodeCensus>> ask) {
        return of(List.of()).extend(addresses, further, ask);
    }

    private CompletionStage<Census> extend(
            Collection<String> addresses,
            Function<Census, Collection<String>> further,
            Function<String, CompletionStage<NodeCensus>> ask) {
        Set<String> next = new TreeSet<>(addresses);
        next.removeAll(nodes.keySet());
        if (next.isEmpty()) {
            return completedFuture(this);
        }
        return StageResults.successful(next, ask).thenCompose(replies -> {
            SortedMap<String, NodeCensus> all = new TreeMap<>(nodes);
            next.forEach(address -> all.put(address, NodeCensus.unknown(address, Uncertainty.NODE_UNRESPONSIVE)));
            all.putAll(replies);
            Census extended = new Census(all);
            return extended.extend(further.apply(extended), further, ask);
        });
    }

    /** Returns a node that was asked. */
    public NodeCensus node(String address) {
        return Objects.requireNonNull(nodes.get(address), address);
    }

    public GroupCopy copyOf(String address, GroupId group) {
        return nodes.containsKey(address) ? node(address).copyOf(group) : GroupCopy.unknown(Uncertainty.NOT_ASKED);
    }

    public List<NodeCensus> responsive() {
        return nodes.values().stream().filter(NodeCensus::isResponsive).toList();
    }

    /** Returns whether a node is known to have data of any group. */
    public boolean hasData() {
        return responsive().stream()
                .anyMatch(node -> !node.groups(GroupCopy::hasData).isEmpty());
    }

    /** Returns the addresses that did not reply. */
    public SortedSet<String> unresponsive() {
        return union(node -> node.isResponsive() ? List.of() : List.of(node.address()));
    }

    /** Returns the groups that any node has started. */
    public SortedSet<GroupId> started() {
        return union(NodeCensus::started);
    }

    /**
     * Returns the groups that a node stores, of the entity types and actors that no node has started. A type that runs may also have a stored
     * group, which a cancelled split has left; that is not included.
     */
    public SortedSet<GroupId> storedOnly() {
        Set<GroupId> running = started().stream().map(SliceOwners::firstGroupOf).collect(Collectors.toSet());
        SortedSet<GroupId> stored = union(NodeCensus::stored);
        stored.removeIf(group -> running.contains(SliceOwners.firstGroupOf(group)));
        return stored;
    }

    /** Returns the parts that any replica of each shared log reports, sorted by name. */
    public SortedMap<GroupId, List<String>> parts() {
        SortedMap<GroupId, SortedSet<String>> found = new TreeMap<>();
        responsive().stream()
                .flatMap(node -> node.statuses().stream())
                .forEach(status -> status.parts().stream()
                        .filter(PartStatus::isInLog)
                        .forEach(part -> found.computeIfAbsent(status.group().group(), _ -> new TreeSet<>())
                                .add(part.group())));
        SortedMap<GroupId, List<String>> byLog = new TreeMap<>();
        found.forEach((log, parts) -> byLog.put(log, List.copyOf(parts)));
        return byLog;
    }

    /** Returns the Raft group that has the data of {@code group}: a shared log, or else itself. */
    public GroupId resolve(GroupId group) {
        return parts().entrySet().stream()
                .filter(log -> log.getValue().contains(group.value()))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(group);
    }

    /** Returns the leader of {@code group} with the highest term. */
    public Optional<GroupStatus> leaderOf(GroupId group) {
        return replicasOf(group)
                .filter(replica -> replica.role() == GroupStatus.Role.LEADER)
                .max(Comparator.comparingLong(GroupStatus::term));
    }

    /** Returns the addresses of the members according to any replica, even one that was removed long ago. */
    public SortedSet<String> memberAddresses() {
        return union(node -> node.replicas().stream().flatMap(Census::membersOf).toList());
    }

    /** Returns the addresses of each group's members according to its leader or, without one, to the newest configuration. */
    public SortedSet<String> currentMemberAddresses() {
        return started().stream()
                .flatMap(group -> leaderOf(group)
                        .or(() -> replicasOf(group).max(Comparator.comparingLong(GroupStatus::configurationIndex)))
                        .stream())
                .flatMap(Census::membersOf)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private Stream<GroupStatus> replicasOf(GroupId group) {
        return nodes.values().stream()
                .flatMap(node -> node.copyOf(group).status().stream())
                .map(ReplicaStatus::group);
    }

    private static Stream<String> membersOf(GroupStatus replica) {
        return replica.configuration().members().values().stream()
                .flatMap(member -> member.contact().stream())
                .map(ReplicaAddress::withoutStart);
    }

    private <T extends Comparable<T>> SortedSet<T> union(Function<NodeCensus, Collection<T>> part) {
        SortedSet<T> all = new TreeSet<>();
        nodes.values().forEach(node -> all.addAll(part.apply(node)));
        return all;
    }
}
