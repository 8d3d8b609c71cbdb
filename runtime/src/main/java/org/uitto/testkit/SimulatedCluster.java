package org.uitto.testkit;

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
import org.uitto.log.store.SnapshotTransfer;
import org.uitto.node.Contact;
import org.uitto.node.NodeHub;
import org.uitto.node.NodeHub.HubSetup;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.internal.divergence.ComparisonBudget;
import org.uitto.replicated.internal.divergence.ConsistencyCheckSetup;
import org.uitto.replicated.internal.events.EventRetention;
import org.uitto.replicated.internal.protocol.ProxyAddress;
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
import org.uitto.role.internal.AgreedVersion;
import org.uitto.role.internal.HistoryCheck;
import org.uitto.role.internal.PeerTransport;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.ChangeMembers;
import org.uitto.role.internal.RaftInput.ChangeReply;
import org.uitto.role.internal.RaftInput.PeerCrashed;
import org.uitto.role.internal.RaftInput.PeerEnvelope;
import org.uitto.role.internal.RaftNotice;
import org.uitto.role.internal.RaftSettings;
import org.uitto.role.internal.RaftSetup;
import org.uitto.role.internal.RoleObserver;

/**
 * One group of replicas in a simulated world: the real replicas, roles, log stores and proxies, on simulated nodes, disks
 * and network.
 */
final class SimulatedCluster {
    static final GroupId GROUP = new GroupId("simulated");

    private final World world;
    private final SimulatedSystem system;
    private final Configuration configuration;
    private final List<NodeId> nodes;
    private final RaftSettings settings;
    private final long snapshotAfterBytes;
    private final SessionBounds sessions;
    private RaftInvariants invariants;
    private final Function<NodeId, RoleObserver> watching;
    private final Map<NodeId, ActorRef<ReplicaInput>> replicas = new HashMap<>();
    private final Map<NodeId, ActorRef<RaftInput>> raftActors = new HashMap<>();
    private final Map<NodeId, ActorRef<NodeHub.Message>> hubs = new HashMap<>();
    private final Map<NodeId, NodeInvariants> witnesses = new HashMap<>();
    private final Map<NodeId, NodeId> misdirected = new HashMap<>();
    private final Map<NodeId, Integer> versions = new HashMap<>();
    private Duration discoveryTime = Duration.ZERO;
    private boolean comparesStates;
    private Optional<List<NodeId>> discoverable = Optional.empty();
    private boolean isHistoryCopied = true;

    /** @param members who take part, for ever */
    SimulatedCluster(
            World world,
            SimulatedSystem system,
            List<NodeId> members,
            RaftSettings settings,
            long snapshotAfterBytes,
            Function<NodeId, RoleObserver> watching) {
        this(world, system, members, List.of(), settings, snapshotAfterBytes, SessionBounds.ROOMY, watching);
    }

    /**
     * How many sessions are remembered.
     *
     * @param expiry of the group's time
     */
    record SessionBounds(Duration expiry, int maxCount) {
        /** So that no client of a simulation is forgotten. */
        static final SessionBounds ROOMY = new SessionBounds(Duration.ofHours(1), 1_000);
    }

    /**
     * @param members who take part at first
     * @param others who may be added later
     * @param watching what is to watch each node, beside the witness of the invariants
     */
    SimulatedCluster(
            World world,
            SimulatedSystem system,
            List<NodeId> members,
            List<NodeId> others,
            RaftSettings settings,
            long snapshotAfterBytes,
            SessionBounds sessions,
            Function<NodeId, RoleObserver> watching) {
        this.world = world;
        this.system = system;
        this.configuration = Configuration.of(members);
        this.nodes = Stream.concat(members.stream(), others.stream()).toList();
        this.settings = settings;
        this.snapshotAfterBytes = snapshotAfterBytes;
        this.sessions = sessions;
        this.invariants = new RaftInvariants(configuration, world::fail);
        this.watching = watching;
    }

    /** Settings of replicas that lack a leader for so long before they elect one. */
    static RaftSettings timedBy(Duration electionMin, Duration electionMax) {
        return new RaftSettings(
                Duration.ofMillis(50), electionMin, electionMax, Duration.ofMillis(200), 64, 2, 64_000, 100, 100, 64);
    }

    World world() {
        return world;
    }

    SimulatedSystem system() {
        return system;
    }

    RaftInvariants invariants() {
        return invariants;
    }

    /** The group is given up, and another begins that has its name and its nodes. Their disks must be empty, and they down. */
    void beginAnew() {
        invariants = new RaftInvariants(configuration, world::fail);
    }

    /** Whether the group rests when nothing is asked of it. */
    boolean mayRest() {
        return !settings.quiesceAfter().isZero();
    }

    /** Whether leaders rely on clocks, which then drift, but don't jump. */
    boolean goesByLeases() {
        return !settings.lease().isZero();
    }

    /** All that there may be replicas on. */
    List<NodeId> nodes() {
        return nodes;
    }

    /** Starts the node, which must be down, with a replica of {@code behavior}. */
    void start(NodeId id, ReplicatedBehavior<?, ?, ?> behavior) {
        start(id, behavior, invariants);
    }

    /**
     * Starts the node, which must be down, on a disk that is left of a group that was given up. What that group had committed nobody knows any
     * more, so all that is watched is whether the node's part in this one ends.
     */
    void startStranger(NodeId id, ReplicatedBehavior<?, ?, ?> behavior, Consumer<String> ends) {
        start(
                id,
                behavior,
                new RaftInvariants(
                        configuration,
                        seen -> Optional.ofNullable(seen.getMessage())
                                .filter(words -> words.contains(" halted: "))
                                .ifPresent(ends)));
    }

    private void start(NodeId id, ReplicatedBehavior<?, ?, ?> behavior, RaftInvariants watchedBy) {
        witnesses.put(id, watchedBy.watch(id));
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
    record NodeSettings(
            Configuration firstMembers,
            LongSupplier wallClock,
            EventRetention keeping,
            Optional<HistoryCheck> historyCheck) {}

    /** Starts a node that is down. {@link RaftInvariants}, which assume a single history, watch it only if it was started another way before. */
    void start(NodeId id, ReplicatedBehavior<?, ?, ?> behavior, NodeSettings own) {
        SimulatedNode node = world.node(id);
        Optional<NodeInvariants> witness = Optional.ofNullable(witnesses.get(id));
        AgreedVersion version = new AgreedVersion();
        ReplicaSetup setup = new ReplicaSetup(
                id,
                new ReplicaSettings(
                        1_000, 1 << 20, 1 << 16, 1 << 16, snapshotAfterBytes, sessions.expiry(), sessions.maxCount()),
                contact -> Optional.of(contact.value()),
                List::of,
                notices -> raftOf(id, own, witness, version, notices),
                Props.empty(),
                own.wallClock(),
                comparesStates ? comparing(id, node) : ConsistencyCheckSetup.OFF,
                own.keeping(),
                version,
                () -> false);
        system.start(node, Replica.create(setup, behavior), replica -> replicas.put(id, replica));
    }

    /** {@code node} speaks this version of the protocol from its next start on. */
    void update(NodeId node, int version) {
        versions.put(node, version);
    }

    /** Sends a message to the replica of {@code node}, which must be up. */
    void tellReplica(NodeId node, ReplicaInput message) {
        Objects.requireNonNull(replicas.get(node)).tell(message);
    }

    /** Sets whether leaders find the event history on the voters that a membership change leads to. */
    void historyCopied(boolean isCopied) {
        isHistoryCopied = isCopied;
    }

    /** Has the replicas that start from now on compare their states. */
    void compareStates() {
        comparesStates = true;
    }

    /** Makes the nodes that start from now on look for an existing group before a bootstrap; {@code configured} are in their settings. */
    void discoverBeforeBootstrap(List<NodeId> configured) {
        discoverBeforeBootstrap(configured, settings.electionTimeoutMin());
    }

    /** The same with a discovery that lasts for {@code time}. */
    void discoverBeforeBootstrap(List<NodeId> configured, Duration time) {
        discoverable = Optional.of(configured);
        discoveryTime = time;
    }

    private ConsistencyCheckSetup comparing(NodeId id, SimulatedNode node) {
        return new ConsistencyCheckSetup(
                GROUP,
                startOf(id, node.incarnationNumber() + 1),
                (contact, message) -> {
                    NodeId to = new NodeId(contact.substring(0, contact.indexOf('~')));
                    world.network().send(id, to, message, arrived -> {
                        ActorRef<ReplicaInput> replica = replicas.get(to);
                        if (replica != null
                                && contact.equals(startOf(to, world.node(to).incarnationNumber()))) {
                            replica.tell(arrived);
                        }
                    });
                },
                new ComparisonBudget(Duration.ofSeconds(2), settings.quiesceAfter(), node.clock()));
    }

    private static String startOf(NodeId id, int incarnation) {
        return id + "~" + incarnation;
    }

    private Behavior<RaftInput> raftOf(
            NodeId id,
            NodeSettings own,
            Optional<NodeInvariants> witness,
            AgreedVersion version,
            ActorRef<RaftNotice> notices) {
        SimulatedNode node = world.node(id);
        return Behaviors.setup(context -> {
            LogSilencer.mute(context);
            ActorRef<NodeHub.Message> hub = context.spawn(LogSilencer.behavior(hubOf(id, node)), "hub");
            hubs.put(id, hub);
            hub.tell(new NodeHub.Hosted(GROUP, context.getSelf()));
            raftActors.put(id, context.getSelf());
            return raftOf(id, own, witness, version, notices, hub);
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
            Optional<NodeInvariants> witness,
            AgreedVersion version,
            ActorRef<RaftNotice> notices,
            ActorRef<NodeHub.Message> hub) {
        SimulatedNode node = world.node(id);
        RoleObserver observer = watching.apply(id);
        RaftSetup participation = new RaftSetup(
                GROUP,
                id,
                id.value(),
                own.firstMembers().isMember(id) ? own.firstMembers() : Configuration.UNKNOWN,
                settings.withVersion(versions.getOrDefault(id, settings.version())),
                new Transport(id, hub),
                notices,
                node.clock(),
                world.chance("elections of " + id + " " + node.incarnationNumber()),
                witness.map(each -> each.and(observer))
                        .orElse(observer)
                        .and(version)
                        .and(own.historyCheck().map(RoleObserver.class::cast).orElse(RoleObserver.NONE))
                        .and(LogSilencer.ROLE),
                index -> own.historyCheck().map(check -> check.isCopied(index)).orElse(isHistoryCopied));
        Behavior<RaftInput> witnessed = witness.map(each -> InputTap.watched(participation.behavior(), each))
                .orElseGet(participation::behavior);
        return observer instanceof NodeObserver watcher ? InputTap.watched(witnessed, watcher) : witnessed;
    }

    /** The way of one node's messages over the simulated network. */
    private final class Transport implements PeerTransport {
        private final NodeId self;
        private final ActorRef<NodeHub.Message> hub;

        Transport(NodeId self, ActorRef<NodeHub.Message> hub) {
            this.self = self;
            this.hub = hub;
        }

        @Override
        public void send(NodeId to, PeerEnvelope envelope) {
            carry(self, to, envelope);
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

    /** What is meant for {@code node} arrives at {@code other} from now on: its address is wrong, or was given to that one. */
    void misdirect(NodeId node, NodeId other) {
        misdirected.put(node, other);
    }

    private void carry(NodeId from, NodeId addressee, PeerEnvelope envelope) {
        NodeId to = misdirected.getOrDefault(addressee, addressee);
        NodeInvariants witness = witnesses.get(from);
        if (witness != null && world.node(from).isUp()) {
            witness.checkOutgoing(envelope.message());
        }
        world.network().send(from, to, envelope, arrived -> {
            ActorRef<RaftInput> raft = raftActors.get(to);
            if (raft != null) {
                raft.tell(arrived);
            }
        });
    }

    /** Returns the replica of {@code node}; empty if the node is down. */
    Optional<ActorRef<ReplicaInput>> replicaOf(NodeId node) {
        return Optional.ofNullable(replicas.get(node)).filter(replica -> !world.isGhost(replica.path()));
    }

    /** Tells {@code node}, if it is up, that {@code other} has crashed. */
    void tellCrashed(NodeId node, NodeId other) {
        ActorRef<RaftInput> raft = raftActors.get(node);
        if (raft != null && world.node(node).isUp()) {
            raft.tell(new PeerCrashed(other));
        }
    }

    /** Has the replica of {@code node} tell how it stands, if it is up and gets to it. */
    void askStatus(NodeId node, ActorRef<ReplicaStatus> replyTo) {
        ActorRef<ReplicaInput> replica = replicas.get(node);
        if (replica != null && world.node(node).isUp()) {
            replica.tell(new GetReplicaStatus(replyTo));
        }
    }

    /** Has {@code node} hand leadership over, if it is up, gets to it, and leads. */
    void handOver(NodeId node, Optional<NodeId> target, ActorRef<TransferOutcome> replyTo) {
        ActorRef<ReplicaInput> replica = replicas.get(node);
        if (replica != null && world.node(node).isUp()) {
            replica.tell(new RequestTransfer(target, replyTo));
        }
    }

    /** Has the members of the group changed, if {@code node} is up, gets to it, and leads. */
    void changeMembers(NodeId node, MembershipChange change, ActorRef<ChangeReply> replyTo) {
        ActorRef<RaftInput> raft = raftActors.get(node);
        if (raft != null && world.node(node).isUp() && !world.node(node).isPaused()) {
            raft.tell(new ChangeMembers(change, replyTo::tell));
        }
    }

    /** Starts a machine of a client, with a proxy on it that talks to the replicas over the network. */
    void startClient(NodeId client, Consumer<ActorRef<Object>> started) {
        startClient(client, nodes, started);
    }

    /** The same for a client whose contact points are {@code contacts}. */
    void startClient(NodeId client, List<NodeId> contacts, Consumer<ActorRef<Object>> started) {
        Relays relays = new Relays(client, contacts);
        system.start(world.node(client), relays.behavior(), started);
    }

    /** The ways between one client's proxy and the replicas: an actor for each direction and replica. */
    private final class Relays implements ReplicaLocator {
        private final NodeId client;
        private final List<NodeId> contacts;
        private final Map<NodeId, ActorRef<ReplicaInput>> toReplicas = new HashMap<>();
        private final Map<NodeId, ActorRef<ProxyInput>> fromReplicas = new HashMap<>();

        Relays(NodeId client, List<NodeId> contacts) {
            this.contacts = contacts;
            this.client = client;
        }

        /** The top actor of the client's machine, which is its proxy. */
        Behavior<Object> behavior() {
            return Behaviors.setup(context -> {
                ActorRef<ProxyInput> proxy = context.getSelf().narrow();
                for (NodeId node : nodes) {
                    // The way back belongs to no node: it must outlive the client, whose ref may be in a log of
                    // messages.
                    system.spawn(
                            "way-to-" + client + "~" + node + ProxyAddress.READS_LINEAGE,
                            way(node, client, () -> Optional.of(proxy)),
                            (ActorRef<ProxyInput> way) -> fromReplicas.put(node, way));
                    system.spawn(
                            "way-" + client + "-" + node,
                            Behaviors.<ReplicaInput>receiveMessage(message -> {
                                carryOnce(
                                        client,
                                        node,
                                        answeredOver(node, message),
                                        () -> Optional.ofNullable(replicas.get(node)));
                                return Behaviors.same();
                            }),
                            (ActorRef<ReplicaInput> way) -> toReplicas.put(node, way));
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
                                Duration.ofSeconds(2)),
                        world.node(client).clock(),
                        UnaryOperator.identity()));
            });
        }

        private <M> Behavior<M> way(NodeId from, NodeId to, Supplier<Optional<ActorRef<M>>> target) {
            return Behaviors.receiveMessage(message -> {
                carryOnce(from, to, message, target);
                return Behaviors.same();
            });
        }

        /** Between proxies and replicas Artery's promise holds, at most once: duplicates are for peers to bear. */
        private <M> void carryOnce(NodeId from, NodeId to, M message, Supplier<Optional<ActorRef<M>>> target) {
            AtomicBoolean arrivedBefore = new AtomicBoolean();
            world.network().send(from, to, message, arrived -> {
                if (!arrivedBefore.getAndSet(true)) {
                    target.get().ifPresent(receiver -> receiver.tell(arrived));
                }
            });
        }

        /** The same message with the way back over the network instead of the proxy itself. */
        private ReplicaInput answeredOver(NodeId node, ReplicaInput message) {
            ActorRef<ProxyInput> back = fromReplicas.get(node);
            if (back != null && message instanceof CommandBatch batch) {
                return new CommandBatch(back, batch.header(), batch.payload());
            } else if (back != null && message instanceof OpenSession) {
                return new OpenSession(back);
            }
            if (back != null && message instanceof GetReadIndex question) {
                return new GetReadIndex(back, question.ticket());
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
            ActorRef<ReplicaInput> way = toReplicas.get(new NodeId(contact));
            return way == null ? system.system().<ReplicaInput>deadLetters() : way;
        }

        @Override
        public boolean isLocal(ActorRef<ReplicaInput> replica) {
            return false; // What crosses the simulated network is serialized like what crosses a real one.
        }
    }
}
