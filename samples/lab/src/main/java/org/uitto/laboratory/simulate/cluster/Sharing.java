package org.uitto.laboratory.simulate.cluster;

/** The use of a shared log in a run. */
public enum Sharing {
    NONE,
    /** The workload's type is created in the log. */
    FROM_START,
    /** The workload's type has its own groups, and a later release adds the setting. */
    LATER;

    /** The name of the log. */
    public static final String LOG = "main";
}
