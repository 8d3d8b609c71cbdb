package org.uitto.internal.hosting;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.backup.internal.source.BackupSource;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.history.EventPage;
import org.uitto.internal.admin.AdminClient;
import org.uitto.internal.logging.ClusterEventLog;
import org.uitto.internal.logging.GroupMdc;
import org.uitto.internal.logging.RoleChange;
import org.uitto.internal.logging.RoleChangePublisher;
import org.uitto.internal.placement.LeaderMover;
import org.uitto.internal.placement.LeaderPlacement;
import org.uitto.internal.settings.EventSettings;
import org.uitto.internal.settings.PersistencePluginStarter;
import org.uitto.internal.settings.SettingException;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.kryo.KryoCodec;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.node.ArteryTransport;
import org.uitto.node.ClusterClock;
import org.uitto.node.Contact;
import org.uitto.node.GroupContacts;
import org.uitto.node.GroupDirectory;
import org.uitto.node.Members;
import org.uitto.node.NodeHub;
import org.uitto.node.NodeHub.HubSetup;
import org.uitto.node.ReplicaAddress;
import org.uitto.pieces.PatientAsk;
import org.uitto.recovery.internal.RecoveryAgent;
import org.uitto.recovery.internal.RecoveryAgent.AgentSetup;
import org.uitto.replicated.PersistentBehavior;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.BehaviorSerializabilityCheck;
import org.uitto.replicated.internal.divergence.ComparisonBudget;
import org.uitto.replicated.internal.divergence.ConsistencyCheckSetup;
import org.uitto.replicated.internal.events.EventPageSource;
import org.uitto.replicated.internal.events.EventRetention;
import org.uitto.replicated.internal.events.LocalFirstEventPages;
import org.uitto.replicated.internal.events.LocalFirstEventPages.PagesSetup;
import org.uitto.replicated.internal.machine.StateMachineDefinition;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.proxy.KnownAddresses;
import org.uitto.replicated.internal.replica.Replica;
import org.uitto.replicated.internal.replica.ReplicaSetup;
import org.uitto.role.internal.AgreedProtocolVersion;
import org.uitto.role.internal.EventHistoryLossCheck;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftSetup;
import org.uitto.role.internal.RoleObserver;
import org.uitto.role.internal.StartPermitter;
import org.uitto.role.internal.StateMachineNotification;

/**
 * Runs this node's replicas: owns the components that they share, assembles each replica, and restarts failed ones.
 * Runs nothing on a system that is not a member.
 */
public final class LocalReplicaRunner {
    /** Receives the protocol events of this node's replicas, on their threads. */
    public interface Listener {
        void onRoleChange(RoleChange change);

        /** Returns the observer for one start of a replica. */
        RoleObserver observer(GroupId group, NodeId self);
    }

    /**
     * The time for which a node with a gap in its event history searches for a node that has the events, before it logs a warning.
     * With a limited retention period, it then continues without them.
     */
    private static final Duration EVENT_SEARCH_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration REPLICA_ASK_TIMEOUT = Duration.ofSeconds(10);

    private final ActorSystem<?> system;
    private final UittoSettings settings;
    private final AdminClient admin;
    private final CriticalActorWatcher criticalActors;
    private final Function<GroupId, KnownAddresses> contactsOf;
    private final Listener listener;
    private final Map<GroupId, NodeId> preferredNodes = new ConcurrentHashMap<>();
    private final Map<GroupId, Integer> leaderRotation = new ConcurrentHashMap<>();
    private final Map<GroupId, GroupContacts> localContacts = new ConcurrentHashMap<>();
    private final Set<GroupId> awaitingStartPermit = ConcurrentHashMap.newKeySet();

    /** The groups whose events are retained when the log is compacted. */
    private final Set<GroupId> retaining = ConcurrentHashMap.newKeySet();

    private final Map<String, GroupId> byPersistenceId = new ConcurrentHashMap<>();
    private final Set<Class<?>> checkedBehaviors = ConcurrentHashMap.newKeySet();
    private final HostedGroups hosted;
    private final ClusterVersion clusterVersion;
    private final ReplicaSupervisor supervisor;
    private final Optional<ActorRef<NodeHub.Message>> hub;
    private final Optional<ActorRef<StartPermitter.Message>> startPermitter;
    private final PluginWatcher pluginWatcher;
    private final ComparisonBudget comparisons;
    private final ClusterEventLog clusterLog;
    private final long startedAtNanos = System.nanoTime();
    private boolean isDataPrepared;

    /**
     * Creates an instance without replicas.
     *
     * @param contactsOf the known candidate addresses of a group's replicas
     * @param listener receives the protocol events of the replicas
     */
    public LocalReplicaRunner(
            ActorSystem<?> system,
            UittoSettings settings,
            AdminClient admin,
            CriticalActorWatcher criticalActors,
            Function<GroupId, KnownAddresses> contactsOf,
            Listener listener) {
        this.system = system;
        this.settings = settings;
        this.admin = admin;
        this.criticalActors = criticalActors;
        this.contactsOf = contactsOf;
        this.listener = listener;
        this.comparisons = new ComparisonBudget(
                settings.comparisonInterval(), settings.raft().quiesceAfter(), System::nanoTime);
        this.pluginWatcher = new PluginWatcher(system, criticalActors);
        this.clusterLog = new ClusterEventLog(system, settings.raft().electionTimeoutMax());
        this.hub = settings.self().map(this::newHub).map(criticalActors::add);
        this.startPermitter = settings.self()
                .map(self -> system.systemActorOf(
                        StartPermitter.create(
                                settings.raft().electionTimeoutMax().multipliedBy(4), System::nanoTime),
                        "uitto-turns",
                        raftProps()))
                .map(criticalActors::add);
        this.hosted = new HostedGroups(
                system,
                DispatcherSelector.fromConfig(settings.replicaDispatcher()),
                settings.raft().electionTimeoutMax(),
                criticalActors,
                this::onReplicaTerminated,
                raft -> startPermitter.ifPresent(order -> order.tell(new StartPermitter.ClientWaiting(raft))));
        this.clusterVersion = new ClusterVersion(
                this::openVersionStore, () -> hosted.running().keySet(), awaitingStartPermit::contains);
        this.supervisor = new ReplicaSupervisor(system, hosted, criticalActors, this::start);
        settings.node().ifPresent(self -> {
            criticalActors.add(system.systemActorOf(
                    GroupDirectory.create(
                            () -> hosted.listed().keySet(),
                            () -> OptionalInt.of(clusterVersion.orElse(ProtocolVersion.PRESENT))),
                    Members.GROUPS,
                    raftProps()));
            criticalActors.add(system.systemActorOf(
                    BackupSource.create(
                            group -> Optional.ofNullable(hosted.running().get(group))
                                    .map(ActorRef::path),
                            this::stateError,
                            this::retainedEvents),
                    BackupSource.NAME,
                    raftProps()));
            criticalActors.add(system.systemActorOf(
                    RecoveryAgent.create(new AgentSetup(self, this::whileStopped, this::commitIndex)),
                    RecoveryAgent.NAME,
                    raftProps()));
            startMover();
        });
    }

    private CompletionStage<Long> commitIndex(GroupId group) {
        ActorRef<ReplicaInput> replica = hosted.running().get(group);
        return replica == null
                ? CompletableFuture.completedFuture(0L)
                : CompletionStageConverter.of(
                                system,
                                AskPattern.<ReplicaInput, ReplicaStatus>ask(
                                        replica,
                                        replyTo -> new ReplicaInput.GetReplicaStatus(replyTo, false),
                                        REPLICA_ASK_TIMEOUT,
                                        system.scheduler()))
                        .thenApply(status -> status.group().commitIndex());
    }

    private CompletionStage<String> stateError(GroupId group) {
        ActorRef<ReplicaInput> replica = hosted.running().get(group);
        return replica == null
                ? CompletableFuture.completedFuture("The replica has stopped.")
                : CompletionStageConverter.of(
                        system,
                        AskPattern.ask(
                                replica, ReplicaInput.GetStateError::new, REPLICA_ASK_TIMEOUT, system.scheduler()));
    }

    private CompletionStage<Optional<EventPage>> retainedEvents(GroupId group, long index) {
        ActorRef<ReplicaInput> replica = hosted.running().get(group);
        if (!retaining.contains(group)) {
            return CompletableFuture.completedFuture(Optional.empty());
        } else if (replica == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("This node runs no replica of " + group));
        }
        return CompletionStageConverter.direct(AskPattern.<ReplicaInput, EventPage>ask(
                        replica,
                        replyTo -> new ReplicaInput.GetEvents(index, replyTo),
                        REPLICA_ASK_TIMEOUT,
                        system.scheduler()))
                .thenApply(Optional::of);
    }

    private ActorRef<NodeHub.Message> newHub(Contact self) {
        return system.systemActorOf(
                NodeHub.create(new HubSetup(
                        self,
                        NodeHub.link(system, settings.members()),
                        settings.raft().heartbeatInterval(),
                        settings.raft().electionTimeoutMax(),
                        System::nanoTime,
                        new SecureRandom(),
                        settings.detectsCrashes())),
                Members.HUB,
                remotingProps(system));
    }

    private void startMover() {
        LeaderPlacement.Policy policy =
                settings.leaders().policy(settings.raft().electionTimeoutMin().toMillis());
        criticalActors.add(system.systemActorOf(
                LeaderMover.create(
                        hosted::running,
                        new LeaderPlacement(policy, preferredNodes, leaderRotation),
                        settings.leaders().checkInterval(),
                        System::nanoTime),
                "uitto-leaders",
                raftProps()));
    }

    /**
     * Starts this node's replica of {@code actor}, unless it is already running.
     *
     * @throws SettingException if this system is not a member, or the actor's events or state cannot be serialized
     */
    public void start(ReplicaDefinition actor) {
        NodeId self = settings.node()
                .orElseThrow(() -> SettingException.at(
                        system.settings().config(),
                        "uitto.node",
                        "this system is not a member, so it cannot run a replica of " + actor.group()
                                + ". Set it to one of uitto.members, or use Raft.ref instead of Raft.start."));
        prepareData();
        actor.preferredNode().ifPresent(node -> preferredNodes.put(actor.group(), node));
        actor.leaderIndex().ifPresent(turn -> leaderRotation.put(actor.group(), turn));
        supervisor.register(actor);
        Configuration bootstrap = bootstrapConfiguration(actor);
        ReplicatedBehavior<?, ?, ?> behavior = actor.factory().get();
        requireSerializable(actor.group(), behavior);
        EventSettings.Scope scope = settings.events().scope();
        if (scope == EventSettings.Scope.ALL
                || (scope == EventSettings.Scope.PORTED && PortedBehaviors.expectsAllEvents(behavior))) {
            retaining.add(actor.group());
        }
        if (behavior instanceof PersistentBehavior<?, ?, ?> persistent) {
            byPersistenceId.put(persistent.persistenceId().id(), actor.group());
        }
        hosted.start(actor.group(), start -> replica(actor.group(), self, start, bootstrap, behavior));
    }

    /** Returns the actor that was started on this node with {@code persistenceId}. */
    public Optional<GroupId> groupOf(String persistenceId) {
        return Optional.ofNullable(byPersistenceId.get(persistenceId));
    }

    private void onReplicaTerminated(GroupId group) {
        supervisor.onUnexpectedTermination(group);
    }

    /** Stops this node's replica of {@code group}, if there is one, after transferring leadership. */
    public CompletionStage<Done> stop(GroupId group) {
        supervisor.unregister(group);
        return hosted.stop(group);
    }

    /**
     * Stops this node's replica of {@code group}, changes its data, and restarts it even if the change failed.
     *
     * @param change runs on a thread that may block
     */
    private CompletionStage<Void> whileStopped(GroupId group, Runnable change) {
        ReplicaDefinition actor = supervisor
                .actorOf(group)
                .orElseThrow(() -> new IllegalStateException("This node runs no replica of " + group));
        return stop(group)
                .thenRunAsync(change, system.dispatchers().lookup(DispatcherSelector.blocking()))
                .whenComplete((done, failure) -> start(actor));
    }

    /**
     * Transfers leadership of all groups that this node leads. Completes when every transfer has succeeded or failed.
     */
    public CompletionStage<Done> transferAllLeaderships() {
        return hosted.transferAllLeaderships().thenApply(ignored -> Done.getInstance());
    }

    /** Leaves {@code group} out of {@link #listed} until {@code isInUse} completes. */
    public void hideUntil(GroupId group, CompletionStage<?> isInUse) {
        hosted.hideUntil(group, isInUse);
    }

    /** Returns the running replicas that operators see and that count for the health of this node. */
    public SortedMap<GroupId, ActorRef<ReplicaInput>> listed() {
        return hosted.listed();
    }

    /** Returns a live view of the running replicas, sorted by group name. */
    public SortedMap<GroupId, ActorRef<ReplicaInput>> running() {
        return hosted.running();
    }

    /**
     * Returns whether this node must query other nodes for the members of {@code group}, because it runs no replica or
     * its replica is not a member. False while the replica awaits its start permit: membership is unknown then, and a
     * query would move it ahead of groups that clients are waiting for.
     */
    public boolean needsMemberRefresh(GroupId group) {
        GroupContacts known = localContacts.get(group);
        if (known == null || !hosted.running().containsKey(group)) {
            return true;
        }
        return !awaitingStartPermit.contains(group)
                && known.isLeftOut(settings.node().orElseThrow());
    }

    /** Detects unserializable classes at startup rather than at the first snapshot. */
    private void requireSerializable(GroupId group, ReplicatedBehavior<?, ?, ?> behavior) {
        if (checkedBehaviors.contains(behavior.getClass())) {
            return;
        }
        BehaviorSerializabilityCheck.missingForLog(system, behavior).ifPresent(missing -> {
            throw SettingException.at(
                    system.settings().config(),
                    "uitto.kryo.registrations",
                    "the events and the state of " + group + " cannot be serialized. " + missing);
        });
        BehaviorSerializabilityCheck.missingForCommands(system, behavior)
                .ifPresent(missing -> system.log()
                        .warn(
                                "Some commands of {} cannot be serialized, so only its leader's node can send them. {} Commands that never"
                                        + " leave their node need no registration.",
                                group,
                                missing));
        checkedBehaviors.add(behavior.getClass());
    }

    private IntConsumer openVersionStore(ClusterVersion owner) {
        try {
            prepareData();
        } catch (SettingException e) {
            owner.onNoRecord(
                    Optional.empty()); // Without a journal there is no data. The start of a replica reports the
            // setting.
            return version -> {};
        }
        ExtendedActorSystem classic = (ExtendedActorSystem) Adapter.toClassic(system);
        return ClusterVersionStore.start(
                settings.node().orElseThrow(), owner, props -> classic.systemActorOf(props, "uitto-version"));
    }

    private synchronized void prepareData() {
        if (!isDataPrepared) {
            PersistencePluginStarter.prepare(system);
            isDataPrepared = true;
        }
    }

    private Behavior<ReplicaInput> replica(
            GroupId group, NodeId self, int start, Configuration bootstrap, ReplicatedBehavior<?, ?, ?> behavior) {
        ReplicaAddress own = new ReplicaAddress(settings.self().orElseThrow(), start);
        GroupContacts contacts = new GroupContacts(settings.members(), bootstrap);
        contacts.heardFrom(self, own.toString());
        awaitingStartPermit.add(group);
        localContacts.put(group, contacts);
        AgreedProtocolVersion version = new AgreedProtocolVersion();
        version.whenAtLeast(ProtocolVersion.SECOND, () -> KryoCodec.get(system).describeMessages());
        RemovalObserver removal = new RemovalObserver(system, self, () -> supervisor.restart(group, start));
        ReplicaSetup setup = new ReplicaSetup(
                self,
                settings.replica(),
                node -> contacts.addressOf(node).map(ReplicaAddress::toString),
                () -> memberAddresses(group, contacts),
                notices -> raftBehavior(
                        group,
                        self,
                        own,
                        bootstrap,
                        contacts,
                        version,
                        StateMachineDefinition.of(behavior).inheritsState(),
                        StateMachineDefinition.of(behavior).hostsEntities() ? removal : RoleObserver.NONE,
                        notices),
                raftProps(),
                ClusterClock.get(system)::millis,
                new ConsistencyCheckSetup(group, own.toString(), toReplicasOf(group), comparisons),
                new EventRetention(
                        retaining.contains(group),
                        settings.events().keep(),
                        EventRetention.persistenceId(group, self),
                        Optional.of(pages(group, contacts::all, Optional::empty, EVENT_SEARCH_TIMEOUT))),
                version,
                () -> contacts.isLeftOut(self),
                removal::isStateless);
        return new GroupMdc(group, self)
                .on(ReplicaInput.class, Replica.create(setup, behavior, () -> hosted.onSelfStop(group, start)));
    }

    /** Returns the member addresses or, on a node that has not joined yet, its own contact points. */
    private List<String> memberAddresses(GroupId group, GroupContacts contacts) {
        List<String> members = contacts.all();
        return members.isEmpty() ? contactsOf.apply(group).all() : members;
    }

    /**
     * Returns a sender for messages between replicas of {@code group}. It delivers only to addresses that name an exact
     * incarnation.
     */
    private BiConsumer<String, ReplicaInput> toReplicasOf(GroupId group) {
        RemoteReplicas replicas =
                new RemoteReplicas(system, settings, group, contactsOf.apply(group), Optional.empty());
        return (contact, message) -> ReplicaAddress.parse(contact)
                .filter(ReplicaAddress::isExact)
                .ifPresent(address -> replicas.at(contact).tell(message));
    }

    /** Returns a reader of the committed events of {@code group}, from the local replica or any other. */
    public EventPageSource eventPages(GroupId group) {
        return pages(
                group,
                () -> contactsOf.apply(group).all(),
                () -> Optional.ofNullable(hosted.running().get(group)),
                settings.proxy().giveUpAfter());
    }

    private EventPageSource pages(
            GroupId group,
            Supplier<List<String>> contacts,
            Supplier<Optional<ActorRef<ReplicaInput>>> own,
            Duration timeout) {
        RemoteReplicas replicas =
                new RemoteReplicas(system, settings, group, contactsOf.apply(group), Optional.empty());
        return new LocalFirstEventPages(new PagesSetup(
                system,
                group,
                contacts,
                replicas::selection,
                replicas::learn,
                own,
                settings.self().map(Contact::toString),
                timeout));
    }

    private Optional<EventHistoryLossCheck> historyCheck(GroupId group) {
        if (!retaining.contains(group)) {
            return Optional.empty();
        }
        RemoteReplicas replicas =
                new RemoteReplicas(system, settings, group, contactsOf.apply(group), Optional.empty());
        return Optional.of(new EventHistoryLossCheck(
                group,
                (contact, index) -> PatientAsk.ask(
                        system,
                        replicas.selection(ReplicaAddress.withoutStart(contact)),
                        replyTo -> new ReplicaInput.GetEvents(index, replyTo),
                        REPLICA_ASK_TIMEOUT),
                () -> settings.events()
                        .keep()
                        .map(keep -> ClusterClock.get(system).millis() - keep.toMillis())
                        .orElse(Long.MIN_VALUE),
                System::nanoTime,
                system.executionContext()));
    }

    private Behavior<RaftInput> raftBehavior(
            GroupId group,
            NodeId self,
            ReplicaAddress own,
            Configuration bootstrap,
            GroupContacts contacts,
            AgreedProtocolVersion version,
            boolean inheritsState,
            RoleObserver removal,
            ActorRef<StateMachineNotification> stateMachine) {
        ActorRef<NodeHub.Message> hub = this.hub.orElseThrow();
        Optional<EventHistoryLossCheck> history = historyCheck(group);
        List<Contact> others = nodesOutside(bootstrap);
        // The log of its parent shows that the group of a split is new.
        boolean needsReplies = !inheritsState && !settings.bootstrapDelay().isZero();
        GroupAbsenceCheck absence =
                new GroupAbsenceCheck(admin, group, needsReplies ? others : List.of(), settings.bootstrapDelay());
        RaftSetup raftSetup = new RaftSetup(
                group,
                self,
                own.toString(),
                bootstrap,
                settings.raft(),
                new ArteryTransport(
                        system, settings.members(), group, contacts, hub, discovery(bootstrap, others, absence)),
                stateMachine,
                System::nanoTime,
                new SplittableRandom(),
                new RoleChangePublisher(group, self, this::publish)
                        .and(listener.observer(group, self))
                        .and(supervisor.observer(group, own.start()))
                        .and(pluginWatcher)
                        .and(version)
                        .and(clusterVersion.observer(group))
                        .and(removal)
                        .and(history.isPresent() ? history.get() : RoleObserver.NONE)
                        .and(clusterLog.observer(self)),
                index -> history.map(check -> check.isCopied(index)).orElse(true),
                inheritsState,
                () -> Math.min(settings.initialVersion(), clusterVersion.orElse(absence.version())));
        Behavior<RaftInput> behavior = Behaviors.setup(context -> {
            hub.tell(new NodeHub.Hosted(group, context.getSelf()));
            return raftSetup.behaviorWithPermit(startPermitter.orElseThrow(), () -> awaitingStartPermit.remove(group));
        });
        return new GroupMdc(group, self).on(RaftInput.class, behavior);
    }

    private List<Contact> nodesOutside(Configuration bootstrap) {
        Set<Contact> others = new LinkedHashSet<>(settings.members().contacts().values());
        others.addAll(settings.contactPoints());
        bootstrap
                .members()
                .keySet()
                .forEach(node -> settings.members().contactOf(node).ifPresent(others::remove));
        return List.copyOf(others);
    }

    /**
     * Connecting is slow only right after this node has started. Later, a few heartbeat intervals are enough for a
     * reply.
     */
    private ArteryTransport.Discovery discovery(
            Configuration bootstrap, List<Contact> others, GroupAbsenceCheck absence) {

        Duration shortest = settings.raft().electionTimeoutMin().dividedBy(others.isEmpty() ? 2 : 1);
        boolean isAlone = bootstrap.members().size() == 1 && others.isEmpty();

        return new ArteryTransport.Discovery(
                others,
                () -> {
                    Duration left = settings.bootstrapDelay().minusNanos(System.nanoTime() - startedAtNanos);
                    return isAlone || left.compareTo(shortest) < 0 ? shortest : left;
                },
                absence::unconfirmed);
    }

    /**
     * Returns the bootstrap configuration of the group of {@code actor}; unknown on a node that joins an existing
     * group.
     */
    private Configuration bootstrapConfiguration(ReplicaDefinition actor) {
        if (actor.addresses().isPresent()) {
            return bootstrapConfiguration(actor.addresses().get());
        }
        Map<NodeId, Member> bootstrap = new TreeMap<>();
        settings.members().contacts().forEach((node, contact) -> {
            if (actor.members().isEmpty() || actor.members().contains(node)) {
                bootstrap.put(node, Member.at(contact.toString()));
            }
        });
        if (!bootstrap.isEmpty() && !bootstrap.keySet().containsAll(actor.members())) {
            throw SettingException.at(
                    system.settings().config(),
                    "uitto.members",
                    "the initial members of " + actor.group() + " are " + actor.members() + ", but only "
                            + bootstrap.keySet() + " of them are listed here. Add the others on every node.");
        }
        return bootstrap.isEmpty() ? Configuration.UNKNOWN : Configuration.of(bootstrap);
    }

    /** Only the nodes at these addresses bootstrap, so that a copy that was restored elsewhere never contacts them. */
    private Configuration bootstrapConfiguration(Map<String, String> addresses) {
        Map<NodeId, Member> members = new TreeMap<>();
        addresses.forEach((node, address) -> members.put(new NodeId(node), Member.at(address)));
        Member own = members.get(settings.node().orElseThrow());
        return own != null && own.isAt(settings.self().orElseThrow().toString())
                ? Configuration.of(members)
                : Configuration.UNKNOWN;
    }

    private void publish(RoleChange changed) {
        listener.onRoleChange(changed);
        clusterLog.onRoleChanged(changed);
    }

    /**
     * Returns the remoting dispatcher. The hub carries the messages of all groups between nodes, so it must not queue
     * behind the groups' work.
     */
    private static Props remotingProps(ActorSystem<?> system) {
        return DispatcherSelector.fromConfig(
                system.settings().config().getString("pekko.remote.artery.advanced.use-dispatcher"));
    }

    private Props raftProps() {
        return DispatcherSelector.fromConfig(settings.raftDispatcher());
    }
}
