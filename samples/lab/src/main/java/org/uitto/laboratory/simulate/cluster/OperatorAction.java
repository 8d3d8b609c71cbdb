package org.uitto.laboratory.simulate.cluster;

/** The actions of the {@link SimulatedOperator}. They may replace logs, so they run one at a time, and each is followed by all checks. */
public enum OperatorAction {
    BACKUP,
    RESTORE,
    RESTORE_TWICE,
    RESTORE_ON_MAJORITY,
    RESTORE_ON_MINORITY,
    RECOVER,
    NEW_CLUSTER,
    OLD_NODES_RETURN,
    MOVE,
    FIRST_MEMBERS_RETURN,
    DIVERGENT_SNAPSHOT,
    CLOCK_JUMP,
    RESTART,
    LOST_DISK,
    UPGRADE,
    SPLIT,
    ERASE,
    AUTOMATIC_REPAIR,
    MIXED
}
