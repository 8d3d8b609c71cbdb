package org.uitto.log.internal;

import org.uitto.log.LogPosition;

/**
 * The log that a node keeps of a group that it has left: only the group's configuration, in entries of term 0. No leader has such entries, so the
 * ordinary rules replace them if the node is added again. Until then they name the members, and keep the node from bootstrapping the group again.
 */
public final class Tombstone {
    /** The end of the log while the rest of the replica's data is being deleted. */
    public static final LogPosition DELETING = new LogPosition(0, 1);

    /** The end of the log once all data is deleted. */
    public static final LogPosition DELETED = new LogPosition(0, 2);

    private Tombstone() {}

    /** Returns whether the log that ends with {@code last} is a tombstone. */
    public static boolean endsAt(LogPosition last) {
        return last.term() == 0 && last.index() > 0;
    }
}
