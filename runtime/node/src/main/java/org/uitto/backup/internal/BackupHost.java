package org.uitto.backup.internal;

import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.Behavior;
import org.uitto.log.GroupIdentity;

/** The node on which continuous backups run. */
public interface BackupHost {
    /** The lease of the node that makes the backups. */
    interface Lease {
        CompletionStage<Boolean> acquire();

        boolean isHeld();

        void release();
    }

    String node();

    /** Returns the time of day, as bounded by the clocks of the other nodes. */
    Instant now();

    /** Starts this node's replica of the lease group. Empty until the application has started a group of its own. */
    Optional<Lease> openLease();

    /** Returns the identity of the lease group, which stands for the cluster; empty unless this node is a member. */
    Optional<GroupIdentity> identity();

    /** Returns whether enough other nodes bound {@link #now} that one wrong clock has no effect. */
    default boolean isClockConfirmed() {
        return false;
    }

    /** Returns the last text that was passed to {@link #remember} before this node started, or "" if none was. Empty until it has been read. */
    default Optional<String> remembered() {
        return Optional.of("");
    }

    /** Starts to store a text with this node's data. */
    default void remember(String text) {}

    <T> void spawn(Behavior<T> behavior, String name);
}
