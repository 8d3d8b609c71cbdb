package org.uitto.replicated.internal.release;

import java.util.Optional;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ReleaseMessage;

/** The services that a replica provides to its {@link ReleaseChecks}. Called on the replica's thread. */
public interface ReleaseHost {
    /** Requests Raft's status, which arrives at {@link ReleaseChecks#onRaftStatus}. */
    void requestRaftStatus();

    void transferLeadership(NodeId target);

    Optional<String> contactOf(NodeId member);

    /** Sends a message at most once. It arrives at the peer's {@link ReleaseChecks#onMessage}. */
    void send(String contact, ReleaseMessage message);

    /** Replaces the state with a peer's snapshot that has at least this index. */
    void copyState(String contact, long minIndex);

    boolean isHalted();

    /** Returns whether the replica votes without keeping a state. */
    boolean isStateless();

    /** Returns whether the store is opening a snapshot. */
    boolean isOpening();

    /** Returns whether a comparison of the replicas has put the state in doubt. */
    boolean hasStateError();

    boolean isMemoryLimitReached();
}
