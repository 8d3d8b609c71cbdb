package org.uitto.internal.registry;

import java.util.Optional;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;

/**
 * The part of a replica's status that placement depends on.
 *
 * @param term on the leader, its term; otherwise 0, or 1 for an empty log that {@link #isNew}
 * @param led on the leader, the group's newest configuration
 */
public record ReplicaSummary(GroupId group, Phase phase, long term, Optional<Configuration> led) {
    public enum Phase {
        /** It is loading its log, or has halted. */
        UNAVAILABLE,
        /** Its group belongs to a split in progress. */
        SPLITTING,
        EMPTY,
        HAS_LOG
    }

    /** Returns whether its node knows that no other has a log of the group. Releases before 0.7 ignore the term that encodes this. */
    public boolean isNew() {
        return phase == Phase.EMPTY && term > 0;
    }

    public static ReplicaSummary ofNew(GroupId group) {
        return new ReplicaSummary(group, Phase.EMPTY, 1, Optional.empty());
    }

    public static ReplicaSummary of(GroupId group, Phase phase) {
        return new ReplicaSummary(group, phase, 0, Optional.empty());
    }
}
