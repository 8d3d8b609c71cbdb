package org.uitto.replicated.internal.erasure;

import java.util.Optional;

/**
 * A replicated behavior whose entities can be erased. The events of one command must belong to at most one entity. Both
 * methods depend only on their argument, and may be called by any thread.
 */
public interface ErasingHost {
    /** Returns the id of the entity that {@code event} belongs to; empty if it belongs to none. */
    Optional<String> entityOf(Object event);

    /** Returns whether {@code event} erases the earlier events of its entity. */
    boolean isErasure(Object event);
}
