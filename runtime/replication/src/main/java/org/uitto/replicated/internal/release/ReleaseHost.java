package org.uitto.replicated.internal.release;

import java.util.Optional;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ReleaseReport;

/** The services that a replica provides to its {@link ReleaseChecks}. Called on the replica's thread. */
public interface ReleaseHost {
    /** Requests Raft's status, which arrives at {@link ReleaseChecks#onRaftStatus}. */
    void requestRaftStatus();

    /** Transfers the leadership to {@code target}, or to any voter if that is empty. */
    void transferLeadership(Optional<NodeId> target);

    Optional<String> contactOf(NodeId member);

    /** Sends a report at most once. It arrives at the peer's {@link ReleaseChecks#onReport}. */
    void send(String contact, ReleaseReport report);

    /** Replaces the state with a peer's snapshot that has at least this index. */
    void copyState(String contact, long minIndex);

    boolean isHalted();

    /** Returns whether the store is opening a snapshot. */
    boolean isOpening();

    /** Returns whether a comparison of the replicas has put the state in doubt. */
    boolean hasStateError();

    boolean isMemoryLimitReached();
}
