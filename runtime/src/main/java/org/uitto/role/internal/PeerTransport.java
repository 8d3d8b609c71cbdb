package org.uitto.role.internal;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.core.Quiescent;
import org.uitto.log.Configuration;
import org.uitto.log.NodeId;
import org.uitto.log.store.SnapshotTransfer;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

/** Carries messages to peers, each at most once and in no promised order. Never blocks, never throws. */
public interface PeerTransport {
    /** The name of the actor below a replica that takes part in its group. */
    String RAFT = "raft";

    /** The name of the actor below a group's that takes what {@link #send(NodeId, SnapshotTransfer)} carries. */
    String SNAPSHOTS = "snapshots";

    /** {@code node} has been heard, and says that it is reached at {@code contact}. */
    default void heardFrom(NodeId node, String contact) {}

    /** Where {@code node}, or this one, is reached as it says itself, {@code host:port}; empty if it was not heard. */
    default Optional<String> whereabouts(NodeId node) {
        return Optional.empty();
    }

    /** Who takes part in the group from now on. */
    default void onConfiguration(Configuration configuration) {}

    /**
     * This node's part in the group is {@code quiescent} from now on, until {@link #wake()}.
     *
     * @param followers who are to be told again and again, if this node leads; else empty, and it waits to be told
     * @param raft is told to wake if the other side is not heard in time
     */
    void quiesce(Quiescent quiescent, SortedSet<NodeId> followers, ActorRef<RaftInput> raft);

    /** Keeps this quiescent leader discoverable by the {@code absent} members until {@link #wake()}. Follows {@link #quiesce}. */
    default void pingAbsent(Set<NodeId> absent) {}

    /** Sends {@code query} to the nodes outside the first members that may have this group. */
    default void discover(PeerEnvelope query) {}

    /** Returns how long, from now, a reply to {@link #discover} may take; zero if this transport has no discovery. */
    default Duration discoveryTime() {
        return Duration.ZERO;
    }

    /** Ends {@link #quiesce}. */
    void wake();

    /** Sends {@code envelope} to {@code to}'s actor of the same group. */
    void send(NodeId to, PeerEnvelope envelope);

    /** Sends {@code envelope} to the node {@code to} at {@code address}. It need not be a member, and a member may have the same id. */
    default void sendTo(NodeId to, String address, PeerEnvelope envelope) {
        send(to, envelope);
    }

    /** Sends {@code message} to {@code to}'s snapshot storage of the same group, without holding up the other messages. */
    void send(NodeId to, SnapshotTransfer message);
}
