package org.uitto.role.internal;

import java.time.Duration;
import org.uitto.core.ProtocolLimits;
import org.uitto.log.ProtocolVersion;

/**
 * The Raft settings of a node.
 *
 * @param heartbeatInterval the interval between a leader's heartbeats
 * @param electionTimeoutMin the minimum election timeout
 * @param electionTimeoutMax the maximum election timeout; each timeout is random between the two
 * @param resendInterval how long a leader waits for a reply before it resends entries
 * @param maxAppendBytes the maximum size of the entries in one message, unless a single entry is larger
 * @param maxInFlightMessages the maximum number of messages with entries in flight to one follower
 * @param maxInFlightBytes the maximum size of the entries in flight to one follower
 * @param retainedLogBytes the size of the entries that are kept although a snapshot covers them
 * @param lease see {@link ProtocolLimits#leaseNanos()}
 * @param snapshotPartBytes the size of the parts in which snapshots are stored
 * @param snapshotChunkBytes the maximum number of snapshot bytes in one message
 * @param snapshotBufferBytes the maximum size of a snapshot that is held in memory
 * @param quiesceAfter the idle time after which a group becomes quiescent; zero for never
 * @param version the {@link ProtocolVersion} that the node supports
 */
public record RaftSettings(
        Duration heartbeatInterval,
        Duration electionTimeoutMin,
        Duration electionTimeoutMax,
        Duration resendInterval,
        long maxAppendBytes,
        int maxInFlightMessages,
        long maxInFlightBytes,
        long retainedLogBytes,
        Duration lease,
        int snapshotPartBytes,
        int snapshotChunkBytes,
        int snapshotBufferBytes,
        Duration quiesceAfter,
        int version) {
    /** Throws an {@link IllegalArgumentException} for timeouts that would prevent a stable leader. */
    public RaftSettings {
        if (electionTimeoutMin.compareTo(heartbeatInterval) <= 0
                || electionTimeoutMax.compareTo(electionTimeoutMin) < 0) {
            throw new IllegalArgumentException("Election timeouts from " + electionTimeoutMin.toMillis() + " to "
                    + electionTimeoutMax.toMillis() + " ms with a heartbeat every " + heartbeatInterval.toMillis()
                    + " ms would cause constant elections. Set the minimum to four heartbeat intervals, and the"
                    + " maximum to twice that.");
        }
    }

    /** Creates settings without leases and quiescence, with the current protocol version, that hold snapshots of any size in memory. */
    public RaftSettings(
            Duration heartbeatInterval,
            Duration electionTimeoutMin,
            Duration electionTimeoutMax,
            Duration resendInterval,
            long maxAppendBytes,
            int maxInFlightMessages,
            long maxInFlightBytes,
            long retainedLogBytes,
            int snapshotPartBytes,
            int snapshotChunkBytes) {
        this(
                heartbeatInterval,
                electionTimeoutMin,
                electionTimeoutMax,
                resendInterval,
                maxAppendBytes,
                maxInFlightMessages,
                maxInFlightBytes,
                retainedLogBytes,
                Duration.ZERO,
                snapshotPartBytes,
                snapshotChunkBytes,
                Integer.MAX_VALUE,
                Duration.ZERO,
                ProtocolVersion.PRESENT);
    }

    /** Returns the oldest protocol version that the node works with. */
    public int oldestVersion() {
        return ProtocolVersion.oldestOf(version);
    }

    /** Returns the settings that the rules need. */
    ProtocolLimits limits(boolean compactsFirstEntry) {
        return new ProtocolLimits(
                electionTimeoutMin.toNanos(),
                electionTimeoutMax.toNanos(),
                resendInterval.toNanos(),
                maxAppendBytes,
                maxInFlightMessages,
                maxInFlightBytes,
                retainedLogBytes,
                lease.toNanos(),
                compactsFirstEntry);
    }

    public RaftSettings withLease(Duration newLease) {
        return with(newLease, quiesceAfter, version, maxInFlightMessages);
    }

    public RaftSettings withQuiesceAfter(Duration newQuiesceAfter) {
        return with(lease, newQuiesceAfter, version, maxInFlightMessages);
    }

    public RaftSettings withVersion(int newVersion) {
        return with(lease, quiesceAfter, newVersion, maxInFlightMessages);
    }

    /** Doubles the window. Separate groups would each have their own, so that a command would not wait for the fsyncs of other types. */
    public RaftSettings ofSharedLog() {
        return with(lease, quiesceAfter, version, (int) Math.min(Integer.MAX_VALUE, 2L * maxInFlightMessages));
    }

    private RaftSettings with(Duration newLease, Duration newQuiesceAfter, int newVersion, int newMaxInFlightMessages) {
        return new RaftSettings(
                heartbeatInterval,
                electionTimeoutMin,
                electionTimeoutMax,
                resendInterval,
                maxAppendBytes,
                newMaxInFlightMessages,
                maxInFlightBytes,
                retainedLogBytes,
                newLease,
                snapshotPartBytes,
                snapshotChunkBytes,
                snapshotBufferBytes,
                newQuiesceAfter,
                newVersion);
    }
}
