package org.uitto;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.pattern.AskTimeoutException;
import org.uitto.access.Connections;
import org.uitto.backup.Backups;
import org.uitto.balance.Balancing;
import org.uitto.balance.ClusterNodes;
import org.uitto.internal.admin.AdminClient;
import org.uitto.internal.admin.DeploymentCheck;
import org.uitto.internal.admin.ErasureQuery;
import org.uitto.internal.admin.KnownNonMembership;
import org.uitto.internal.admin.LeaderSearch;
import org.uitto.internal.admin.LeadershipEligibility;
import org.uitto.internal.admin.LeadershipTransferOperation;
import org.uitto.internal.admin.MembershipOperation;
import org.uitto.internal.admin.NodeReplicas;
import org.uitto.internal.admin.ReadinessCheck;
import org.uitto.internal.admin.RemoteSplitGroups;
import org.uitto.internal.admin.SplitChecks;
import org.uitto.internal.census.CensusScope;
import org.uitto.internal.census.CensusTaker;
import org.uitto.internal.hosting.BackupClusterClient;
import org.uitto.internal.hosting.LocalReplicaRunner;
import org.uitto.internal.hosting.NodeEnvironment;
import org.uitto.internal.hosting.TypeLookup;
import org.uitto.internal.registry.NodeRegistry;
import org.uitto.internal.registry.RegistryClient;
import org.uitto.internal.repair.NodeRetirement;
import org.uitto.internal.retirement.RetirementOperation;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.node.Contact;
import org.uitto.recovery.Recovery;
import org.uitto.replicated.ErasureStatus;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.Retirement;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.protocol.OverloadCounters;
import org.uitto.replicated.internal.protocol.ReplicaInput.TakeSnapshot;
import org.uitto.replicated.internal.proxy.UndeliveredCommands;
import org.uitto.replicated.internal.tracing.CommandTracer;
import org.uitto.replicated.internal.tracing.CommandTracing;
import org.uitto.text.internal.Durations;
import org.uitto.tls.Certificates;
import org.uitto.tls.internal.operator.OperatorLogins;

/**
 * The admin API of a cluster, usable from any actor system that can reach it; obtained from {@link Raft#operations()}.
 * The command-line tool is built on it. Nodes with {@code uitto.remoting.require-operator-certificate} refuse backups,
 * membership changes and recovery unless this system has an operator's TLS certificate. Thread-safe.
 *
 * <p>An entity type in a shared log has no Raft group of its own. A method that gets the name of its group, such as
 * {@code entities-Order}, acts on the log.
 */
public final class Operations {
    private final ActorSystem<?> system;
    private final UittoSettings settings;
    private final NodeRegistry registry;
    private final RegistryClient nodes;
    private final LocalReplicaRunner hosting;
    private final ProtocolEventPublisher tap;
    private final AdminClient adminClient;
    private final LeaderSearch search;
    private final DurableMessages messages;
    private final AtomicLong watches = new AtomicLong();
    private final BackupClusterClient backupAdapter;
    private final SplitChecks splitChecks;
    private final DeploymentCheck deployment;
    private final KnownNonMembership nonMembership;
    private final AtomicBoolean hasBeenReady = new AtomicBoolean();

    Operations(
            NodeEnvironment environment,
            RegistryClient nodes,
            LocalReplicaRunner hosting,
            ProtocolEventPublisher tap,
            AdminClient adminClient,
            LeaderSearch search,
            DurableMessages messages,
            BackupClusterClient backupAdapter) {
        this.system = environment.system();
        this.settings = environment.settings();
        this.registry = environment.registry();
        this.nodes = nodes;
        this.hosting = hosting;
        this.tap = tap;
        this.adminClient = adminClient;
        this.search = search;
        this.messages = messages;
        this.backupAdapter = backupAdapter;
        this.deployment = new DeploymentCheck(adminClient, backupAdapter::contactsOf);
        this.nonMembership = new KnownNonMembership(registry::contacts, nodes::ledGroups);
        this.splitChecks = new SplitChecks(new RemoteSplitGroups(
                system, adminClient, search, hosting.running(), hosting.fences(), registry.replicas()::mayBeMember));
    }

    /** Returns the API that lists, retries and discards durable messages. */
    public DurableMessages messages() {
        return messages;
    }

    /** Returns the API for online backups of replicated actors. */
    public Backups backups() {
        return new Backups(system, backupAdapter);
    }

    /** Returns the API for disaster recovery after a group has permanently lost its quorum. */
    public Recovery recovery() {
        return new Recovery(system, backupAdapter);
    }

    /**
     * Returns the API that rebalances replicas and leaders across nodes, for example after adding nodes or before
     * removing them.
     */
    public Balancing balancing() {
        return new Balancing(system, new BalancerClusterClient(this));
    }

    /** Returns the API that lists the nodes and their zones, and controls automatic repair and balancing. */
    public ClusterNodes nodes() {
        return nodes;
    }

    /**
     * Moves all replicas off nodes, which may be down, and removes these from the cluster. Each group keeps its number of voters. If the call is
     * interrupted, the nodes stay retiring and receive no replicas; call it again. A retired node joins again when it is restarted.
     *
     * @param timeout the timeout for a node's reply
     * @param wait the time after which no further move is started, and the call fails
     * @param progress receives a line of text for each move and each reason to wait
     * @return completes when the nodes can be stopped. Fails with an {@link IllegalStateException} if a group would lose voters or its quorum, if
     *     a running node may store groups that it does not run, or if the caller is no operator
     */
    public CompletionStage<Done> retireNodes(
            Set<NodeId> leaving, Duration timeout, Duration wait, Consumer<String> progress) {
        return new NodeRetirement(system, nodes, adminClient, balancing(), leaving, timeout, progress).start(wait);
    }

    /** Lets nodes receive replicas again after {@link #retireNodes} was interrupted. Fails with an {@link IllegalStateException} if one is not retiring. */
    public CompletionStage<Done> cancelNodeRetirement(Set<NodeId> retiring, Duration timeout) {
        return nodes.cancelRetirement(retiring, timeout);
    }

    /**
     * Reports which members of a group have yet to remove erased entities from their disks. {@code EntityErasure} does this for
     * an entity type.
     *
     * @param entityId the entity; empty for all that were erased so far
     * @param timeout the timeout of each of a few rounds of requests; a member that does not reply in time is outstanding
     * @return fails with a {@link java.util.concurrent.TimeoutException} if the group has no leader
     */
    public CompletionStage<ErasureStatus> erasureStatus(String name, Optional<String> entityId, Duration timeout) {
        return onGroupOf(name, group -> erasureStatus(name, group, entityId, timeout));
    }

    private CompletionStage<ErasureStatus> erasureStatus(
            String name, GroupId group, Optional<String> entityId, Duration timeout) {
        Optional<String> key =
                group.value().equals(name) ? entityId : Optional.of(InPart.keyOf(name, entityId.orElse(null)));
        return nodes.possibleHolders(timeout).thenCompose(all -> {
            ErasureQuery query = new ErasureQuery(adminClient, search, group, key.orElse(""), all, timeout);
            return hosting.eventPages(group).committedIndex().thenCompose(query::run);
        });
    }

    /**
     * Returns what {@link #retire} would delete, without changing anything. Fails as that does.
     *
     * @param timeout the timeout of each of a few rounds of requests
     */
    public CompletionStage<Retirement> planRetirement(String name, Duration timeout) {
        return retirement(name, timeout).plan();
    }

    /**
     * Permanently deletes an entity type or an actor that no node hosts any more: its data on all nodes, and the durable messages that wait
     * for it. The other groups forget it, so that erasures no longer wait for it. After a failure, call it again until it succeeds.
     *
     * @param name the name of the actor, or {@code EntityTypeKey.group()}
     * @param timeout the timeout of each of a few rounds of requests, one of which lasts until the nodes have deleted their data
     * @return what was deleted; fails with an {@link IllegalStateException} if a node hosts it or does not reply,
     *     or if another group has no leader
     * @throws IllegalArgumentException if {@code name} is a later group of an entity type
     */
    public CompletionStage<Retirement> retire(String name, Duration timeout) {
        return retirement(name, timeout).run();
    }

    private RetirementOperation retirement(String name, Duration timeout) {
        return new RetirementOperation(
                system,
                nodes,
                search,
                messages::proxyOf,
                (log, id) -> erasureStatus(
                        log.value(), Optional.of(id), Collections.min(List.of(timeout, Duration.ofSeconds(2)))),
                new GroupId(name),
                timeout);
    }

    /**
     * Lists the groups of which the node at {@code contact} runs a replica, sorted by name.
     *
     * @param contact the node's address, {@code host:port}
     * @return fails with a {@link java.util.concurrent.TimeoutException} if the node does not reply in time
     * @throws IllegalArgumentException if {@code contact} is not a valid address
     */
    public CompletionStage<List<GroupId>> groups(String contact, Duration timeout) {
        return adminClient.groups(contact, timeout);
    }

    /**
     * Returns the addresses ({@code host:port}) of all configured members and contact points, and of this node if it
     * has one. Nodes that have joined the cluster since are added, and those that it has forgotten are left out.
     */
    public List<String> contacts() {
        return registry.contacts();
    }

    /** Returns the number of voters below which a group is reported: the setting {@code uitto.expected-voters}, with {@code auto} resolved. */
    public int expectedVoters() {
        return settings.expectedVoters().orElse(Math.min(3, settings.contacts().size()));
    }

    /**
     * Returns this actor system's connection security settings: encryption and authentication. Its peers must use the
     * same.
     */
    public Connections connections() {
        return Connections.of(system.settings().config());
    }

    /**
     * Returns the state of this actor system's TLS certificates: when they expire, and why a certificate was rejected.
     */
    public Certificates certificates() {
        return Certificates.of(Adapter.toClassic(system));
    }

    /**
     * Requests the status of the replica of {@code name} at {@code contact}, including a checksum of its state.
     * Computing the checksum takes as long as serializing the whole state; the replica keeps running meanwhile.
     *
     * @param contact the node's address, {@code host:port}
     * @return fails with a {@link java.util.concurrent.TimeoutException} if the replica does not reply in time
     * @throws IllegalArgumentException if {@code contact} is not a valid address
     */
    public CompletionStage<ReplicaStatus> status(String name, String contact, Duration timeout) {
        return onGroupOf(name, group -> adminClient.status(group, contact, true, timeout));
    }

    /**
     * Requests the status of this node in each of its groups.
     *
     * @param timeout the timeout for each group
     */
    public CompletionStage<NodeStatus> statuses(Duration timeout) {
        return localReplicas(timeout).thenApply(Operations::nodeStatus);
    }

    private CompletionStage<NodeReplicas> localReplicas(Duration timeout) {
        return adminClient.local(hosting.listed().keySet(), hosting.running(), timeout);
    }

    /**
     * Requests the status of the node at {@code contact} in each of its groups.
     *
     * @param contact the node's address, {@code host:port}
     * @param timeout the timeout for listing the groups, and then for each group
     * @return fails with a {@link java.util.concurrent.TimeoutException} if the node does not reply in time
     * @throws IllegalArgumentException if {@code contact} is not a valid address
     */
    public CompletionStage<NodeStatus> statuses(String contact, Duration timeout) {
        return census().node(contact, CensusScope.STARTED, timeout)
                .thenCompose(node -> node.isResponsive()
                        ? completedFuture(new NodeStatus(node.statuses(), node.unresponsiveGroups()))
                        : failedFuture(new AskTimeoutException(
                                node.others().reason().describe(contact) + " within " + Durations.format(timeout))));
    }

    /**
     * Returns, by replicated actor name, how many commands this actor system has rejected because of overload since it
     * started. Counts rejections by both its leaders and its proxies.
     */
    public Map<String, Long> overloads() {
        return OverloadCounters.in(system);
    }

    /**
     * Returns how many commands that were sent with {@code tell} have failed in this actor system since it started: they were rejected or
     * given up, or their outcome is unknown. Each is also published as a dead letter.
     */
    public long undeliveredCommands() {
        return UndeliveredCommands.get(system).count();
    }

    /**
     * Checks whether this node is ready, as an orchestrator does before it restarts the next node. Queries the leaders
     * of this node's groups for its replication lag.
     *
     * @param timeout the timeout of each of two requests; a missing reply makes the node not ready
     */
    public CompletionStage<Readiness> readiness(Duration timeout) {
        ReadinessCheck check = new ReadinessCheck(
                adminClient,
                deployment,
                nonMembership,
                backupAdapter::contactsOf,
                node -> Optional.ofNullable(settings.members().contacts().get(node))
                        .map(Contact::toString),
                () -> hosting.listed().keySet(),
                registry.replicas()::recoveredIndexOf,
                settings.repair().isEnabled(),
                !hasBeenReady.get(),
                timeout);
        Function<List<ReplicaStatus>, List<String>> placementObstacles =
                hosting.placement().obstacles();
        return localReplicas(timeout)
                .thenCompose(own -> check.of(own)
                        .thenApply(reasons -> Stream.of(
                                        hosting.clusterNameCheck().refusals(),
                                        hosting.bootstrapRefusal().stream()
                                                .map(reason -> reason + ".")
                                                .toList(),
                                        placementObstacles.apply(hasBeenReady.get() ? List.of() : own.statuses()),
                                        reasons)
                                .flatMap(List::stream)
                                .toList()))
                .thenApply(reasons -> {
                    hasBeenReady.compareAndSet(false, reasons.isEmpty());
                    return new Readiness(reasons);
                });
    }

    /**
     * Sends {@code listener} the status of this node in each of its groups, now and after every change, until the
     * listener terminates.
     *
     * @param interval how often to poll for index changes; changes of role, term and leader are reported immediately
     */
    public void watch(Duration interval, ActorRef<? super StatusChange> listener) {
        system.systemActorOf(
                StatusWatcher.create(hosting::listed, interval, listener),
                "uitto-watch-" + watches.incrementAndGet(),
                DispatcherSelector.fromConfig(settings.raftDispatcher()));
    }

    /**
     * Subscribes {@code listener} to this node's protocol events: roles, votes, indexes and every Raft message.
     * Intended for tools that visualize the protocol; has no cost without listeners.
     *
     * @param listener called synchronously and concurrently on the groups' threads, so it must be quick and must not
     *     block; it is unsubscribed if it throws
     * @return an action that unsubscribes the listener
     */
    public Runnable tap(Consumer<? super ProtocolEvent> listener) {
        return tap.add(listener);
    }

    /**
     * Like {@link #tap}, but reports only roles and indexes ({@link RoleChanged} and {@link ProtocolEvent.LogMoved}),
     * so it has no per-message cost.
     *
     * @return an action that unsubscribes the listener
     */
    public Runnable tapProgress(Consumer<? super ProtocolEvent> listener) {
        return tap.addProgressListener(listener);
    }

    /**
     * Installs {@code tracer} for the commands that this actor system sends and that its leaders handle. Called by
     * {@code org.uitto.tracing.UittoTracing}.
     *
     * @return an action that uninstalls the tracer
     * @throws IllegalStateException if another tracer is installed
     * @hidden
     */
    @InternalApi
    public Runnable follow(CommandTracer tracer) {
        return CommandTracing.install(system, tracer);
    }

    /**
     * Transfers leadership of {@code name} to another node, for example before maintenance (thesis §3.10). Commands are
     * delayed by a few round trips; none is lost. A node does this automatically during Pekko's coordinated shutdown.
     *
     * <p>If a transfer is already in progress, the call returns its outcome, or is refused if that transfer has a
     * different target. Repeated calls therefore never delay commands for longer than one attempt.
     *
     * @param target the new leader; empty for the node that can take over soonest
     * @param timeout the timeout of each of two requests: finding the leader, and the transfer
     * @return the outcome, at most the maximum election timeout after the transfer started;
     *     {@link TransferOutcome.Result#NOT_LEADER} if no leader is found; fails with a
     *     {@link java.util.concurrent.TimeoutException} if the leader does not reply in time
     */
    public CompletionStage<TransferOutcome> transferLeadership(String name, Optional<NodeId> target, Duration timeout) {
        return onGroupOf(
                name, group -> new LeadershipTransferOperation(adminClient, search, group, target, timeout).run());
    }

    /**
     * Requests the leadership of a group, if this node is a healthy voter, and returns whether it has. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public CompletionStage<Boolean> takeLeadershipIfAble(String name, Duration timeout) {
        return statuses(timeout)
                .thenCompose(own -> own.groups().stream()
                        .filter(replica -> LeadershipEligibility.canLead(replica, name))
                        .findFirst()
                        .map(replica -> takeLeadership(replica, timeout))
                        .orElseGet(() -> CompletableFuture.completedFuture(false)));
    }

    private CompletionStage<Boolean> takeLeadership(ReplicaStatus own, Duration timeout) {
        GroupId group = own.group().group();
        return LeadershipEligibility.wouldKeep(own, search, timeout)
                .thenCompose(wouldKeep -> wouldKeep
                        ? transferLeadership(
                                        group.value(), Optional.of(own.group().node()), timeout)
                                .thenApply(_ -> true)
                        : CompletableFuture.completedFuture(false));
    }

    /**
     * Changes the members of {@code name}, any number of nodes at once, using joint consensus (paper §6). A new node
     * must be running and must have started the actor; it needs only contact points, and catches up with the log before
     * it can vote. The actor stays available, and the group completes a started change on its own.
     *
     * @param change for example {@code MembershipChange.NONE.adding(new NodeId("d"),
     *     Member.at("10.0.0.4:7351")).removing(a)}
     * @param timeout how long to wait for completion; while another change is in progress, this one is retried
     * @return the outcome; the cases in {@link MembershipOutcome.Result} never complete it exceptionally. After
     *     {@link MembershipOutcome.Result#DONE}, removed nodes may be stopped permanently
     * @throws IllegalArgumentException if an address in {@code change} is not of the form {@code host:port}
     */
    public CompletionStage<MembershipOutcome> changeMembers(String name, MembershipChange change, Duration timeout) {
        return onGroupOf(
                name,
                group ->
                        MembershipOperation.run(system, adminClient, search, group, Optional.empty(), change, timeout));
    }

    /** Changes the members only if the voters are still {@code voters}, for which the change was planned. */
    CompletionStage<MembershipOutcome> changeMembers(
            String name, Set<NodeId> voters, MembershipChange change, Duration timeout) {
        return MembershipOperation.run(
                system, adminClient, search, new GroupId(name), Optional.of(voters), change, timeout);
    }

    /**
     * Makes the replica of {@code name} at {@code contact} take a snapshot now and compact its log as far as retention
     * allows. Replicas also do this automatically as their logs grow.
     *
     * @param contact the node's address, {@code host:port}
     * @param timeout how long to wait until the snapshot is durable; the snapshot continues after a timeout
     * @return fails with a {@link java.util.concurrent.TimeoutException} if the replica does not reply in time
     * @throws IllegalArgumentException if {@code contact} is not a valid address
     */
    public CompletionStage<SnapshotOutcome> takeSnapshot(String name, String contact, Duration timeout) {
        return onGroupOf(
                name, group -> adminClient.ask(group, contact, SnapshotOutcome.class, TakeSnapshot::new, timeout));
    }

    private <T> CompletionStage<T> onGroupOf(String name, Function<GroupId, CompletionStage<T>> operation) {
        return hosting.lookup().onGroupOf(new GroupId(name), operation);
    }

    /**
     * Returns the means to find the types of shared logs. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public TypeLookup types() {
        return hosting.lookup();
    }

    /**
     * Returns the means to take a census of the cluster. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public CensusTaker census() {
        return adminClient.census();
    }

    /**
     * Returns this system's logins as an operator. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public OperatorLogins logins() {
        return adminClient.logins();
    }

    /**
     * Returns the checks that the split of an entity group needs. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public SplitChecks splitChecks() {
        return splitChecks;
    }

    /**
     * Leaves a group out of this node's status, readiness and metrics until {@code isInUse} completes. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public void hideUntil(String name, CompletionStage<?> isInUse) {
        hosting.hideUntil(new GroupId(name), isInUse);
    }

    private static NodeStatus nodeStatus(NodeReplicas replicas) {
        return new NodeStatus(replicas.statuses(), replicas.unresponsive());
    }
}
