package org.uitto.replicated.internal.state;

import java.time.Duration;
import org.uitto.kryo.SizeLimit;

/**
 * The bounds of a replica.
 *
 * @param maxUncommittedCommands how many commands may wait for their commit; more are refused as overload
 * @param maxUncommittedBytes how many bytes of events may wait for their commit; more are refused as overload
 * @param maxEventBytes the most that the events of one command and its reply may be together; more are rejected
 * @param maxAnswerBytes the most that one message of answers carries; a larger reply can't be sent to another node
 * @param snapshotAfterBytes after how many bytes of events a snapshot is taken; each replica waits up to a quarter less
 * @param snapshotBufferBytes how many bytes of a snapshot may wait for the disk
 * @param sessionExpiry how long after its last command the session of a proxy is forgotten
 * @param maxSessions how many sessions are kept; at least 1
 */
public record ReplicaSettings(
        int maxUncommittedCommands,
        long maxUncommittedBytes,
        int maxEventBytes,
        int maxAnswerBytes,
        long snapshotAfterBytes,
        int snapshotBufferBytes,
        Duration sessionExpiry,
        int maxSessions) {
    /** Of a replica whose snapshots never wait for the disk, as it must be where one thread runs everything. */
    public ReplicaSettings(
            int maxUncommittedCommands,
            long maxUncommittedBytes,
            int maxEventBytes,
            int maxAnswerBytes,
            long snapshotAfterBytes,
            Duration sessionExpiry,
            int maxSessions) {
        this(
                maxUncommittedCommands,
                maxUncommittedBytes,
                maxEventBytes,
                maxAnswerBytes,
                snapshotAfterBytes,
                Integer.MAX_VALUE,
                sessionExpiry,
                maxSessions);
    }

    /** How large the events of one command and its reply may be. */
    public SizeLimit eventLimit() {
        return new SizeLimit(maxEventBytes, "uitto.replica.max-event-bytes");
    }

    /** How large a reply to another node may be. */
    SizeLimit answerLimit() {
        return new SizeLimit(maxAnswerBytes, "uitto.replica.max-answer-bytes");
    }
}
