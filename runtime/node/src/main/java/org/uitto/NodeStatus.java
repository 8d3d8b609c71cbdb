package org.uitto;

import java.util.List;
import org.uitto.log.GroupId;
import org.uitto.replicated.ReplicaStatus;

/**
 * The status of all replicas of one node, sorted by group name.
 *
 * @param groups the status of each replica that replied, without state checksums
 * @param silent the unresponsive groups: those whose replica did not reply in time
 */
public record NodeStatus(List<ReplicaStatus> groups, List<GroupId> silent) {
    public NodeStatus {
        groups = List.copyOf(groups);
        silent = List.copyOf(silent);
    }

    /** Returns the groups whose replicas did not respond in time. */
    public List<GroupId> unresponsive() {
        return silent;
    }

    /**
     * Returns the groups whose replicas did not respond in time.
     *
     * @deprecated use {@link #unresponsive}
     */
    @Deprecated(since = "0.6.0")
    @Override
    public List<GroupId> silent() {
        return silent;
    }
}
