package org.uitto.damage;

import java.util.Optional;
import org.uitto.failure.internal.ExceptionCauses;

/** Marks a journal exception that reports acknowledged events as corrupt or missing. */
public interface DamagedEvents {
    /** Returns the affected persistence id; empty if it is unknown, in which case the whole journal is unreadable. */
    Optional<String> persistenceId();

    /** Returns the first of {@code failure} and its causes that reports corrupt events, if any. */
    static Optional<DamagedEvents> in(Throwable failure) {
        return ExceptionCauses.first(DamagedEvents.class, failure);
    }
}
