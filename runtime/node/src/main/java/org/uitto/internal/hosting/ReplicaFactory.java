package org.uitto.internal.hosting;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.internal.admin.AdminClient;
import org.uitto.internal.admin.LeaderSearch;
import org.uitto.internal.admin.NonMemberCheck;
import org.uitto.internal.admin.ViewLossCheck;
import org.uitto.internal.logging.RoleChangePublisher;
import org.uitto.internal.settings.PersistencePluginStarter;
import org.uitto.internal.settings.SettingException;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.kryo.KryoCodec;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.GroupIdentity;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.node.ArteryTransport;
import org.uitto.node.GroupContacts;
import org.uitto.node.GroupDirectory;
import org.uitto.node.Members;
import org.uitto.node.NodeHub;
import org.uitto.node.NodeHub.HubSetup;
import org.uitto.node.ReplicaAddress;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.codec.CheckBudget;
import org.uitto.replicated.internal.divergence.ComparisonBudget;
import org.uitto.replicated.internal.divergence.ConsistencyCheckSetup;
import org.uitto.replicated.internal.machine.StateMachineDefinition;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.proxy.KnownAddresses;
import org.uitto.replicated.internal.replica.Replica;
import org.uitto.replicated.internal.replica.ReplicaSetup;
import org.uitto.replicated.internal.shared.SharedLog;
import org.uitto.role.internal.AgreedProtocolVersion;
import org.uitto.role.internal.EventHistoryLossCheck;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftSetup;
import org.uitto.role.internal.RoleObserver;
import org.uitto.role.internal.StartPermitter;
import org.uitto.role.internal.StateMachineNotification;

/** Assembles the replicas of a node, and owns the components that they share. Thread-safe. */
final class ReplicaFactory {
    private final NodeEnvironment environment;
    private final ActorSystem<?> system;
    private final UittoSettings settings;
    private final NodeId self;
    private final HostedGroups hosted;
    private final ReplicaSupervisor supervisor;
    private final EventSources events;
    private final GroupBootstrap bootstraps;
    private final Proxies proxies;
    private final LocalReplicaRunner.Listener listener;
    private final ActorRef<NodeHub.Message> hub;
    private final ActorRef<StartPermitter.Message> startPermitter;
    private final ComparisonBudget comparisons;
    private final CheckBudget checks;
    private final ClusterVersion clusterVersion;
    private final LostDataCheck lostData;
    private final LogBudget logBudget;
    private final LeaderSearch search;
    private final Map<GroupId, GroupContacts> localContacts = new ConcurrentHashMap<>();
    private final Map<GroupId, LocalHistory> localHistories = new ConcurrentHashMap<>();
    private final Set<GroupId> awaitingStartPermit = ConcurrentHashMap.newKeySet();
    private final Map<GroupId, ReplicaDeletion.Order> deletions = new ConcurrentHashMap<>();
    private final Set<GroupId> keptAfterRemoval = ConcurrentHashMap.newKeySet();
    private boolean isDataPrepared;

    ReplicaFactory(
            NodeEnvironment environment,
            AdminClient admin,
            ClusterNameCheck names,
            HostedGroups hosted,
            ReplicaSupervisor supervisor,
            EventSources events,
            Proxies proxies,
            TypeLocations placement,
            LocalReplicaRunner.Listener listener) {
        this.environment = environment;
        this.system = environment.system();
        this.settings = environment.settings();
        this.self = settings.node().orElseThrow();
        this.hosted = hosted;
        this.supervisor = supervisor;
        this.events = events;
        this.bootstraps = new GroupBootstrap(environment, admin, names, placement);
        this.proxies = proxies;
        this.listener = listener;
        this.hub = spawnBesideRemoting(environment, newHub(environment, placement), Members.HUB);
        this.startPermitter = spawnBesideRemoting(
                environment,
                StartPermitter.create(
                        new DispatcherProbe(system, settings),
                        environment.processorCount(),
                        settings.raft().electionTimeoutMax().multipliedBy(4),
                        environment::nanoTime),
                "uitto-turns");
        this.comparisons = new ComparisonBudget(
                settings.comparisonInterval(), settings.raft().quiesceAfter(), environment::nanoTime);
        this.checks = new CheckBudget(() -> environment.nanoTime() / 1_000_000);
        this.lostData = new LostDataCheck(environment, admin.census());
        this.logBudget = new LogBudget(system, hosted);
        this.search = new LeaderSearch(admin, proxies::contactsOf);
        this.clusterVersion = new ClusterVersion(
                this::openVersionStore, () -> hosted.running().keySet(), awaitingStartPermit::contains);
        environment.spawnService(
                GroupDirectory.create(() -> hosted.listed().keySet(), () -> OptionalInt.of(protocolVersion())),
                Members.GROUPS);
    }

    private static Behavior<NodeHub.Message> newHub(NodeEnvironment environment, TypeLocations placement) {
        UittoSettings settings = environment.settings();
        return NodeHub.create(
                new HubSetup(
                        settings.self().orElseThrow(),
                        NodeHub.link(environment.remoting(), settings.members()),
                        settings.raft().heartbeatInterval(),
                        settings.raft().electionTimeoutMax(),
                        environment::nanoTime,
                        environment.newRandom(),
                        settings.detectsCrashes()),
                environment.clock(),
                placement::onCall);
    }

    /**
     * Starts a service on the remoting dispatcher. An actor that receives messages for all groups must not queue behind
     * the groups' work, or its mailbox grows faster than it is processed.
     */
    private static <T> ActorRef<T> spawnBesideRemoting(NodeEnvironment environment, Behavior<T> service, String name) {
        Props props = DispatcherSelector.fromConfig(
                environment.system().settings().config().getString("pekko.remote.artery.advanced.use-dispatcher"));
        return environment.watcher().add(environment.spawn(service, name, props));
    }

    private IntConsumer openVersionStore(ClusterVersion owner) {
        try {
            prepareData();
        } catch (SettingException _) {
            // Without a journal there is no data. The start of a replica reports the setting.
            owner.onNoRecord(Optional.empty());
            return _ -> {};
        }

        return ClusterVersionStore.start(environment, owner);
    }

    int protocolVersion() {
        return clusterVersion.orElse(() -> ProtocolVersion.PRESENT);
    }

    Optional<String> bootstrapRefusal() {
        return lostData.refusal();
    }

    synchronized void prepareData() {
        if (!isDataPrepared) {
            PersistencePluginStarter.prepare(system);
            isDataPrepared = true;
        }
    }

    /** Moves the Raft actor at {@code raft} ahead of those that no client waits for, if it has not started yet. */
    void onClientWaiting(ActorPath raft) {
        startPermitter.tell(new StartPermitter.ClientWaiting(raft));
    }

    /**
     * Returns whether this node must query other nodes for the members of {@code group}, because it runs no replica or
     * its replica is not a member. False while the replica awaits its start permit: membership is unknown then, and a
     * query would move it ahead of groups that clients are waiting for. Also false while the registry follows the cluster, because proxies ask all its nodes.
     */
    boolean needsMemberRefresh(GroupId group) {
        GroupContacts known = localContacts.get(group);
        if (environment.registry().isExchanged()) {
            return false;
        } else if (known == null || !hosted.running().containsKey(group)) {
            return true;
        }
        return !awaitingStartPermit.contains(group)
                && known.isLeftOut(settings.node().orElseThrow());
    }

    Optional<GroupIdentity> identityOf(GroupId group) {
        return Optional.ofNullable(localHistories.get(group)).flatMap(LocalHistory::identity);
    }

    /** Returns the replica of {@code actor} for any incarnation number. */
    IntFunction<Behavior<ReplicaInput>> replicaOf(ReplicaDefinition actor, ReplicatedBehavior<?, ?, ?> behavior) {
        Configuration bootstrap = bootstraps.configuration(actor);
        return number -> {
            ReplicaDeletion.Order deletion = deletions.remove(actor.group());
            return deletion == null
                    ? new Incarnation(actor, number, bootstrap, behavior).replica()
                    : ReplicaDeletion.create(environment, deletion, () -> supervisor.restart(actor.group(), number));
        };
    }

    /** Returns the member addresses or, on a node that has not joined yet, its own contact points. */
    private List<String> memberAddresses(GroupId group, GroupContacts contacts) {
        List<String> members = contacts.all();
        if (!members.isEmpty() && contacts.isLeftOut(self)) { // Its list may be outdated, or come from the settings.
            KnownAddresses known = proxies.contactsOf(group);
            return Stream.concat(
                            members.stream(),
                            (environment.registry().isExchanged() ? known.all() : known.learned()).stream())
                    .distinct()
                    .toList();
        }
        return members.isEmpty() ? proxies.contactsOf(group).all() : members;
    }

    /**
     * Returns a sender for messages between replicas of {@code group}. It delivers only to addresses that name an exact
     * incarnation.
     */
    private BiConsumer<String, ReplicaInput> toReplicasOf(GroupId group) {
        RemoteReplicas replicas = new RemoteReplicas(environment, group, proxies.contactsOf(group), Optional.empty());
        return (contact, message) -> ReplicaAddress.parse(contact).ifPresent(address -> {
            if (address.isExact()) {
                replicas.at(contact).tell(message);
            } else {
                environment
                        .remoting()
                        .select(settings.members().replicaPath(group, address))
                        .tell(message, org.apache.pekko.actor.ActorRef.noSender());
            }
        });
    }

    /** One start of a replica: the parts that it shares with its Raft actor. */
    private final class Incarnation {
        private final ReplicaDefinition actor;
        private final GroupId group;
        private final ReplicaAddress own;
        private final Configuration bootstrap;
        private final ReplicatedBehavior<?, ?, ?> behavior;
        private final GroupContacts contacts;
        private final AgreedProtocolVersion version;
        private final RemovalObserver removal;
        private final LocalHistory localHistory;
        private final ReplicaInstrumentation instrumentation;

        Incarnation(
                ReplicaDefinition actor, int number, Configuration bootstrap, ReplicatedBehavior<?, ?, ?> behavior) {
            this.actor = actor;
            this.group = actor.group();
            this.own = new ReplicaAddress(settings.self().orElseThrow(), number);
            this.bootstrap = bootstrap;
            this.behavior = behavior;
            this.contacts = new GroupContacts(settings.members(), bootstrap);
            Runnable restart = () -> supervisor.restart(group, number);
            this.version = new AgreedProtocolVersion(
                    () -> system.scheduler().scheduleOnce(Duration.ZERO, restart, system.executionContext()),
                    settings.raft().oldestVersion());
            this.removal = new RemovalObserver(system, self, restart);
            this.localHistory =
                    new LocalHistory(() -> supervisor.actorOf(group).isPresent(), () -> !contacts.isLeftOut(self));
            this.instrumentation = environment.instrument(group);
        }

        Behavior<ReplicaInput> replica() {
            contacts.heardFrom(self, own.toString());
            awaitingStartPermit.add(group);
            localContacts.put(group, contacts);
            localHistories.put(group, localHistory);
            proxies.contactsOf(group).setLocalHistory(localHistory);
            KryoCodec.get(system).describeMessages();
            ReplicaSetup setup = new ReplicaSetup(
                    self,
                    settings.replica(),
                    node -> contacts.addressOf(node).map(ReplicaAddress::toString),
                    () -> memberAddresses(group, contacts),
                    this::raft,
                    DispatcherSelector.fromConfig(settings.raftDispatcher()),
                    environment.clock()::millis,
                    new ConsistencyCheckSetup(group, own.toString(), toReplicasOf(group), comparisons, checks),
                    events.retention(group, contacts::all),
                    environment.stores(),
                    version,
                    () -> contacts.isLeftOut(self),
                    removal::isStateless,
                    proxies::of,
                    environment.snapshotFolders(group));
            return instrumentation
                    .replica()
                    .apply(Replica.create(
                            setup,
                            instrumentation.behavior().apply(behavior),
                            () -> hosted.onSelfStop(group, own.start())));
        }

        private Behavior<RaftInput> raft(ActorRef<StateMachineNotification> stateMachine) {
            boolean inheritsState = StateMachineDefinition.of(behavior).inheritsState();
            Optional<EventHistoryLossCheck> history = events.historyCheck(group);
            Optional<ViewLossCheck> views = Optional.of(new ViewLossCheck(system, search.adminClient(), group))
                    .filter(_ -> StateMachineDefinition.of(behavior).hasViews());
            GroupAbsenceCheck absence = bootstraps.absenceCheck(group, bootstrap, inheritsState || isFromMove());
            NonMemberCheck nonMember = new NonMemberCheck(search, group, self);
            RaftSetup setup = new RaftSetup(
                    group,
                    self,
                    own.toString(),
                    bootstrap,
                    SharedLog.of(behavior) == null
                            ? settings.raft()
                            : settings.raft().ofSharedLog(),
                    new ArteryTransport(
                            system,
                            environment.remoting(),
                            settings.members(),
                            group,
                            contacts,
                            hub,
                            bootstraps.discovery(actor, bootstrap, absence, nonMember)),
                    stateMachine,
                    environment::nanoTime,
                    environment.newRandom(),
                    observer()
                            .and(nonMember)
                            .and(history.isPresent() ? history.get() : RoleObserver.NONE)
                            .and(views.isPresent() ? views.get() : RoleObserver.NONE),
                    index -> history.map(check -> check.isCopied(index)).orElse(true)
                            && views.map(check -> check.hasPassed(index)).orElse(true),
                    inheritsState,
                    () -> Math.min(
                            settings.initialVersion(),
                            clusterVersion.orElse(
                                    () -> lostData.allowsBootstrap() ? absence.version() : ClusterVersion.PENDING)),
                    environment.snapshotFolders(group));
            return instrumentation.raft().apply(Behaviors.setup(context -> {
                hub.tell(new NodeHub.Hosted(group, context.getSelf()));
                return setup.behaviorWithPermit(startPermitter, () -> awaitingStartPermit.remove(group));
            }));
        }

        private void restartIfOutdated() {
            if (bootstraps.isOutdated(actor, bootstrap)) {
                system.scheduler()
                        .scheduleOnce(
                                Duration.ZERO, () -> supervisor.restart(group, own.start()), system.executionContext());
            }
        }

        private RoleObserver observer() {
            return instrumentation
                    .observer()
                    .and(new RoleChangePublisher(group, self, listener::onRoleChange))
                    .and(listener.observer(group, self))
                    .and(supervisor.observer(group, own.start()))
                    .and(version)
                    .and(clusterVersion.observer(group))
                    .and(localHistory)
                    .and(environment.registry().replicas().observer(group, self, this::restartIfOutdated))
                    .and(logBudget.observer(group, own.start()))
                    .and(StateMachineDefinition.of(behavior).hostsEntities() ? removal : RoleObserver.NONE)
                    .and(removalCheck());
        }

        /** Only the layout gives addresses to a later group of an entity type. */
        private boolean isFromMove() {
            return actor.addresses().isPresent()
                    && !SliceOwners.firstGroupOf(group).equals(group);
        }

        private RemovalCheck removalCheck() {
            return new RemovalCheck(
                    environment,
                    search,
                    group,
                    StateMachineDefinition.of(behavior).hostsEntities(),
                    () -> hosted.find(group, own.start()).isPresent(),
                    keptAfterRemoval,
                    order -> {
                        deletions.put(group, order);
                        supervisor.restart(group, own.start());
                    });
        }
    }
}
