package org.uitto.replicated;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.role.GroupStatus;

/**
 * The status of one replica at one point in time.
 *
 * @param group the Raft status of its node in the group
 * @param appliedIndex the index of the last entry applied to its committed state
 * @param snapshotUnderWay whether a snapshot of its state is in progress
 * @param sessionCount the number of proxy sessions that it keeps
 * @param stateDigest a checksum of its committed state and sessions, in hexadecimal, which must be equal on replicas
 *     with the same applied index; empty if it was not requested or the state cannot be serialized
 * @param failedEntities the entities of the group that this replica cannot run; the replica itself stays healthy
 * @param memoryLimit which member has reached its memory limit, in words; empty if none has. A follower knows this only of
 *     its own node
 * @param oldVersions the classes of which it stores an old version
 * @param views the views of its entities
 * @param release what the release of the application on its node cannot read
 * @param parts the entity types of a shared log; none for any other group
 */
public record ReplicaStatus(
        GroupStatus group,
        long appliedIndex,
        boolean snapshotUnderWay,
        int sessionCount,
        String stateDigest,
        FailedEntities failedEntities,
        Optional<String> memoryLimit,
        OldVersions oldVersions,
        List<ViewStatus> views,
        ReleaseStatus release,
        List<PartStatus> parts)
        implements NoSerializationVerificationNeeded, DeadLetterSuppression {
    /** Copies the lists. */
    public ReplicaStatus {
        views = List.copyOf(views);
        parts = List.copyOf(parts);
    }

    /** Returns the named failed entities by the group of their type, with their own ids. Those of a shared log otherwise start with that group. */
    public SortedMap<String, List<FailedEntities.Failure>> failuresByGroup() {
        SortedMap<String, List<FailedEntities.Failure>> byGroup = new TreeMap<>();
        for (FailedEntities.Failure failure : failedEntities.named()) {
            String[] key = parts.isEmpty()
                    ? new String[] {group.group().value(), failure.entityId()}
                    : failure.entityId().split("\\|", 2);
            byGroup.computeIfAbsent(key[0], _ -> new ArrayList<>())
                    .add(new FailedEntities.Failure(key[key.length - 1], failure.event(), failure.error()));
        }
        return byGroup;
    }

    /**
     * Returns the status of a replica of which only the group's status and the applied index are known.
     *
     * @hidden
     */
    @InternalApi
    public static ReplicaStatus of(GroupStatus group, long appliedIndex) {
        return new ReplicaStatus(
                group,
                appliedIndex,
                false,
                0,
                "",
                FailedEntities.NONE,
                Optional.empty(),
                OldVersions.UNKNOWN,
                List.of(),
                ReleaseStatus.COMPATIBLE,
                List.of());
    }

    /** Returns a copy with all durations set to 0; see {@link GroupStatus#withoutTimes()}. */
    public ReplicaStatus withoutTimes() {
        return new ReplicaStatus(
                group.withoutTimes(),
                appliedIndex,
                snapshotUnderWay,
                sessionCount,
                stateDigest,
                failedEntities,
                memoryLimit,
                oldVersions,
                views,
                release,
                parts);
    }

    /** Returns a copy with the given state checksum. */
    public ReplicaStatus withDigest(String digest) {
        return new ReplicaStatus(
                group,
                appliedIndex,
                snapshotUnderWay,
                sessionCount,
                digest,
                failedEntities,
                memoryLimit,
                oldVersions,
                views,
                release,
                parts);
    }
}
