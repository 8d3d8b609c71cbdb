package org.uitto.testkit.internal.scale;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.core.PeerMessage;
import org.uitto.core.Quiescent;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.internal.LogView;
import org.uitto.log.store.SnapshotTransfer;
import org.uitto.node.ArteryTransport;
import org.uitto.node.Contact;
import org.uitto.node.GroupContacts;
import org.uitto.node.Members;
import org.uitto.node.NodeHub;
import org.uitto.node.ReplicaAddress;
import org.uitto.replicated.internal.divergence.ComparisonBudget;
import org.uitto.replicated.internal.divergence.ConsistencyCheckSetup;
import org.uitto.replicated.internal.events.EventRetention;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.replica.Replica;
import org.uitto.replicated.internal.replica.ReplicaSetup;
import org.uitto.role.internal.AgreedProtocolVersion;
import org.uitto.role.internal.PeerTransport;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.PeerEnvelope;
import org.uitto.role.internal.RaftSettings;
import org.uitto.role.internal.RaftSetup;
import org.uitto.role.internal.RoleObserver;
import org.uitto.testkit.internal.run.ReplicatedRegisters;
import org.uitto.testkit.internal.split.SimulatedProcess;
import org.uitto.testkit.internal.support.LogSilencer;

/** A node with its hub and its replicas, assembled as by {@code LocalReplicaRunner}. Counts the messages that it sends. */
final class ScaleNode {
    private final ScaleCluster cluster;
    private final SimulatedProcess process;
    private final Contact contact;
    private final ActorRef<NodeHub.Message> hub;
    private final ComparisonBudget comparisons;
    private final Map<GroupId, ActorRef<ReplicaInput>> replicas = new TreeMap<>();
    private final Map<GroupId, ActorRef<RaftInput>> raftActors = new HashMap<>();

    /** The groups that this node leads, each with whether it is quiescent. */
    private final Map<GroupId, Boolean> led = new TreeMap<>();

    private long sentCount;
    private long helloCount;

    ScaleNode(ScaleCluster cluster, SimulatedProcess process, Contact contact) {
        this.cluster = cluster;
        this.process = process;
        this.contact = contact;
        RaftSettings raft = cluster.settings().raft();
        this.comparisons =
                new ComparisonBudget(cluster.settings().comparisonInterval(), raft.quiesceAfter(), process.clock());
        NodeHub.Link link = (to, message) -> {
            ScaleNode peer = cluster.nodeAt(to);
            send(peer, message, peer.hub()::tell);
        };
        this.hub = process.spawn(
                NodeHub.create(new NodeHub.HubSetup(
                        contact,
                        link,
                        raft.heartbeatInterval(),
                        raft.electionTimeoutMax(),
                        process.clock(),
                        process.random("hub"),
                        false)),
                Members.HUB);
    }

    NodeId id() {
        return process.id();
    }

    Contact contact() {
        return contact;
    }

    SimulatedProcess process() {
        return process;
    }

    private ActorRef<NodeHub.Message> hub() {
        return hub;
    }

    /** Returns the number of messages that this node has sent to others. A batch counts as one. */
    long sentCount() {
        return sentCount;
    }

    /** Returns the number of hellos that the replicas have sent. */
    long helloCount() {
        return helloCount;
    }

    /** Returns the groups that this node leads, each with whether it is quiescent; none if the node is lost. */
    Map<GroupId, Boolean> led() {
        return process.isAlive() ? led : Map.of();
    }

    /** Returns whether a replica of {@code group} has been started here. */
    boolean runs(GroupId group) {
        return replicas.containsKey(group);
    }

    /** Sends {@code message} over the network to the replica of {@code group} on {@code to}. */
    void send(ScaleNode to, GroupId group, ReplicaInput message) {
        send(to, message, arrived -> to.deliver(group, arrived));
    }

    private <T> void send(ScaleNode to, T message, Consumer<T> receiver) {
        sentCount++;
        process.sendToPeer(to.id(), message, receiver);
    }

    /** Passes a message that has arrived to the replica of {@code group}, if that runs. */
    void deliver(GroupId group, ReplicaInput message) {
        Optional.ofNullable(replicas.get(group)).ifPresent(replica -> replica.tell(message));
    }

    /** Starts the replica of {@code group}, unless it runs. {@code members} is unknown on a node that has only contact points. */
    void start(GroupId group, Configuration members) {
        if (runs(group)) {
            return;
        }
        String address = new ReplicaAddress(contact, 1).toString();
        GroupContacts contacts = new GroupContacts(cluster.settings().members());
        contacts.heardFrom(id(), address);
        AgreedProtocolVersion version = new AgreedProtocolVersion();
        ReplicaSetup setup = new ReplicaSetup(
                id(),
                cluster.settings().replica(),
                node -> contacts.addressOf(node).map(ReplicaAddress::toString),
                contacts::all,
                notices -> raftBehavior(new RaftSetup(
                        group,
                        id(),
                        address,
                        members.speaking(ProtocolVersion.THIRD),
                        cluster.settings().raft(),
                        new Transport(group, contacts),
                        notices,
                        process.clock(),
                        process.random("elections in " + group),
                        leadershipObserver(group).and(version).and(LogSilencer.ROLE),
                        index -> true)),
                Props.empty(),
                process::millis,
                new ConsistencyCheckSetup(
                        group, address, (to, message) -> send(cluster.nodeAt(to), group, message), comparisons),
                EventRetention.OFF,
                version,
                () -> contacts.isLeftOut(id()));
        replicas.put(group, process.spawn(Replica.create(setup, new ReplicatedRegisters()), group.value()));
    }

    private Behavior<RaftInput> raftBehavior(RaftSetup setup) {
        return Behaviors.setup(context -> {
            LogSilencer.mute(context);
            hub.tell(new NodeHub.Hosted(setup.group(), context.getSelf()));
            raftActors.put(setup.group(), context.getSelf());
            return setup.behavior();
        });
    }

    private RoleObserver leadershipObserver(GroupId group) {
        return new RoleObserver() {
            @Override
            public void onTransition(RoleState before, Transition transition, LogView log) {
                if (transition.next() instanceof RoleState.Leader leader) {
                    led.put(group, leader.quiescent());
                } else if (before instanceof RoleState.Leader) {
                    led.remove(group);
                }
            }
        };
    }

    /** Sends the same messages through the hub as {@link ArteryTransport} does. */
    private final class Transport implements PeerTransport {
        private final GroupId group;
        private final GroupContacts contacts;

        Transport(GroupId group, GroupContacts contacts) {
            this.group = group;
            this.contacts = contacts;
        }

        @Override
        public void heardFrom(NodeId node, String address) {
            contacts.heardFrom(node, address);
        }

        @Override
        public void onConfiguration(Configuration configuration) {
            contacts.onConfiguration(configuration);
        }

        @Override
        public void send(NodeId to, PeerEnvelope envelope) {
            ScaleNode peer = cluster.node(to);
            if (envelope.message() instanceof PeerMessage.Hello) {
                helloCount++;
            }
            if (ArteryTransport.isBatchable(envelope.message())) {
                hub.tell(new NodeHub.Outgoing(peer.contact, envelope));
            } else {
                ScaleNode.this.send(
                        peer,
                        envelope,
                        arrived ->
                                Optional.ofNullable(peer.raftActors.get(group)).ifPresent(raft -> raft.tell(arrived)));
            }
        }

        @Override
        public void send(NodeId to, SnapshotTransfer message) {
            cluster.world().fail(new AssertionError(group + " sent a snapshot, although its log is never compacted"));
        }

        @Override
        public void quiesce(Quiescent quiescent, SortedSet<NodeId> followers, ActorRef<RaftInput> raft) {
            hub.tell(new NodeHub.Quiesces(group, quiescent, contactsOf(followers), raft));
        }

        @Override
        public void pingAbsent(Set<NodeId> absent) {
            hub.tell(new NodeHub.PingAbsent(group, contactsOf(absent)));
        }

        @Override
        public void wake() {
            hub.tell(new NodeHub.Wakes(group));
        }

        private List<Contact> contactsOf(Set<NodeId> nodes) {
            return nodes.stream()
                    .sorted()
                    .map(node -> cluster.node(node).contact)
                    .toList();
        }
    }
}
