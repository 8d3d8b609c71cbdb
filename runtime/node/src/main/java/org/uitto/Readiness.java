package org.uitto;

import java.util.List;

/**
 * The result of a readiness check, for example before the next node of a rolling restart.
 *
 * <p>So that a deployment can continue, a node can be ready although one of its groups has no leader:
 *
 * <ul>
 *   <li>A release is adding or removing the group, or a running voter has not started it yet. The node must have another group, unless the release
 *       replaces all its groups and a majority of the nodes responds. A new type that waits for members with an older release does not count either.
 *   <li>The node has found that it is no member of the group.
 *   <li>A faulty release has halted so many of the voters that the group has no quorum, or none of them can read its data.
 * </ul>
 *
 * @param reasons the reasons why the node is not ready, one sentence each; empty if it is ready
 */
public record Readiness(List<String> reasons) {
    public Readiness {
        reasons = List.copyOf(reasons);
    }

    /**
     * Returns whether the node is ready: in each group of which it is a member, it knows the leader, is not still
     * rejoining, and has applied the log.
     */
    public boolean isReady() {
        return reasons.isEmpty();
    }
}
