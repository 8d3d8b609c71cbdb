package org.uitto.replicated.internal.release;

/** The snapshots of a replica, which make converted data durable and thereby limit a rollback. */
public interface SnapshotControl {
    boolean isInProgress();

    long latestIndex();

    void takeSoon();

    /** Postpones the automatic snapshots, or allows them again. */
    void setPostponed(boolean keepsOldData);
}
