package org.uitto.laboratory.simulate.cluster;

/** The operations that keep each group's log. They overlap with each other and with faults. */
public enum Operation {
    SPLIT,
    REBUILD,
    IMPORT,
    BACKUP,
    /** The groups agree on the present protocol version. */
    UPGRADE,
    ERASE,
    /** The balancer drains a node. */
    MOVE,
    CHANGE_STORE,
    /** A new release of the application. */
    UPDATE;

    /** Returns whether a request may fail or lose its reply, even without faults. */
    boolean mayFailRequests() {
        return compareTo(ERASE) >= 0;
    }
}
