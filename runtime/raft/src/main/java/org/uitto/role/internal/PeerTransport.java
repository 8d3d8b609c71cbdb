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

/** Sends messages to peers, at most once and in no guaranteed order. Never blocks or throws. */
public interface PeerTransport {
    /** The name of a replica's Raft actor. */
    String RAFT = "raft";

    /** The name of the Raft actor's child that receives the messages of {@link #send(NodeId, SnapshotTransfer)}. */
    String SNAPSHOTS = "snapshots";

    /** Records the address that {@code node} advertised in a message. */
    default void heardFrom(NodeId node, String contact) {}

    /** Sends the next hello for {@code node} to {@code contact} too: a sender there has yet to declare its group. */
    default void heardFromUndeclared(NodeId node, String contact) {}

    /**
     * Returns the {@code host:port} that {@code node}, which may be this one, advertises; empty if no message from it
     * has arrived.
     */
    default Optional<String> whereabouts(NodeId node) {
        return Optional.empty();
    }

    /** Sets the current members of the group. */
    default void onConfiguration(Configuration configuration) {}

    /**
     * Marks this replica as quiescent until {@link #wake()}.
     *
     * @param followers the followers to notify periodically if this node is the leader; otherwise empty, and it expects
     *     such notices
     * @param raft the actor to wake if the other side times out
     */
    void quiesce(Quiescent quiescent, SortedSet<NodeId> followers, ActorRef<RaftInput> raft);

    /** Keeps this quiescent leader discoverable by the {@code absent} members until {@link #wake()}. Follows {@link #quiesce}. */
    default void pingAbsent(Set<NodeId> absent) {}

    /** Sends {@code query} to the nodes outside the initial members that may have this group. */
    default void discover(PeerEnvelope query) {}

    /** Returns how long, from now, a reply to {@link #discover} may take; zero if this transport has no discovery. */
    default Duration discoveryTime() {
        return Duration.ZERO;
    }

    /**
     * Returns why this node cannot rule out yet that the group exists, as text for the log. Asks the nodes again that
     * have yet to confirm that they do not have it.
     */
    default Optional<String> bootstrapObstacle() {
        return Optional.empty();
    }

    /** Returns whether the leader has confirmed that this node is not a member, so that it need not call its peers. */
    default boolean isConfirmedNonMember() {
        return false;
    }

    /**
     * Returns whether a replica with an empty log may handle {@code envelope}, which may come from another cluster.
     *
     * @param redeliver runs on any thread if the result was false only because the sender had to be asked first
     */
    default boolean admits(PeerEnvelope envelope, Runnable redeliver) {
        return true;
    }

    /** Ends {@link #quiesce}. */
    void wake();

    /** Sends {@code envelope} to {@code to}'s actor of the same group. */
    void send(NodeId to, PeerEnvelope envelope);

    /** Sends {@code envelope} to the node {@code to} at {@code address}. It need not be a member, and a member may have the same id. */
    default void sendTo(NodeId to, String address, PeerEnvelope envelope) {
        send(to, envelope);
    }

    /**
     * Sends {@code message} to {@code to}'s snapshot storage of the same group, without delaying the other messages.
     */
    void send(NodeId to, SnapshotTransfer message);
}
