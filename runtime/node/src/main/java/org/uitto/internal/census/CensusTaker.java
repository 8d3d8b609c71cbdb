package org.uitto.internal.census;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.log.GroupId;
import org.uitto.node.GroupDirectory.Groups;

/**
 * Takes a {@link Census}. A missing reply is a finding, not a failure. Each
 * timeout applies to one of a few rounds of requests. Thread-safe.
 */
public record CensusTaker(ActorSystem<?> system, NodeRequests requests) {
    private static final Retry VERSION_RETRY = new Retry(Duration.ofMillis(100), Duration.ofSeconds(2));

    /** Asks one node. */
    public CompletionStage<NodeCensus> node(String address, CensusScope scope, Duration timeout) {
        return take(List.of(address), scope, timeout).thenApply(census -> census.node(address));
    }

    /** Asks the nodes at {@code addresses}. */
    public CompletionStage<Census> take(Collection<String> addresses, CensusScope scope, Duration timeout) {
        return take(addresses, _ -> List.of(), scope, timeout);
    }

    /** Asks the nodes at {@code addresses}, and the {@code further} ones, such as {@link Census#memberAddresses}. */
    public CompletionStage<Census> take(
            Collection<String> addresses,
            Function<Census, Collection<String>> further,
            CensusScope scope,
            Duration timeout) {
        return Census.collect(
                        addresses,
                        further,
                        address -> directory(address, scope, timeout)
                                .thenCompose(directory -> askReplicas(address, directory, scope, timeout)))
                .thenCompose(census ->
                        scope.readsJournals() ? askJournals(census, scope, timeout) : completedFuture(census));
    }

    /** Returns a node's setting {@code uitto.cluster}; empty while it is starting. Fails without a reply. */
    public CompletionStage<Optional<String>> clusterName(String address, Duration timeout) {
        return directory(address, CensusScope.ALL, timeout)
                .thenCompose(directory -> directory.groups().isEmpty() && versionIn(directory) == NodeCensus.NO_VERSION
                        ? completedFuture(Optional.empty())
                        : runningClusterName(address, timeout));
    }

    /** Like {@link #clusterName}, for a node that is known to run a replica. */
    public CompletionStage<Optional<String>> runningClusterName(String address, Duration timeout) {
        return requests.clusterName(address, timeout).thenApply(Optional::of);
    }

    private static int versionIn(Groups directory) {
        return directory.version().orElse(NodeCensus.NO_VERSION);
    }

    /** Returns the groups that a node stores and has not started; empty if it cannot list them all.  Fails without a reply. */
    public CompletionStage<Optional<List<GroupId>>> unstartedGroups(String address, Duration timeout) {
        return requests.storedGroups(address, List.of(), true, timeout)
                .thenApply(stored ->
                        Optional.of(stored).filter(CensusTaker::isComplete).map(Groups::groups));
    }

    private static boolean isComplete(Groups stored) {
        return !stored.more() && stored.groups().size() < NodeRequests.MAX_GROUPS;
    }

    /** A node that has started no group reads its version only when it is first asked. The request to its journal depends on that version. */
    private CompletionStage<Groups> directory(String address, CensusScope scope, Duration timeout) {
        Predicate<Groups> isFinal = directory -> !scope.readsJournals()
                || !directory.groups().isEmpty()
                || !directory.version().equals(OptionalInt.of(NodeCensus.NO_VERSION));
        return requests.directory(address, timeout)
                .thenCompose(first -> isFinal.test(first)
                        ? completedFuture(first)
                        : VERSION_RETRY.until(system, () -> requests.directory(address, timeout), isFinal));
    }

    private CompletionStage<NodeCensus> askReplicas(
            String address, Groups directory, CensusScope scope, Duration timeout) {
        List<GroupId> started = directory.groups();
        List<GroupId> asked = started.stream().filter(scope::covers).toList();
        return StageResults.successful(asked, group -> requests.status(group, address, false, timeout))
                .thenApply(statuses -> {
                    GroupCopy notAsked = GroupCopy.unknown(Uncertainty.NOT_ASKED);
                    SortedMap<GroupId, GroupCopy> copies = new TreeMap<>();
                    started.forEach(group -> copies.put(group, notAsked));
                    asked.forEach(group -> copies.put(group, GroupCopy.unknown(Uncertainty.REPLICA_UNRESPONSIVE)));
                    statuses.forEach((group, status) -> copies.put(group, GroupCopy.of(status)));
                    return new NodeCensus(address, versionIn(directory), new TreeSet<>(started), copies, notAsked);
                });
    }

    private CompletionStage<Census> askJournals(Census census, CensusScope scope, Duration timeout) {
        CensusScope extended = scope.coversAllGroups() ? scope.naming(census.started()) : scope;
        return StageResults.all(census.nodes().values().stream()
                        .map(node -> askJournal(node, extended, timeout))
                        .toList())
                .thenApply(Census::of);
    }

    private CompletionStage<NodeCensus> askJournal(NodeCensus node, CensusScope scope, Duration timeout) {
        if (!node.isResponsive()) {
            return completedFuture(node);
        } else if (node.isStarting() && !scope.asksStartingNodes()) {
            return completedFuture(node.withOthers(GroupCopy.unknown(Uncertainty.NODE_STARTING)));
        }
        List<GroupId> named = scope.named().stream()
                .filter(group -> !node.started().contains(group))
                .sorted()
                .toList();
        CompletionStage<NodeCensus> result =
                scope.coversAllGroups() ? listJournal(node, timeout) : completedFuture(node);
        for (int from = 0; from < named.size(); from += NodeRequests.MAX_GROUPS) {
            List<GroupId> page =
                    List.copyOf(named.subList(from, Math.min(named.size(), from + NodeRequests.MAX_GROUPS)));
            result = result.thenCompose(known -> requests.storedGroups(node.address(), page, false, timeout)
                    .thenApply(stored -> with(with(known, stored.groups(), GroupCopy.STORED), page, GroupCopy.ABSENT)));
        }
        return result.exceptionally(_ -> node.withOthers(GroupCopy.unknown(Uncertainty.JOURNAL_UNRESPONSIVE)));
    }

    /** The journal's list omits started groups. These are listed again afterwards, or a group that has started meanwhile would count as absent. */
    private CompletionStage<NodeCensus> listJournal(NodeCensus node, Duration timeout) {
        return requests.storedGroups(node.address(), List.of(), true, timeout)
                .thenCompose(stored -> requests.directory(node.address(), timeout)
                        .thenApply(directory -> {
                            SortedSet<GroupId> started = new TreeSet<>(node.started());
                            started.addAll(directory.groups());
                            NodeCensus listed = new NodeCensus(
                                    node.address(),
                                    node.version(),
                                    started,
                                    node.copies(),
                                    isComplete(stored)
                                            ? GroupCopy.ABSENT
                                            : GroupCopy.unknown(Uncertainty.JOURNAL_CANNOT_LIST));
                            return with(
                                    with(listed, started, GroupCopy.unknown(Uncertainty.NODE_STARTING)),
                                    stored.groups(),
                                    GroupCopy.STORED);
                        }));
    }

    /** Adds a finding for those of {@code groups} that have none yet. */
    private static NodeCensus with(NodeCensus node, Collection<GroupId> groups, GroupCopy finding) {
        SortedMap<GroupId, GroupCopy> copies = new TreeMap<>(node.copies());
        groups.forEach(group -> copies.putIfAbsent(group, finding));
        return new NodeCensus(node.address(), node.version(), node.started(), copies, node.others());
    }
}
