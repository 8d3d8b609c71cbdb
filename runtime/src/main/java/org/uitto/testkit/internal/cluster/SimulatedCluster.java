package org.uitto.testkit.internal.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.core.Quiescent;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.store.SnapshotTransfer;
import org.uitto.node.Contact;
import org.uitto.node.NodeHub;
import org.uitto.node.NodeHub.HubSetup;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.internal.compatibility.OlderPeers;
import org.uitto.replicated.internal.divergence.ComparisonBudget;
import org.uitto.replicated.internal.divergence.ConsistencyCheckSetup;
import org.uitto.replicated.internal.events.EventRetention;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetLeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReadIndex;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReplicaStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput.OpenSession;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.RequestTransfer;
import org.uitto.replicated.internal.proxy.Proxy;
import org.uitto.replicated.internal.proxy.Proxy.ProxySetup;
import org.uitto.replicated.internal.proxy.ProxySettings;
import org.uitto.replicated.internal.proxy.ReplicaLocator;
import org.uitto.replicated.internal.replica.Replica;
import org.uitto.replicated.internal.replica.ReplicaSetup;
import org.uitto.replicated.internal.state.ReplicaSettings;
import org.uitto.role.internal.AgreedProtocolVersion;
import org.uitto.role.internal.EventHistoryLossCheck;
import org.uitto.role.internal.PeerTransport;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.ChangeMembers;
import org.uitto.role.internal.RaftInput.ChangeReply;
import org.uitto.role.internal.RaftInput.PeerCrashed;
import org.uitto.role.internal.RaftInput.PeerEnvelope;
import org.uitto.role.internal.RaftSettings;
import org.uitto.role.internal.RaftSetup;
import org.uitto.role.internal.RoleObserver;
import org.uitto.role.internal.StateMachineNotification;
import org.uitto.testkit.NodeClock;
import org.uitto.testkit.SimulatedNode;
import org.uitto.testkit.SimulatedSystem;
import org.uitto.testkit.World;
import org.uitto.testkit.internal.invariants.NodeInvariants;
import org.uitto.testkit.internal.invariants.NodeObserver;
import org.uitto.testkit.internal.invariants.RaftInvariants;
import org.uitto.testkit.internal.support.LogSilencer;

/**
 * One Raft group in a simulated world: the real replicas, roles, log stores and proxies, on simulated nodes, disks and
 * network.
 */
public final class SimulatedCluster {
    public static final GroupId GROUP = new GroupId("simulated");

    /** The command timeout of the clients' proxies. */
    public static final Duration GIVE_UP_AFTER = Duration.ofSeconds(2);

    private final World world;
    private final SimulatedSystem system;
    private final Configuration configuration;
    private final List<NodeId> nodes;
    private final RaftSettings settings;
    private final long snapshotAfterBytes;
    private final SessionBounds sessions;
    private RaftInvariants invariants;
    private final Function<NodeId, RoleObserver> observers;
    private final Map<NodeId, ActorRef<ReplicaInput>> replicas = new HashMap<>();
    private final Map<NodeId, ActorRef<RaftInput>> raftActors = new HashMap<>();
    private final Map<NodeId, ActorRef<NodeHub.Message>> hubs = new HashMap<>();
    private final Map<NodeId, NodeInvariants> checkers = new HashMap<>();
    private final Map<NodeId, NodeId> misdirected = new HashMap<>();
    private final Map<NodeId, Integer> versions = new HashMap<>();
    private Duration discoveryTime = Duration.ZERO;
    private boolean comparesStates;
    private Optional<List<NodeId>> discoverable = Optional.empty();
    private boolean isHistoryCopied = true;
    private final Map<NodeId, AgreedProtocolVersion> agreedVersions = new HashMap<>();
    private final BatchingNetwork batching;
    private boolean startsUpgraded;

    /** Creates a group with fixed members. */
    public SimulatedCluster(
            World world,
            SimulatedSystem system,
            List<NodeId> members,
            RaftSettings settings,
            long snapshotAfterBytes,
            Function<NodeId, RoleObserver> observers) {
        this(world, system, members, List.of(), settings, snapshotAfterBytes, SessionBounds.GENEROUS, observers);
    }

    /**
     * The limits on client sessions.
     *
     * @param expiry the idle time after which a session expires, in the group's time
     */
    public record SessionBounds(Duration expiry, int maxCount) {
        /** Limits under which no simulated client's session expires. */
        public static final SessionBounds GENEROUS = new SessionBounds(Duration.ofHours(1), 1_000);
    }

    /**
     * Creates a group whose members may change.
     *
     * @param members the initial members
     * @param others the nodes that may be added later
     * @param observers gives each node's observer, in addition to the invariant checker
     */
    public SimulatedCluster(
            World world,
            SimulatedSystem system,
            List<NodeId> members,
            List<NodeId> others,
            RaftSettings settings,
            long snapshotAfterBytes,
            SessionBounds sessions,
            Function<NodeId, RoleObserver> observers) {
        this.world = world;
        this.system = system;
        this.configuration = Configuration.of(members);
        this.nodes = Stream.concat(members.stream(), others.stream()).toList();
        this.settings = settings;
        this.snapshotAfterBytes = snapshotAfterBytes;
        this.sessions = sessions;
        this.invariants = new RaftInvariants(configuration, world::fail);
        this.observers = observers;
        this.batching = new BatchingNetwork(world);
    }

    /** Returns settings with the given range of election timeouts. */
    public static RaftSettings withElectionTimeout(Duration electionMin, Duration electionMax) {
        return new RaftSettings(
                Duration.ofMillis(50), electionMin, electionMax, Duration.ofMillis(200), 64, 2, 64_000, 100, 100, 64);
    }

    public World world() {
        return world;
    }

    public SimulatedSystem system() {
        return system;
    }

    public RaftInvariants invariants() {
        return invariants;
    }

    /**
     * Abandons the group, so that a new one with the same name and nodes can be bootstrapped. The nodes must be down,
     * with empty disks.
     */
    public void abandonGroup() {
        invariants = new RaftInvariants(configuration, world::fail);
    }

    /** Returns whether the group becomes quiescent when it is idle. */
    boolean mayQuiesce() {
        return !settings.quiesceAfter().isZero();
    }

    /** Returns whether leaders use leases, in which case clocks may drift but must not jump. */
    boolean usesLeases() {
        return !settings.lease().isZero();
    }

    /** Returns all nodes that may host a replica. */
    public List<NodeId> nodes() {
        return nodes;
    }

    /** Starts the node, which must be down, with a replica of {@code behavior}. */
    public void start(NodeId id, ReplicatedBehavior<?, ?, ?> behavior) {
        start(id, behavior, invariants);
    }

    /**
     * Starts a node, which must be down, on a disk left over from an abandoned group. That group's commits are no
     * longer known, so the only thing observed is whether the node halts.
     */
    public void startWithForeignData(NodeId id, ReplicatedBehavior<?, ?, ?> behavior, Consumer<String> onHalt) {
        start(
                id,
                behavior,
                new RaftInvariants(
                        configuration,
                        violation -> Optional.ofNullable(violation.getMessage())
                                .filter(message -> message.contains(" halted: "))
                                .ifPresent(onHalt)));
    }

    private void start(NodeId id, ReplicatedBehavior<?, ?, ?> behavior, RaftInvariants checkedBy) {
        checkers.put(id, checkedBy.watch(id));
        NodeClock clock = world.node(id).clock();
        start(
                id,
                behavior,
                new NodeSettings(
                        configuration,
                        () -> TimeUnit.NANOSECONDS.toMillis(clock.nanoTime()),
                        EventRetention.OFF,
                        Optional.empty()));
    }

    /**
     * The settings that may differ between nodes.
     *
     * @param firstMembers the voters with which the group bootstraps, as in {@code uitto.members}
     * @param wallClock milliseconds since 1970
     */
    public record NodeSettings(
            Configuration firstMembers,
            LongSupplier wallClock,
            EventRetention keeping,
            Optional<EventHistoryLossCheck> historyCheck) {}

    /** Starts a node that is down. {@link RaftInvariants}, which assume a single history, watch it only if it was started another way before. */
    public void start(NodeId id, ReplicatedBehavior<?, ?, ?> behavior, NodeSettings own) {
        SimulatedNode node = world.node(id);
        Optional<NodeInvariants> checker = Optional.ofNullable(checkers.get(id));
        AgreedProtocolVersion version = new AgreedProtocolVersion();
        agreedVersions.put(id, version);
        ReplicaSetup setup = new ReplicaSetup(
                id,
                new ReplicaSettings(
                        1_000, 1 << 20, 1 << 16, 1 << 16, snapshotAfterBytes, sessions.expiry(), sessions.maxCount()),
                contact -> Optional.of(contact.value()),
                List::of,
                notices -> raftOf(id, own, checker, version, notices),
                Props.empty(),
                own.wallClock(),
                comparesStates ? consistencyCheck(id, node) : ConsistencyCheckSetup.OFF,
                own.keeping(),
                version,
                () -> false);
        system.start(node, Replica.create(setup, behavior), replica -> replicas.put(id, replica));
    }

    /** Makes the group start with the latest protocol version. */
    public void startUpgraded() {
        startsUpgraded = true;
    }

    /** Returns the number of batches so far that had more than one message. */
    public int sharedBatchCount() {
        return batching.sharedCount();
    }

    /** Sets the protocol version that {@code node} supports from its next start on. */
    public void update(NodeId node, int version) {
        versions.put(node, version);
    }

    /** Sends a message to the replica of {@code node}, which must be up. */
    public void tellReplica(NodeId node, ReplicaInput message) {
        Objects.requireNonNull(replicas.get(node)).tell(message);
    }

    /** Sets whether leaders find the event history on the voters that a membership change leads to. */
    public void historyCopied(boolean isCopied) {
        isHistoryCopied = isCopied;
    }

    /** Enables state comparison on the replicas that start from now on. */
    public void compareStates() {
        comparesStates = true;
    }

    /** Makes the nodes that start from now on look for an existing group before a bootstrap; {@code configured} are in their settings. */
    public void discoverBeforeBootstrap(List<NodeId> configured) {
        discoverBeforeBootstrap(configured, settings.electionTimeoutMin());
    }

    /** Like {@link #discoverBeforeBootstrap(List)}, with a discovery that lasts for {@code time}. */
    public void discoverBeforeBootstrap(List<NodeId> configured, Duration time) {
        discoverable = Optional.of(configured);
        discoveryTime = time;
    }

    private ConsistencyCheckSetup consistencyCheck(NodeId id, SimulatedNode node) {
        return new ConsistencyCheckSetup(
                GROUP,
                incarnationAddress(id, node.incarnationNumber() + 1),
                (contact, message) -> {
                    NodeId to = new NodeId(contact.substring(0, contact.indexOf('~')));
                    world.network().send(id, to, message, arrived -> {
                        ActorRef<ReplicaInput> replica = replicas.get(to);
                        if (replica != null
                                && contact.equals(
                                        incarnationAddress(to, world.node(to).incarnationNumber()))) {
                            replica.tell(arrived);
                        }
                    });
                },
                new ComparisonBudget(Duration.ofSeconds(2), settings.quiesceAfter(), node.clock()));
    }

    private static String incarnationAddress(NodeId id, int incarnation) {
        return id + "~" + incarnation;
    }

    private Behavior<RaftInput> raftOf(
            NodeId id,
            NodeSettings own,
            Optional<NodeInvariants> checker,
            AgreedProtocolVersion version,
            ActorRef<StateMachineNotification> notices) {
        SimulatedNode node = world.node(id);
        return Behaviors.setup(context -> {
            LogSilencer.mute(context);
            ActorRef<NodeHub.Message> hub = context.spawn(LogSilencer.behavior(hubOf(id, node)), "hub");
            hubs.put(id, hub);
            hub.tell(new NodeHub.Hosted(GROUP, context.getSelf()));
            raftActors.put(id, context.getSelf());
            return raftOf(id, own, checker, version, notices, hub);
        });
    }

    private Behavior<NodeHub.Message> hubOf(NodeId id, SimulatedNode node) {
        return NodeHub.create(new HubSetup(
                contactOf(id),
                (to, message) -> world.network().send(id, new NodeId(to.host()), message, arrived -> {
                    ActorRef<NodeHub.Message> hub = hubs.get(new NodeId(to.host()));
                    if (hub != null) {
                        hub.tell(arrived);
                    }
                }),
                settings.heartbeatInterval(),
                settings.electionTimeoutMax(),
                node.clock(),
                world.random("hub of " + id + " " + node.incarnationNumber()),
                false));
    }

    private static Contact contactOf(NodeId id) {
        return new Contact(id.value(), 1);
    }

    private Behavior<RaftInput> raftOf(
            NodeId id,
            NodeSettings own,
            Optional<NodeInvariants> checker,
            AgreedProtocolVersion version,
            ActorRef<StateMachineNotification> notices,
            ActorRef<NodeHub.Message> hub) {
        SimulatedNode node = world.node(id);
        RoleObserver observer = observers.apply(id);
        RaftSetup raftSetup = new RaftSetup(
                GROUP,
                id,
                id.value(),
                own.firstMembers().isMember(id)
                        ? own.firstMembers().speaking(startsUpgraded ? ProtocolVersion.PRESENT : ProtocolVersion.FIRST)
                        : Configuration.UNKNOWN,
                settings.withVersion(versions.getOrDefault(id, settings.version())),
                new Transport(id, hub),
                notices,
                node.clock(),
                world.orderingRandom("elections of " + id + " " + node.incarnationNumber()),
                checker.map(each -> each.and(observer))
                        .orElse(observer)
                        .and(version)
                        .and(own.historyCheck().map(RoleObserver.class::cast).orElse(RoleObserver.NONE))
                        .and(LogSilencer.ROLE),
                index -> own.historyCheck().map(check -> check.isCopied(index)).orElse(isHistoryCopied));
        Behavior<RaftInput> checked = checker.map(each -> NodeInputInterceptor.watched(raftSetup.behavior(), each))
                .orElseGet(raftSetup::behavior);
        return observer instanceof NodeObserver watcher ? NodeInputInterceptor.watched(checked, watcher) : checked;
    }

    /** Sends one node's messages over the simulated network. */
    private final class Transport implements PeerTransport {
        private final NodeId self;
        private final ActorRef<NodeHub.Message> hub;

        Transport(NodeId self, ActorRef<NodeHub.Message> hub) {
            this.self = self;
            this.hub = hub;
        }

        @Override
        public void send(NodeId to, PeerEnvelope envelope) {
            sendToPeer(self, to, envelope);
        }

        @Override
        public void quiesce(Quiescent quiescent, SortedSet<NodeId> followers, ActorRef<RaftInput> raft) {
            hub.tell(new NodeHub.Quiesces(
                    GROUP,
                    quiescent,
                    followers.stream().map(SimulatedCluster::contactOf).toList(),
                    raft));
        }

        @Override
        public void pingAbsent(Set<NodeId> absent) {
            if (discoverable.isPresent()) {
                hub.tell(new NodeHub.PingAbsent(
                        GROUP,
                        absent.stream()
                                .sorted()
                                .map(SimulatedCluster::contactOf)
                                .toList()));
            }
        }

        @Override
        public void discover(PeerEnvelope query) {
            hub.tell(new NodeHub.Discover(
                    query,
                    discoverable.orElseThrow().stream()
                            .map(SimulatedCluster::contactOf)
                            .toList()));
        }

        @Override
        public Duration discoveryTime() {
            return discoveryTime;
        }

        @Override
        public void wake() {
            hub.tell(new NodeHub.Wakes(GROUP));
        }

        @Override
        public void send(NodeId to, SnapshotTransfer message) {
            world.network().send(self, to, message, arrived -> {
                ActorRef<RaftInput> raft = raftActors.get(to);
                if (raft != null) {
                    Adapter.toClassic(system.system())
                            .actorSelection(raft.path().child(PeerTransport.SNAPSHOTS))
                            .tell(arrived, org.apache.pekko.actor.ActorRef.noSender());
                }
            });
        }
    }

    /** Delivers the messages for {@code node} to {@code other} from now on, as with a wrong or reassigned address. */
    public void misdirect(NodeId node, NodeId other) {
        misdirected.put(node, other);
    }

    private void sendToPeer(NodeId from, NodeId addressee, PeerEnvelope envelope) {
        NodeId to = misdirected.getOrDefault(addressee, addressee);
        NodeInvariants checker = checkers.get(from);
        if (checker != null && world.node(from).isUp()) {
            checker.checkOutgoing(envelope.message());
        }
        send(from, to, envelope, arrived -> {
            ActorRef<RaftInput> raft = raftActors.get(to);
            if (raft != null) {
                raft.tell(arrived);
            }
        });
    }

    /** Sends a message between replicas, or between a replica and a proxy: in a batch once the group is upgraded. */
    private <M> void send(NodeId from, NodeId to, M message, Consumer<M> deliver) {
        AgreedProtocolVersion version = agreedVersions.getOrDefault(from, agreedVersions.get(to));
        if (version != null && version.isAtLeast(ProtocolVersion.THIRD)) {
            batching.send(from, to, message, deliver);
        } else {
            world.network().send(from, to, message, deliver);
        }
    }

    /** Returns the replica of {@code node}; empty if the node is down. */
    public Optional<ActorRef<ReplicaInput>> replicaOf(NodeId node) {
        return Optional.ofNullable(replicas.get(node)).filter(replica -> !world.isCrashed(replica.path()));
    }

    /** Notifies {@code node}, if it is up, that {@code other} has crashed. */
    void notifyOfCrash(NodeId node, NodeId other) {
        ActorRef<RaftInput> raft = raftActors.get(node);
        if (raft != null && world.node(node).isUp()) {
            raft.tell(new PeerCrashed(other));
        }
    }

    /** Requests the status of the replica on {@code node}, if that is up. */
    public void askStatus(NodeId node, ActorRef<ReplicaStatus> replyTo) {
        ActorRef<ReplicaInput> replica = replicas.get(node);
        if (replica != null && world.node(node).isUp()) {
            replica.tell(new GetReplicaStatus(replyTo));
        }
    }

    /** Asks {@code node}, if it is up, to transfer leadership. Only a leader does so. */
    public void transferLeadership(NodeId node, Optional<NodeId> target, ActorRef<TransferOutcome> replyTo) {
        ActorRef<ReplicaInput> replica = replicas.get(node);
        if (replica != null && world.node(node).isUp()) {
            replica.tell(new RequestTransfer(target, replyTo));
        }
    }

    /** Asks {@code node}, if it is running, to change the members. Only a leader does so. */
    public void changeMembers(NodeId node, MembershipChange change, ActorRef<ChangeReply> replyTo) {
        ActorRef<RaftInput> raft = raftActors.get(node);
        if (raft != null && world.node(node).isUp() && !world.node(node).isPaused()) {
            raft.tell(new ChangeMembers(change, replyTo::tell));
        }
    }

    /** Starts a client machine with a proxy that reaches the replicas over the simulated network. */
    public void startClient(NodeId client, Consumer<ActorRef<Object>> started) {
        startClient(client, nodes, started);
    }

    /** Like {@link #startClient(NodeId, Consumer)}, with the given contact points. */
    public void startClient(NodeId client, List<NodeId> contacts, Consumer<ActorRef<Object>> started) {
        Relays relays = new Relays(client, contacts);
        system.start(world.node(client), relays.behavior(), started);
    }

    /** The relays between one client's proxy and the replicas: one actor for each replica and direction. */
    private final class Relays implements ReplicaLocator {
        private final NodeId client;
        private final List<NodeId> contacts;
        private final Map<NodeId, ActorRef<ReplicaInput>> toReplicas = new HashMap<>();
        private final Map<NodeId, ActorRef<ProxyInput>> fromReplicas = new HashMap<>();

        Relays(NodeId client, List<NodeId> contacts) {
            this.contacts = contacts;
            this.client = client;
        }

        /** Returns the root actor of the client's machine, which is its proxy. */
        Behavior<Object> behavior() {
            return Behaviors.setup(context -> {
                ActorRef<ProxyInput> proxy = context.getSelf().narrow();
                for (NodeId node : nodes) {
                    // The reply relay belongs to no node: it must outlive the client, whose reference may be in a
                    // logged message.
                    system.spawn(
                            "way-to-" + client + "~" + node + OlderPeers.NAME_SUFFIX,
                            relayBetween(node, client, () -> Optional.of(proxy)),
                            (ActorRef<ProxyInput> relay) -> fromReplicas.put(node, relay));
                    system.spawn(
                            "way-" + client + "-" + node,
                            Behaviors.<ReplicaInput>receiveMessage(message -> {
                                sendAtMostOnce(
                                        client,
                                        node,
                                        withReplyRelay(node, message),
                                        () -> Optional.ofNullable(replicas.get(node)));
                                return Behaviors.same();
                            }),
                            (ActorRef<ReplicaInput> relay) -> toReplicas.put(node, relay));
                }
                return Proxy.create(new ProxySetup(
                        GROUP.value(),
                        this,
                        new ProxySettings(
                                100,
                                16,
                                1 << 16,
                                1 << 16,
                                2,
                                Duration.ofMillis(50),
                                Duration.ofMillis(200),
                                Duration.ofMillis(400),
                                GIVE_UP_AFTER),
                        world.node(client).clock(),
                        UnaryOperator.identity()));
            });
        }

        private <M> Behavior<M> relayBetween(NodeId from, NodeId to, Supplier<Optional<ActorRef<M>>> target) {
            return Behaviors.receiveMessage(message -> {
                sendAtMostOnce(from, to, message, target);
                return Behaviors.same();
            });
        }

        /** Delivers at most once, as Artery does. Only messages between peers are duplicated. */
        private <M> void sendAtMostOnce(NodeId from, NodeId to, M message, Supplier<Optional<ActorRef<M>>> target) {
            AtomicBoolean arrivedBefore = new AtomicBoolean();
            send(from, to, message, arrived -> {
                if (!arrivedBefore.getAndSet(true)) {
                    target.get().ifPresent(receiver -> receiver.tell(arrived));
                }
            });
        }

        /** Returns the message with the reply relay in place of the proxy as its reply address. */
        private ReplicaInput withReplyRelay(NodeId node, ReplicaInput message) {
            ActorRef<ProxyInput> back = fromReplicas.get(node);
            if (back != null && message instanceof CommandBatch batch) {
                return new CommandBatch(back, batch.header(), batch.payload());
            } else if (back != null && message instanceof OpenSession) {
                return new OpenSession(back);
            }
            if (back != null && message instanceof GetReadIndex request) {
                return new GetReadIndex(back, request.ticket());
            } else if (back != null && message instanceof ReadBatch reads) {
                return new ReadBatch(
                        back,
                        reads.attempt(),
                        reads.firstNumber(),
                        reads.minIndex(),
                        reads.payload(),
                        reads.acceptsChunks());
            }
            return back != null && message instanceof GetLeader ? new GetLeader(back) : message;
        }

        @Override
        public Optional<String> own() {
            return Optional.of(contacts.get(Math.floorMod(client.value().hashCode(), contacts.size()))
                    .value());
        }

        @Override
        public List<String> contacts() {
            return new ArrayList<>(contacts.stream().map(NodeId::value).toList());
        }

        @Override
        public ActorRef<ReplicaInput> at(String contact) {
            ActorRef<ReplicaInput> relay = toReplicas.get(new NodeId(contact));
            return relay == null ? system.system().<ReplicaInput>deadLetters() : relay;
        }

        @Override
        public boolean isLocal(ActorRef<ReplicaInput> replica) {
            return false; // Messages over the simulated network are serialized, as over a real one.
        }
    }
}
