package org.uitto.replicated.internal.erasure;

import java.util.Optional;

/**
 * A replicated behavior whose entities can be erased. The events of one command must belong to at most one entity. Both
 * methods depend only on their argument, and may be called by any thread.
 */
public interface ErasingHost {
    /** Returns the id of the entity that {@code event} belongs to; empty if it belongs to none. */
    Optional<String> entityOf(Object event);

    /** Returns what {@code event} means for the data of erased entities. */
    Impact impactOf(Object event);

    /** The impact of an event on the data of erased entities. */
    enum Impact {
        NONE,
        /** It erases the earlier events of its entity, and the state no longer has the entity. */
        ERASES,
        /** It erases the earlier events of its entity, but the handover of a split keeps a copy of the entity's state. */
        ERASES_EXCEPT_COPY,
        /** It drops the handover. */
        DROPS_COPIES
    }
}
