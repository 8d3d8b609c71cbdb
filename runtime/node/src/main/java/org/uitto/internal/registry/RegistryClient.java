package org.uitto.internal.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.uitto.balance.ClusterNodes;
import org.uitto.balance.NodesStatus;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.internal.admin.AdminClient;
import org.uitto.internal.admin.KnownNonMembership.LedGroup;
import org.uitto.internal.census.NodeCensus;
import org.uitto.internal.registry.RegistryMessage.GetReplicas;
import org.uitto.internal.registry.RegistryMessage.NodeReport;
import org.uitto.internal.registry.RegistryMessage.Ping;
import org.uitto.internal.registry.RegistryMessage.Replicas;
import org.uitto.internal.registry.RegistryMessage.Update;
import org.uitto.internal.registry.RegistryMessage.Updated;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.tls.internal.operator.OperatorRefusedException;

/** Sends {@link RegistryMessage}s. Thread-safe. */
public final class RegistryClient implements ClusterNodes {
    /** The timeout of the requests that nodes and clients send by themselves. */
    public static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final AdminClient admin;
    private final UittoSettings settings;
    private final NodeRegistry registry;
    private final LongSupplier clockMillis;

    /** The addresses whose latest ping got a reply. */
    private final Set<String> replying = new ConcurrentSkipListSet<>();

    public RegistryClient(AdminClient admin, UittoSettings settings, NodeRegistry registry, LongSupplier clockMillis) {
        this.admin = admin;
        this.settings = settings;
        this.registry = registry;
        this.clockMillis = clockMillis;
    }

    private String path(String address) {
        return admin.pathOf(RegistryMessage.ACTOR, address);
    }

    /** Returns the report of a node; empty if it replies, but is still starting. */
    public CompletionStage<Optional<NodeReport>> ping(String address, long fingerprint, Duration timeout) {
        CompletionStage<Boolean> hasStarted = replying.contains(address)
                ? completedFuture(true)
                : admin.version(address, timeout)
                        .thenApply(version -> version.orElse(NodeCensus.NO_VERSION) != NodeCensus.NO_VERSION);
        return hasStarted
                .thenCompose(started -> started
                        ? admin.query(
                                        path(address),
                                        NodeReport.class,
                                        replyTo -> new Ping(fingerprint, replyTo),
                                        timeout)
                                .thenApply(Optional::of)
                        : completedFuture(Optional.<NodeReport>empty()))
                .whenComplete((report, failure) -> {
                    if (failure == null && report.isPresent()) {
                        replying.add(address);
                    } else {
                        replying.remove(address);
                    }
                });
    }

    /** Merges {@code change} into the registry of a node that has replied to a ping. Returns the reason if that failed. */
    public CompletionStage<Optional<String>> update(
            String address, Registry change, List<Integer> histories, Duration timeout) {
        return admin.askAsOperator(
                        path(address), Updated.class, replyTo -> new Update(change, histories, replyTo), timeout)
                .handle((reply, failure) -> failure == null
                        ? reply.refusal()
                        : OperatorRefusedException.reasonIn(failure)
                                .or(() -> Optional.of("The node at " + address
                                        + " did not confirm the change, which may still take effect. Try again")));
    }

    /** Returns the replicas after the group {@code after} of a node that has replied to a ping. */
    public CompletionStage<List<ReplicaSummary>> replicas(String address, Optional<GroupId> after) {
        return replicas(address, after, TIMEOUT);
    }

    private CompletionStage<List<ReplicaSummary>> replicas(String address, Optional<GroupId> after, Duration timeout) {
        return admin.query(path(address), Replicas.class, replyTo -> new GetReplicas(after, replyTo), timeout)
                .thenCompose(reply -> {
                    List<ReplicaSummary> page = reply.page();
                    return reply.hasMore()
                            ? replicas(address, Optional.of(page.getLast().group()), timeout)
                                    .thenApply(rest -> Stream.concat(page.stream(), rest.stream())
                                            .toList())
                            : completedFuture(page);
                });
    }

    /** Returns the groups that a node leads; none while it is starting. */
    public CompletionStage<List<LedGroup>> ledGroups(String address, Duration timeout) {
        if (!settings.repair().monitorsNodes()) {
            return completedFuture(List.of());
        }
        return ping(address, registry.fingerprint(), timeout)
                .thenCompose(report -> report.isEmpty()
                        ? completedFuture(List.<ReplicaSummary>of())
                        : replicas(address, Optional.empty(), timeout))
                .thenApply(all -> all.stream()
                        .flatMap(replica ->
                                replica
                                        .led()
                                        .map(members -> new LedGroup(replica.group(), replica.term(), members))
                                        .stream())
                        .toList());
    }

    /** Returns the groups that a node stores and has not started; empty if it is starting, or cannot list them all. */
    CompletionStage<Optional<List<GroupId>>> unstartedGroups(String address) {
        return admin.version(address, TIMEOUT)
                .thenCompose(version -> version.orElse(NodeCensus.NO_VERSION) == NodeCensus.NO_VERSION
                        ? completedFuture(Optional.empty())
                        : admin.census().unstartedGroups(address, TIMEOUT));
    }

    /** Updates a client's registry from one node or, if that does not reply, from all. */
    public void refresh() {
        reports(replying.stream().limit(1).toList(), TIMEOUT)
                .thenCompose(found -> found.isEmpty() ? reports(allAddresses(), TIMEOUT) : completedFuture(found))
                .thenAccept(found -> registry.merge(merged(found)));
    }

    /** Returns the addresses of all nodes that may have data, also those forgotten automatically. A client that has no registry yet asks for it first. */
    public CompletionStage<List<String>> possibleHolders(Duration timeout) {
        if (registry.fingerprint() != 0 || !settings.repair().monitorsNodes()) {
            return completedFuture(knownHolders());
        }
        return reports(allAddresses(), timeout).thenApply(found -> {
            registry.merge(merged(found));
            return knownHolders();
        });
    }

    /** Asks the other nodes which of the {@code unresponsive} addresses belong to forgotten nodes only. */
    public CompletionStage<Set<String>> forgotten(Set<String> unresponsive, Duration timeout) {
        List<String> asked = allAddresses().stream()
                .filter(address -> !unresponsive.isEmpty() && !unresponsive.contains(address))
                .toList();
        return reports(asked, timeout).thenApply(found -> {
            Registry known = merged(found);
            return known.nodes().values().stream()
                    .map(NodeRecord::address)
                    .filter(unresponsive::contains)
                    .filter(address ->
                            known.current().noneMatch(node -> node.address().equals(address)))
                    .collect(Collectors.toSet());
        });
    }

    private List<String> knownHolders() {
        Stream<String> silent = registry.value().nodes().values().stream()
                .filter(node -> node.isForgotten() && !node.isDisposed())
                .map(NodeRecord::address);
        return Stream.concat(registry.contacts().stream(), silent).distinct().toList();
    }

    public List<String> allAddresses() {
        return Stream.concat(settings.contacts().stream(), registry.contacts().stream())
                .distinct()
                .toList();
    }

    /** Returns the reports of the nodes that reply, with their registries, by address. */
    public CompletionStage<Map<String, NodeReport>> reports(Collection<String> addresses, Duration timeout) {
        return StageResults.successful(
                        settings.repair().monitorsNodes() ? addresses : List.<String>of(),
                        address -> ping(address, 0, timeout).thenApply(reply -> reply.orElseThrow()))
                .thenApply(TreeMap::new);
    }

    public static Registry merged(Map<String, NodeReport> reports) {
        return reports.values().stream()
                .flatMap(report -> report.registry().stream())
                .reduce(Registry.EMPTY, Registry::merge);
    }

    private static Optional<NodesStatus> statusOf(Map<String, NodeReport> reports) {
        List<NodeId> responsive = reports.values().stream()
                .flatMap(report -> report.responsive().stream())
                .distinct()
                .toList();
        return reports.values().stream()
                .min(NodeReport.PRECEDENCE)
                .map(report -> report.status(merged(reports), responsive));
    }

    @Override
    public CompletionStage<Optional<NodesStatus>> status(Duration timeout) {
        return status(registry.contacts(), timeout);
    }

    @Override
    public CompletionStage<Optional<NodesStatus>> status(Collection<String> contacts, Duration timeout) {
        return reports(contacts, timeout).thenApply(RegistryClient::statusOf);
    }

    @Override
    public Optional<NodesStatus> localStatus() {
        return registry.status();
    }

    @Override
    public CompletionStage<Done> pause(Duration timeout) {
        return change("Paused by an operator.", (known, _) -> known.withPaused(true, clockMillis.getAsLong()), timeout);
    }

    @Override
    public CompletionStage<Done> resume(Duration timeout) {
        return change(
                "Resumed by an operator.", (known, _) -> known.withPaused(false, clockMillis.getAsLong()), timeout);
    }

    @Override
    public CompletionStage<Done> forget(NodeId node, Duration timeout) {
        return change(
                "Node " + node + " was forgotten by an operator.",
                (known, up) -> {
                    NodeRecord record = known.nodes().get(node);
                    if (record == null) {
                        throw new IllegalStateException("The cluster has no node " + node + ". Its nodes are "
                                + known.current().map(NodeRecord::id).toList() + ".");
                    } else if (up.containsKey(node)) {
                        throw new IllegalStateException(
                                "Node " + node + " is responsive. Use \"nodes retire\" to remove it.");
                    }
                    return known.merge(Registry.of(record.disposed()));
                },
                timeout);
    }

    /** See {@link org.uitto.Operations#cancelNodeRetirement}. */
    public CompletionStage<Done> cancelRetirement(Set<NodeId> nodes, Duration timeout) {
        return change(
                "The retirement of nodes " + nodes + " was canceled by an operator.",
                (known, _) -> nodes.stream()
                        .map(
                                id -> Optional.ofNullable(known.nodes().get(id))
                                        .filter(NodeRecord::isRetiring)
                                        .orElseThrow(
                                                () -> new IllegalStateException(
                                                        "Node " + id
                                                                + " is not retiring. A node that has been retired joins again when it is restarted.")))
                        .map(node -> Registry.of(node.next(false)))
                        .reduce(known, Registry::merge),
                timeout);
    }

    /** Sends a change to all responsive nodes, so that it has reached the coordinator when the call completes. */
    private CompletionStage<Done> change(
            String text, BiFunction<Registry, Map<NodeId, String>, Registry> change, Duration timeout) {
        return reports(registry.contacts(), timeout)
                .thenCompose(reports -> {
                    Map<NodeId, String> up = statusOf(reports)
                            .orElseThrow(() -> new IllegalStateException("No node replied. Check the contact points."))
                            .nodes()
                            .stream()
                            .filter(NodesStatus.Node::isResponsive)
                            .collect(Collectors.toMap(NodesStatus.Node::id, NodesStatus.Node::address));
                    Registry changed = change.apply(merged(reports).merge(registry.value()), up)
                            .withDecision(clockMillis.getAsLong(), text);
                    return up.values().stream()
                            .map(address -> update(address, changed, List.of(), timeout))
                            .reduce(
                                    completedFuture(Optional.empty()),
                                    (one, other) -> one.thenCombine(other, (first, second) -> first.or(() -> second)));
                })
                .thenApply(refusal -> {
                    if (refusal.isPresent()) {
                        throw new IllegalStateException(refusal.get() + ".");
                    }
                    return Done.getInstance();
                });
    }
}
