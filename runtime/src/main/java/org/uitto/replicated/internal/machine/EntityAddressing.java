package org.uitto.replicated.internal.machine;

import com.esotericsoftware.kryo.io.Input;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.ClassShapes;

/**
 * Tells which entity a command or an event belongs to. The events of one command belong to at most one entity. Each
 * method depends only on its arguments, and may be called by any thread.
 */
public interface EntityAddressing {
    /** That of a single actor, which has no entities. */
    EntityAddressing NONE = new EntityAddressing() {};

    /** Returns the id of the only entity that {@code command} reads or changes; null if there is no such single one. */
    default @Nullable String addresseeOf(Object command) {
        return null;
    }

    /** Returns the id of the entity that {@code event} belongs to; empty if it belongs to none. */
    default Optional<String> entityOf(Object event) {
        return event instanceof RowsChanged rows && rows.impact() != Impact.NONE
                ? Optional.of(rows.erasureId())
                : Optional.empty();
    }

    /** Returns the application's command or event that {@code value} wraps, or else {@code value}. */
    default Object unwrap(Object value) {
        return value;
    }

    /** Returns what {@code event} means for the data of erased entities. */
    default Impact impactOf(Object event) {
        return event instanceof RowsChanged rows ? rows.impact() : Impact.NONE;
    }

    /**
     * Returns an event to apply in place of one that Kryo cannot deserialize; empty if it belongs to no single entity.
     *
     * @param event the serialized event and nothing else
     */
    default Optional<Object> placeholder(String manifest, Input event, ClassShapes writtenAs) {
        return Optional.empty();
    }

    /** A command of the replica itself that waits in an entity's mailbox. */
    interface Addressed {
        /** Returns the id of the entity; empty for a command that waits for none. */
        default String entityId() {
            return "";
        }
    }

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
