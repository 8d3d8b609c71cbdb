package org.uitto.damage;

import org.uitto.failure.internal.ExceptionCauses;

/** Marks an exception that reports a snapshot as corrupt or incomplete. */
public interface DamagedSnapshot {
    /** Returns whether {@code failure} or one of its causes reports a corrupt snapshot. */
    static boolean isIn(Throwable failure) {
        return ExceptionCauses.first(DamagedSnapshot.class, failure).isPresent();
    }
}
