package org.uitto;

import java.util.List;
import org.uitto.log.GroupId;
import org.uitto.replicated.ReplicaStatus;

/**
 * The status of all replicas of one node, sorted by group name.
 *
 * @param groups the status of each replica that replied, without state checksums
 * @param unresponsive the groups whose replica did not reply in time
 */
public record NodeStatus(List<ReplicaStatus> groups, List<GroupId> unresponsive) {
    public NodeStatus {
        groups = List.copyOf(groups);
        unresponsive = List.copyOf(unresponsive);
    }
}
