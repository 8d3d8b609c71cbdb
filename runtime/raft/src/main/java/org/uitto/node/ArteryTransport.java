package org.uitto.node;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.core.PeerMessage;
import org.uitto.core.PeerMessage.AppendEntries;
import org.uitto.core.PeerMessage.Heartbeat;
import org.uitto.core.PeerMessage.HeartbeatReply;
import org.uitto.core.PeerMessage.Hello;
import org.uitto.core.PeerMessage.HelloReply;
import org.uitto.core.PeerMessage.RequestPreVote;
import org.uitto.core.PeerMessage.RequestVote;
import org.uitto.core.Quiescent;
import org.uitto.log.Configuration;
import org.uitto.log.EntryBatch;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.store.SnapshotTransfer;
import org.uitto.node.NodeHub.Outgoing;
import org.uitto.node.NodeHub.Quiesces;
import org.uitto.node.NodeHub.Wakes;
import org.uitto.node.internal.Remoting;
import org.uitto.pieces.LargeMessages;
import org.uitto.role.internal.PeerTransport;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

/**
 * Sends one group's messages over Pekko remoting. Peers are addressed by node id and path, never by a remembered actor
 * instance, so a restarted node is the same peer. A peer that has not sent a message yet is reached through an actor
 * selection, at all of its candidate addresses. Used by the group's Raft actor and by its snapshot actor.
 *
 * <p>Hello messages, and heartbeats that no request is waiting for, go through the {@link NodeHub}, batched with those
 * of other groups.
 */
@InternalApi
public final class ArteryTransport implements PeerTransport {
    private static final int MAX_UNANSWERED_PRE_VOTES = 8;

    private final Remoting remoting;
    private final Members members;
    private final GroupId group;
    private final GroupContacts contacts;
    private final ActorRef<NodeHub.Message> hub;
    private final Map<ReplicaAddress, ActorRef<RaftInput>> peers = new HashMap<>();
    private final Map<ReplicaAddress, ActorRef<SnapshotTransfer>> snapshots = new ConcurrentHashMap<>();
    private final Map<NodeId, Integer> unansweredPreVotes = new HashMap<>();
    private final Discovery discovery;
    private final LargeMessages messages;
    private final SnapshotChannelSelector snapshotChannels = new SnapshotChannelSelector();

    /**
     * Describes the search for an existing group that precedes a bootstrap.
     *
     * @param nodes the configured nodes that are not initial members of the group
     * @param time see {@link PeerTransport#discoveryTime()}
     * @param obstacle see {@link PeerTransport#bootstrapObstacle()}
     * @param isNonMember see {@link PeerTransport#isConfirmedNonMember()}
     * @param admits see {@link PeerTransport#admits}
     */
    public record Discovery(
            List<Contact> nodes,
            Supplier<Duration> time,
            Supplier<Optional<String>> obstacle,
            BooleanSupplier isNonMember,
            BiPredicate<PeerEnvelope, Runnable> admits) {}

    /**
     * Creates the transport for {@code group}, which reaches the peers through {@code remoting}.
     *
     * @param contacts the addresses of its nodes
     * @param hub this node's hub
     */
    public ArteryTransport(
            ActorSystem<?> system,
            Remoting remoting,
            Members members,
            GroupId group,
            GroupContacts contacts,
            ActorRef<NodeHub.Message> hub,
            Discovery discovery) {
        this.remoting = remoting;
        this.members = members;
        this.group = group;
        this.contacts = contacts;
        this.hub = hub;
        this.discovery = discovery;
        this.messages = LargeMessages.get(system);
    }

    @Override
    public void heardFrom(NodeId node, String address) {
        contacts.heardFrom(node, address);
        unansweredPreVotes.remove(node);
    }

    @Override
    public void heardFromUndeclared(NodeId node, String address) {
        contacts.heardFromUndeclared(node, address);
    }

    @Override
    public Optional<String> whereabouts(NodeId node) {
        return contacts.reportedAddress(node);
    }

    @Override
    public void onConfiguration(Configuration configuration) {
        contacts.onConfiguration(configuration);
    }

    @Override
    public void quiesce(Quiescent quiescent, SortedSet<NodeId> followers, ActorRef<RaftInput> raft) {
        hub.tell(new Quiesces(group, quiescent, contactsOf(followers), raft));
    }

    private List<Contact> contactsOf(Set<NodeId> nodes) {
        return nodes.stream()
                .flatMap(node -> contacts.addressOf(node).stream())
                .map(ReplicaAddress::contact)
                .toList();
    }

    @Override
    public void pingAbsent(Set<NodeId> absent) {
        hub.tell(new NodeHub.PingAbsent(group, contactsOf(absent)));
    }

    @Override
    public void discover(PeerEnvelope query) {
        hub.tell(new NodeHub.Discover(query, isConfirmedNonMember() ? List.of() : discovery.nodes()));
    }

    @Override
    public boolean isConfirmedNonMember() {
        return discovery.isNonMember().getAsBoolean();
    }

    @Override
    public Duration discoveryTime() {
        return discovery.time().get();
    }

    @Override
    public Optional<String> bootstrapObstacle() {
        return discovery.obstacle().get();
    }

    @Override
    public boolean admits(PeerEnvelope envelope, Runnable redeliver) {
        return discovery.admits().test(envelope, redeliver);
    }

    @Override
    public void wake() {
        hub.tell(new Wakes(group));
    }

    @Override
    public void send(NodeId to, PeerEnvelope envelope) {
        if (envelope.message() instanceof RequestPreVote
                && unansweredPreVotes.merge(to, 1, Integer::sum) % MAX_UNANSWERED_PRE_VOTES == 0) {
            // The peer may have restarted. It does not announce that if its log is too old to list this node.
            contacts.addressOf(to).ifPresent(address -> send(ReplicaAddress.at(address.contact()), envelope));
        } else if (isDiscoveryMessage(envelope.message())) {
            List<ReplicaAddress> addresses = contacts.candidateAddresses(to);
            for (int i = 0; i < addresses.size(); i++) {
                send(addresses.get(i), i == 0 ? envelope : withoutCommitIndex(envelope));
            }
        } else {
            contacts.addressOf(to).ifPresent(address -> send(address, envelope));
        }
    }

    @Override
    public void sendTo(NodeId to, String address, PeerEnvelope envelope) {
        ReplicaAddress.parse(address).ifPresent(parsed -> send(parsed, envelope));
    }

    private void send(ReplicaAddress address, PeerEnvelope envelope) {
        if (isBatchable(envelope.message())) {
            hub.tell(new Outgoing(address.contact(), envelope));
        } else if (address.isExact()) {
            send(peerAt(address), envelope);
        } else {
            sendToSelection(members.raftPath(group, address), envelope);
        }
    }

    private void send(ActorRef<RaftInput> peer, PeerEnvelope envelope) {
        PeerMessage message = envelope.message();
        if (message instanceof AppendEntries entries) {
            // Must not overtake a large, chunked AppendEntries: the follower would reject it.
            int lengthBytes = Math.toIntExact(EntryBatch.lengthBytesOf(entries.batches()));
            messages.tellUrgently(peer, envelope, lengthBytes, entries.lastIndex());
        } else {
            peer.tell(envelope);
        }
    }

    /**
     * Returns whether {@code message} may be the first that a peer receives from this node. The reply reveals the
     * peer's address.
     */
    private static boolean isDiscoveryMessage(PeerMessage message) {
        return message instanceof Hello
                || message instanceof RequestPreVote
                || message instanceof RequestVote
                || message instanceof Heartbeat;
    }

    /**
     * Removes the commit index from a heartbeat, because the address may now belong to another node with a different
     * log.
     */
    private static PeerEnvelope withoutCommitIndex(PeerEnvelope envelope) {
        if (!(envelope.message() instanceof Heartbeat beat)) {
            return envelope;
        }
        Heartbeat withoutCommit = new Heartbeat(beat.term(), beat.from(), 0, beat.round(), beat.awaited());
        return new PeerEnvelope(
                envelope.group(), envelope.start(), envelope.contact(), withoutCommit, envelope.senderInfo());
    }

    /** Returns whether {@code message} can be batched, because neither a command nor an election waits for it. */
    public static boolean isBatchable(PeerMessage message) {
        return message instanceof Hello
                || message instanceof HelloReply
                || (message instanceof Heartbeat heartbeat && !heartbeat.awaited())
                || (message instanceof HeartbeatReply reply && !reply.awaited());
    }

    @Override
    public void send(NodeId to, SnapshotTransfer message) {
        contacts.addressOf(to).ifPresent(address -> {
            if (address.isExact() && !snapshotChannels.usesOrdinaryChannel(to, message)) {
                snapshots.computeIfAbsent(address, this::snapshotsAt).tell(message);
            } else {
                sendToSelection(members.snapshotsPath(group, address), message);
            }
        });
    }

    /** Messages to a selection use Artery's ordinary channel, never the one for large messages. */
    private void sendToSelection(String pattern, Object message) {
        remoting.select(pattern).tell(message, org.apache.pekko.actor.ActorRef.noSender());
    }

    private ActorRef<SnapshotTransfer> snapshotsAt(ReplicaAddress address) {
        return remoting.resolve(members.snapshotsPath(group, address));
    }

    private ActorRef<RaftInput> peerAt(ReplicaAddress address) {
        return peers.computeIfAbsent(address, added -> remoting.resolve(members.raftPath(group, added)));
    }
}
