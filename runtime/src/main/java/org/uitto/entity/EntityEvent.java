package org.uitto.entity;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoSerializable;

/** The events of the replicated actor that hosts entities. */
public sealed interface EntityEvent extends KryoSerializable {
    /** Returns the id of the affected entity. */
    String entityId();

    /** An entity event: wraps an event that an entity has persisted. */
    record Happened(String entityId, Object event) implements EntityEvent {}

    /**
     * Sets the deadlines of an entity's timers, as two numbers per timer; see
     * {@link org.uitto.replicated.internal.behavior.NestedBehaviorTimers}.
     */
    record TimersSet(String entityId, List<Long> times) implements EntityEvent {
        /** Copies the list. */
        public TimersSet {
            times = List.copyOf(times);
        }

        static TimersSet of(String entityId, long[] times) {
            return new TimersSet(entityId, Arrays.stream(times).boxed().toList());
        }
    }

    /**
     * Sets the number of groups of the type. If present, it is the first event of the type's first group. It belongs to
     * no entity.
     */
    record Divided(int groups) implements EntityEvent {
        @Override
        public String entityId() {
            return "";
        }
    }

    /**
     * Marks the entity's preceding events as imported from a Pekko journal.
     *
     * @param source the prefix of its persistence id in that journal
     * @param upTo the sequence number of the last imported event; 0 resets the entity to never imported
     */
    record Imported(String entityId, String source, long upTo) implements EntityEvent {
        @Nullable
        ImportOffset offset() {
            return upTo == 0 ? null : new ImportOffset(source, upTo, false);
        }
    }

    /** An entity was deleted by an explicit request, not by its own behavior. */
    record Deleted(String entityId) implements EntityEvent {}
}
