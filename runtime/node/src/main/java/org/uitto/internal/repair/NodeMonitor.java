package org.uitto.internal.repair;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.uitto.balance.Balancing;
import org.uitto.internal.census.NodeCensus;
import org.uitto.internal.hosting.LocalReplicaRunner;
import org.uitto.internal.hosting.NodeEnvironment;
import org.uitto.internal.registry.NodeRecord;
import org.uitto.internal.registry.NodeRegistry;
import org.uitto.internal.registry.Registry;
import org.uitto.internal.registry.RegistryClient;
import org.uitto.internal.registry.RegistryMessage;
import org.uitto.internal.registry.RegistryMessage.GetReplicas;
import org.uitto.internal.registry.RegistryMessage.NodeReport;
import org.uitto.internal.registry.RegistryMessage.NodeState;
import org.uitto.internal.registry.RegistryMessage.Ping;
import org.uitto.internal.registry.RegistryMessage.Replicas;
import org.uitto.internal.registry.RegistryMessage.Update;
import org.uitto.internal.registry.RegistryMessage.Updated;
import org.uitto.internal.registry.ReplicaSummary;
import org.uitto.internal.registry.ReplicaSummary.Phase;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.GroupId;
import org.uitto.log.Lineage;
import org.uitto.log.NodeId;
import org.uitto.node.ReplicaAddress;
import org.uitto.tls.internal.operator.OperatorAccess;

/**
 * Pings all other nodes, merges their registries, and runs the {@link Coordinator} if this node has precedence. One per node.
 *
 * <p>It trusts only replies from addresses that it has chosen, and updates from operators. So a client cannot announce itself as a node.
 */
public final class NodeMonitor extends AbstractBehavior<Object> {
    /** Half of the smallest frame that Artery supports. */
    private static final int PAGE_BYTES = 16 << 10;

    private static final int SUMMARY_BYTES = 32;
    private static final int MAX_HISTORIES = 1_000;

    private record Task(Runnable action) implements NoSerializationVerificationNeeded, DeadLetterSuppression {}

    private final NodeEnvironment environment;
    private final UittoSettings settings;
    private final NodeId self;
    private final LocalReplicaRunner hosting;
    private final NodeRegistry registry;
    private final RegistryClient client;
    private final Executor actor;
    private final FailureDetector detector;
    private final Coordinator coordinator;
    private final Set<String> registering = new HashSet<>();
    private CompletableFuture<Boolean> capacityCheck = CompletableFuture.completedFuture(false);
    private NodeState state = new NodeState(Long.MAX_VALUE, false, true, false, 0);

    private NodeMonitor(
            ActorContext<Object> context,
            NodeEnvironment environment,
            LocalReplicaRunner hosting,
            RegistryClient client,
            Balancing balancing) {
        super(context);
        ActorRef<Object> mailbox = context.getSelf();
        this.environment = environment;
        this.settings = environment.settings();
        this.self = settings.node().orElseThrow();
        this.hosting = hosting;
        this.registry = environment.registry();
        this.client = client;
        this.actor = action -> mailbox.tell(new Task(action));
        this.detector = new FailureDetector(settings.repair());
        this.coordinator = new Coordinator(environment, registry, client, detector, balancing, actor);
    }

    /** Starts the monitor of a node, or the periodic refresh of a client's registry. */
    public static void start(
            NodeEnvironment environment, LocalReplicaRunner hosting, RegistryClient client, Balancing balancing) {
        UittoSettings settings = environment.settings();
        if (!settings.repair().monitorsNodes()) {
            return;
        }
        Duration interval = settings.repair().interval();
        environment.spawnService(
                Behaviors.<Object>setup(context -> Behaviors.withTimers(timers -> {
                    if (settings.node().isEmpty()) {
                        timers.startTimerWithFixedDelay(
                                Task.class, new Task(client::refresh), interval, settings.memberRefreshInterval());
                        return Behaviors.receive(Object.class)
                                .onMessage(Task.class, task -> run(task.action()))
                                .build();
                    }
                    NodeMonitor monitor = new NodeMonitor(context, environment, hosting, client, balancing);
                    timers.startTimerWithFixedDelay(Task.class, new Task(monitor::onRound), interval);
                    return monitor;
                })),
                RegistryMessage.ACTOR);
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(Task.class, task -> run(task.action()))
                .onMessage(Ping.class, ping -> run(() -> ping.replyTo().tell(report(ping.fingerprint()))))
                .onMessage(Update.class, update -> run(() -> onUpdate(update)))
                .onMessage(
                        GetReplicas.class,
                        request -> run(() -> request.replyTo().tell(page(request.after()))))
                .build();
    }

    private static Behavior<Object> run(Runnable action) {
        action.run();
        return Behaviors.same();
    }

    private void onRound() {
        if (registry.isLoaded() && hosting.protocolVersion() != NodeCensus.NO_VERSION) {
            List<ReplicaSummary> replicas = replicas(Optional.empty()).toList();
            updateState(replicas);
            detector.onRound();
            detector.onReport(report(registry.fingerprint()));
            pingAll(replicas);
            updateInventory();
            if (first().orElseThrow().node().equals(self)) {
                coordinator.onRound();
            }
        }
        NodeReport own = report(registry.fingerprint());
        registry.publish(own.status(registry.value(), own.responsive()));
    }

    private void updateInventory() {
        registry.inventory().openIfNeeded(self, props -> environment.spawn(props, "uitto-inventory"));
        registry.inventory()
                .onRound(
                        self,
                        detector.reports().collect(Collectors.toMap(NodeReport::node, NodeReport::state)),
                        client,
                        actor);
    }

    /** A capacity check that takes longer than a round, as on a hanging disk, counts as failed. So does one of a node with a halted replica. */
    private void updateState(List<ReplicaSummary> replicas) {
        boolean isEnabled = settings.repair().isEnabled();
        long startedAtMillis =
                state.startedAtMillis() == Long.MAX_VALUE ? environment.clock().millis() : state.startedAtMillis();
        long hash = replicas.stream()
                .mapToLong(replica -> Objects.hash(
                        replica.group(),
                        replica.phase().name(),
                        replica.term(),
                        replica.led().toString()))
                .reduce(0, (all, one) -> 31 * all + one);
        boolean hasCapacity = capacityCheck.getNow(false)
                && replicas.stream().map(ReplicaSummary::group).noneMatch(registry.replicas()::isHalted);
        state = new NodeState(startedAtMillis, isEnabled, registry.replicas().mayVote(), hasCapacity, hash);
        if (isEnabled && capacityCheck.isDone()) {
            capacityCheck = CompletableFuture.supplyAsync(
                            environment::hasCapacity,
                            environment.system().dispatchers().lookup(DispatcherSelector.blocking()))
                    .exceptionally(_ -> false);
        }
    }

    private Optional<NodeReport> first() {
        return detector.reports().min(NodeReport.PRECEDENCE);
    }

    private NodeReport report(long knownFingerprint) {
        Optional<NodeReport> other = first().filter(report -> !report.node().equals(self));
        return new NodeReport(
                self,
                state,
                Stream.concat(Stream.of(self), detector.reports().map(NodeReport::node))
                        .distinct()
                        .toList(),
                other.map(NodeReport::node).orElse(self),
                other.map(NodeReport::activity).orElse(coordinator.activity()),
                knownFingerprint == registry.fingerprint() ? Optional.empty() : Optional.of(registry.value()));
    }

    private void pingAll(List<ReplicaSummary> replicas) {
        Map<NodeId, String> members = new TreeMap<>();
        replicas.stream()
                .flatMap(replica -> replica.led().stream())
                .forEach(led -> led.members()
                        .forEach((node, member) -> member.contact()
                                .flatMap(ReplicaAddress::parse)
                                .ifPresent(address ->
                                        members.put(node, address.contact().toString()))));
        remember(members);
        Set<String> addresses = new TreeSet<>(registry.contacts());
        addresses.addAll(settings.contacts()); // A forgotten node may have returned while this one was down.
        addresses.addAll(members.values());
        registry.value().current().forEach(node -> addresses.add(node.address()));
        addresses.remove(settings.self().orElseThrow().toString());
        for (String address : addresses) {
            boolean isTrusted =
                    members.containsValue(address) || settings.contacts().contains(address);
            client.ping(address, registry.fingerprint(), RegistryClient.TIMEOUT)
                    .thenAccept(reply -> hosting.clusterNameCheck()
                            .ifAdmitted(address, () -> actor.execute(() -> onReply(address, isTrusted, reply))));
        }
    }

    /** Adds the {@code members} of the groups that this node leads and, if it leads any, the nodes in {@code uitto.members}. Some may never reply. */
    private void remember(Map<NodeId, String> members) {
        Map<NodeId, String> named = new TreeMap<>(members);
        if (!members.isEmpty()) {
            settings.members().contacts().forEach((node, contact) -> named.putIfAbsent(node, contact.toString()));
        }
        named.forEach((node, address) -> {
            NodeRecord known = registry.value().nodes().get(node);
            if (known == null) {
                registry.merge(Registry.of(new NodeRecord(
                        node,
                        address,
                        Optional.empty(),
                        settings.members().contactOf(node).isPresent(),
                        false,
                        false,
                        0)));
            } else if (known.isForgotten() && members.containsKey(node)) {
                registry.merge(Registry.of(known.next(false)));
            }
        });
    }

    /** Ignores an unknown node at a remembered address, which may have passed to another cluster. */
    private void onReply(String address, boolean isTrusted, Optional<NodeReport> reply) {
        List<NodeId> expected = registry.value()
                .current()
                .filter(node -> node.address().equals(address))
                .map(NodeRecord::id)
                .toList();
        if (reply.isEmpty()) {
            expected.forEach(detector::onSignOfLife);
        }
        reply.filter(report -> !report.node().equals(self) && (isTrusted || expected.contains(report.node())))
                .ifPresent(report -> {
                    detector.onReport(report);
                    report.registry().ifPresent(theirs -> {
                        registry.merge(theirs);
                        registerAt(address, theirs);
                    });
                });
    }

    /** A node without an operator's certificate does not try. The others learn of it when an operator adds it to a group. */
    private void registerAt(String address, Registry theirs) {
        NodeRecord own = Objects.requireNonNull(registry.value().nodes().get(self));
        boolean isAuthorized =
                state.isEnabled() || !OperatorAccess.get(environment.system()).isRequired();
        if (isAuthorized
                && !hosting.running().isEmpty()
                && !own.equals(theirs.nodes().get(self))
                && registering.add(address)) {
            List<Integer> histories = registry
                    .replicas()
                    .histories(hosting.running().keySet())
                    .stream()
                    .limit(MAX_HISTORIES)
                    .toList();
            client.update(address, Registry.of(own), histories, RegistryClient.TIMEOUT)
                    .thenAcceptAsync(
                            refusal -> {
                                registering.remove(address);
                                refusal.filter(_ -> state.isEnabled())
                                        .ifPresent(reason -> environment
                                                .log()
                                                .info(
                                                        "Node {} has not registered at {} yet: {}",
                                                        self,
                                                        address,
                                                        reason));
                            },
                            actor);
        }
    }

    private void onUpdate(Update update) {
        Optional<String> refusal =
                OperatorAccess.get(environment.system()).refusal(update).or(() -> refusalOf(update.histories()));
        if (refusal.isEmpty()) {
            registry.update(update.change());
            update.change().decisions().stream()
                    .reduce((_, later) -> later)
                    .ifPresent(decision -> environment.placementLog().info("Placement decision: {}", decision.text()));
        }
        update.replyTo().tell(new Updated(refusal));
    }

    /** A node from before a restore or a rebuild still has this address in its settings. If it were remembered, proxies would find its groups. */
    private Optional<String> refusalOf(List<Integer> histories) {
        Set<Integer> own = new HashSet<>(registry.replicas().histories());
        own.remove(Lineage.NO_ID);
        return histories.isEmpty() || !Collections.disjoint(own, histories)
                ? Optional.empty()
                : Optional.of("it has data, and none of it is from a history of node " + self);
    }

    private Stream<ReplicaSummary> replicas(Optional<GroupId> after) {
        Set<GroupId> listed = hosting.listed().keySet();
        return after.map(last -> hosting.running().tailMap(last)).orElse(hosting.running()).keySet().stream()
                .filter(group -> !after.equals(Optional.of(group)))
                .map(group -> listed.contains(group) ? summaryOf(group) : ReplicaSummary.of(group, Phase.SPLITTING));
    }

    private ReplicaSummary summaryOf(GroupId group) {
        ReplicaSummary summary = registry.replicas().summaryOf(group);
        return summary.phase() == Phase.EMPTY && registry.inventory().excludesAll(self, group)
                ? ReplicaSummary.ofNew(group)
                : summary;
    }

    private Replicas page(Optional<GroupId> after) {
        List<ReplicaSummary> page = new ArrayList<>();
        Iterator<ReplicaSummary> rest = replicas(after).iterator();
        for (int bytes = 0; bytes < PAGE_BYTES && rest.hasNext(); ) {
            ReplicaSummary next = rest.next();
            page.add(next);
            bytes += SUMMARY_BYTES
                    + next.group().value().length()
                    + next.led().map(led -> led.toBytes().length).orElse(0);
        }
        return new Replicas(page, rest.hasNext());
    }
}
