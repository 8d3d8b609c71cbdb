package org.uitto.laboratory.nemesis;

/** The administrative requests that faults send to the nodes, as an operator would. */
public interface NodeAdminRequests {
    /** Returns whether {@code node} was last seen taking part in consensus. */
    boolean isActive(String node);

    /** Removes {@code node} from all groups, waiting up to a timeout. */
    void leave(String node) throws InterruptedException;

    /** Adds {@code node} to all groups again, waiting up to a timeout. */
    void join(String node) throws InterruptedException;
}
