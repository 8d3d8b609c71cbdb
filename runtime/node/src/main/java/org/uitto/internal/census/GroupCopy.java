package org.uitto.internal.census;

import java.util.Optional;
import org.uitto.log.internal.Tombstone;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;

/**
 * One node's copy of one group, or the lack of it.
 *
 * @param status present exactly if the group is running or loading
 * @param uncertainty present exactly if the presence is unknown
 */
public record GroupCopy(Presence presence, Optional<ReplicaStatus> status, Optional<Uncertainty> uncertainty) {
    public static final GroupCopy STORED = new GroupCopy(Presence.STORED, Optional.empty(), Optional.empty());
    public static final GroupCopy ABSENT = new GroupCopy(Presence.ABSENT, Optional.empty(), Optional.empty());

    public static GroupCopy of(ReplicaStatus status) {
        return new GroupCopy(
                isLoaded(status.group()) ? Presence.RUNNING : Presence.LOADING, Optional.of(status), Optional.empty());
    }

    public static GroupCopy unknown(Uncertainty reason) {
        return new GroupCopy(Presence.UNKNOWN, Optional.empty(), Optional.of(reason));
    }

    private static boolean isLoaded(GroupStatus replica) {
        return replica.role() != GroupStatus.Role.RECOVERING && replica.role() != GroupStatus.Role.HALTED;
    }

    /** Returns whether a replica has loaded its log, and that has never had an entry. */
    public static boolean isEmpty(GroupStatus replica) {
        return isLoaded(replica) && replica.lastLog().index() == 0;
    }

    /** Returns the status of a replica that is running or loading. */
    public GroupStatus replica() {
        return status.orElseThrow().group();
    }

    /** Returns why the presence is unknown, which it must be. */
    public Uncertainty reason() {
        return uncertainty.orElseThrow();
    }

    public boolean isUnknownBecause(Uncertainty reason) {
        return uncertainty.equals(Optional.of(reason));
    }

    /** Returns whether the node is known to have data of the group. */
    public boolean hasData() {
        return switch (presence) {
            case RUNNING, LOADING ->
                replica().lastLog().index() > 0 && !replica().lastLog().equals(Tombstone.DELETED);
            case STORED -> true;
            case ABSENT, UNKNOWN -> false;
        };
    }

    /** Returns false only if the node is known never to have had data of the group, or to have deleted it. */
    public boolean mayHaveData() {
        return switch (presence) {
            case RUNNING, STORED, ABSENT -> hasData();
            case LOADING, UNKNOWN -> true;
        };
    }
}
