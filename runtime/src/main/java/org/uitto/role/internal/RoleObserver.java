package org.uitto.role.internal;

import org.slf4j.Logger;
import org.uitto.core.PeerMessage;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LogView;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

/**
 * Watches a node decide, on the node's own thread: for tests that check invariants at every step, and for whoever wants to
 * see the protocol at work. The methods change nothing unless overridden; none may block or throw.
 */
public interface RoleObserver {
    /** Watches nothing. */
    RoleObserver NONE = new RoleObserver() {};

    /** The role of a node that takes part, in the words of its status. */
    static GroupStatus.Role roleIn(RoleState state) {
        if (state instanceof RoleState.Follower) {
            return GroupStatus.Role.FOLLOWER;
        } else if (state instanceof RoleState.Newcomer) {
            return GroupStatus.Role.NEWCOMER;
        } else if (state instanceof RoleState.PreCandidate) {
            return GroupStatus.Role.PRE_CANDIDATE;
        }
        return state instanceof RoleState.Candidate ? GroupStatus.Role.CANDIDATE : GroupStatus.Role.LEADER;
    }

    /** The node can't take part at all: its log or its snapshot can't be read back. */
    default void onRefused(String reason, Throwable cause) {}

    /** The node has recovered with {@code log} and begins as {@code initial}. */
    default void onStarted(RoleState initial, LogView log) {}

    /**
     * The node is about to do what its rules have decided. A test may have it do something else, to see that its checks
     * notice.
     */
    default Transition onDecision(RoleState before, Transition decision, LogView log) {
        return decision;
    }

    /** The node has decided; {@code log} is already as {@code transition} wants it, messages have not been sent. */
    default void onTransition(RoleState before, Transition transition, LogView log) {}

    /** The node takes no further part in the group, for {@code reason}, which {@code cause} has brought about. */
    default void onHalted(RoleState state, String reason, Throwable cause) {}

    /**
     * What ended the node's part was its journal or its snapshot store, which could not be written or read. Nobody knows what of
     * the last write is durable; a start of its own finds out. Follows {@link #onHalted} or {@link #onRefused}.
     */
    default void onStorageFailed(Throwable cause) {}

    /** A write, and all before it, has become durable. */
    default void onDurable(Persisted persisted) {}

    /** A message of a peer has arrived; that of a start which is over is dropped after this. */
    default void onReceived(PeerEnvelope envelope) {}

    /** A message leaves for {@code to}; whether it arrives is another matter. */
    default void onSent(NodeId to, PeerMessage message) {}

    /** Where the node says what it does, instead of in {@code own}, the log of its actor. */
    default Logger log(Logger own) {
        return own;
    }

    /** This observer and then {@code other}. */
    default RoleObserver and(RoleObserver other) {
        return new Observers(this, other);
    }
}
