package org.uitto;

import java.util.List;

/**
 * The result of a readiness check, for example before the next node of a rolling restart.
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
