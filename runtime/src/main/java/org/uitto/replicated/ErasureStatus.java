package org.uitto.replicated;

import java.util.List;

/**
 * The progress of the erasure of one entity, or of all erasures so far.
 *
 * @param isErased whether there is such an erasure in the log
 * @param outstanding the replicas that may still have the data on their disks; empty if there is no erasure
 */
public record ErasureStatus(boolean isErased, List<Outstanding> outstanding) {
    /** Copies the list. */
    public ErasureStatus {
        outstanding = List.copyOf(outstanding);
    }

    /**
     * A member that has not completed the erasure.
     *
     * @param reason its current step, or what prevents it from continuing
     */
    public record Outstanding(String group, String node, String reason) {}

    /** Returns whether there is an erasure, and all members have removed its data from their disks. */
    public boolean isComplete() {
        return isErased && outstanding.isEmpty();
    }
}
