package org.uitto;

import java.util.List;

/**
 * The result of a readiness check, for example before the next node of a rolling restart.
 *
 * @param obstacles the reasons why the node is not ready, one sentence each; empty if it is ready
 */
public record Readiness(List<String> obstacles) {
    public Readiness {
        obstacles = List.copyOf(obstacles);
    }

    /**
     * Returns whether the node is ready: in each group of which it is a member, it knows the leader, is not still
     * rejoining, and has applied the log.
     */
    public boolean isReady() {
        return obstacles.isEmpty();
    }

    /** Returns the reasons why the node is not ready. */
    public List<String> reasons() {
        return obstacles;
    }

    /**
     * Returns the reasons why the node is not ready.
     *
     * @deprecated use {@link #reasons}
     */
    @Deprecated(since = "0.6.0")
    @Override
    public List<String> obstacles() {
        return obstacles;
    }
}
