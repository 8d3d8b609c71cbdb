package org.uitto.internal.census;

/** The ways in which a node can have a group. Handle them in a {@code switch} expression, so that none is forgotten. */
public enum Presence {
    /** A replica has loaded its log, which may be empty. The node need not be a member. */
    RUNNING,
    /** A replica is reading its log, or has halted and must read it again. Its status does not show what the log contains. */
    LOADING,
    /** The journal has entries of the group, but the application has not started it. */
    STORED,
    /** The node has confirmed that it has neither a replica nor entries. */
    ABSENT,
    /** Any of the others may be true; see {@link Uncertainty}. */
    UNKNOWN
}
