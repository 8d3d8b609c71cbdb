package org.uitto.replicated;

import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.uitto.role.GroupStatus;

/**
 * How one replica stands at one moment.
 *
 * @param group how its node stands in the group
 * @param appliedIndex the last index whose entry is in its committed state
 * @param snapshotUnderWay whether a snapshot of its state is being taken
 * @param sessionCount how many sessions of proxies it remembers
 * @param stateDigest a checksum of its committed state and sessions, in hexadecimal: replicas that have applied the same index must
 *     agree; empty if it was not asked for, or if the state can't be serialized
 * @param failedEntities the entities of the group that this replica cannot run; the replica itself stays healthy
 */
public record ReplicaStatus(
        GroupStatus group,
        long appliedIndex,
        boolean snapshotUnderWay,
        int sessionCount,
        String stateDigest,
        FailedEntities failedEntities)
        implements NoSerializationVerificationNeeded, DeadLetterSuppression {
    /** Creates a status without failed entities. */
    public ReplicaStatus(
            GroupStatus group, long appliedIndex, boolean snapshotUnderWay, int sessionCount, String stateDigest) {
        this(group, appliedIndex, snapshotUnderWay, sessionCount, stateDigest, FailedEntities.NONE);
    }

    /** The same with all durations 0, see {@link GroupStatus#withoutTimes()}. */
    public ReplicaStatus withoutTimes() {
        return new ReplicaStatus(
                group.withoutTimes(), appliedIndex, snapshotUnderWay, sessionCount, stateDigest, failedEntities);
    }

    /** The same with this checksum of the state. */
    public ReplicaStatus withDigest(String digest) {
        return new ReplicaStatus(group, appliedIndex, snapshotUnderWay, sessionCount, digest, failedEntities);
    }
}
