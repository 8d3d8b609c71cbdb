package org.uitto.testkit.internal.split;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.uitto.core.Quiescent;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.store.SnapshotTransfer;
import org.uitto.node.Contact;
import org.uitto.node.GroupContacts;
import org.uitto.node.NodeHub;
import org.uitto.role.internal.PeerTransport;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.PeerEnvelope;
import org.uitto.testkit.internal.invariants.NodeInvariants;

/** Sends the Raft messages of one replica over the simulated network, and tracks its peers' addresses as in production. */
final class SimulatedTransport implements PeerTransport {

    private final SplitCluster cluster;
    private final SimulatedProcess process;
    private final GroupId group;
    private final GroupContacts contacts;
    private final ActorRef<NodeHub.Message> hub;
    private final NodeInvariants checker;

    SimulatedTransport(
            SplitCluster cluster,
            SimulatedProcess process,
            GroupId group,
            GroupContacts contacts,
            ActorRef<NodeHub.Message> hub,
            NodeInvariants checker) {
        this.cluster = cluster;
        this.process = process;
        this.group = group;
        this.contacts = contacts;
        this.hub = hub;
        this.checker = checker;
    }

    @Override
    public void heardFrom(NodeId node, String contact) {
        contacts.heardFrom(node, contact);
    }

    @Override
    public void onConfiguration(Configuration configuration) {
        contacts.onConfiguration(configuration);
    }

    @Override
    public void send(NodeId to, PeerEnvelope envelope) {
        if (process.isAlive()) {
            checker.checkOutgoing(envelope.message());
        }
        process.sendToPeer(to, envelope, arrived -> cluster.raftOf(to, group).ifPresent(raft -> raft.tell(arrived)));
    }

    @Override
    public void send(NodeId to, SnapshotTransfer message) {
        process.sendToPeer(
                to,
                message,
                arrived -> cluster.raftOf(to, group)
                        .ifPresent(raft -> Adapter.toClassic(cluster.system())
                                .actorSelection(raft.path().child(SNAPSHOTS))
                                .tell(arrived, org.apache.pekko.actor.ActorRef.noSender())));
    }

    @Override
    public void quiesce(Quiescent quiescent, SortedSet<NodeId> followers, ActorRef<RaftInput> raft) {
        hub.tell(new NodeHub.Quiesces(group, quiescent, contactsOf(followers), raft));
    }

    @Override
    public void wake() {
        hub.tell(new NodeHub.Wakes(group));
    }

    @Override
    public void pingAbsent(Set<NodeId> absent) {
        hub.tell(new NodeHub.PingAbsent(group, contactsOf(absent)));
    }

    @Override
    public void discover(PeerEnvelope query) {
        hub.tell(new NodeHub.Discover(query, List.of()));
    }

    @Override
    public Duration discoveryTime() {
        return cluster.setup().raft().electionTimeoutMin().dividedBy(2);
    }

    private static List<Contact> contactsOf(Set<NodeId> nodes) {
        return nodes.stream().sorted().map(SplitCluster::contactOf).toList();
    }
}
