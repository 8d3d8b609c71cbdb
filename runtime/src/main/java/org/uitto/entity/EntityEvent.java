package org.uitto.entity;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoSerializable;

/** What is in the log of the replicated actor that hosts entities. */
public sealed interface EntityEvent extends KryoSerializable {
    /** Whom it has happened to. */
    String entityId();

    /** An event of an entity. */
    record Happened(String entityId, Object event) implements EntityEvent {}

    /** When the timers of an entity ring next: two numbers for each, see {@link org.uitto.replicated.internal.behavior.HostedTimers}. */
    record TimersSet(String entityId, List<Long> times) implements EntityEvent {
        /** Copies the list. */
        public TimersSet {
            times = List.copyOf(times);
        }

        static TimersSet of(String entityId, long[] times) {
            return new TimersSet(entityId, Arrays.stream(times).boxed().toList());
        }
    }

    /** From now on the type is in so many groups, of which this is the first. The first event of a type, if it is there: it has happened to nobody. */
    record Divided(int groups) implements EntityEvent {
        @Override
        public String entityId() {
            return "";
        }
    }

    /**
     * The events of an entity that stand before this one are old ones from a journal of Pekko's.
     *
     * @param source what its persistence id begins with
     * @param upTo the number of the last of them there; 0 if the entity is to count as never imported
     */
    record Imported(String entityId, String source, long upTo) implements EntityEvent {
        @Nullable
        ImportOffset mark() {
            return upTo == 0 ? null : new ImportOffset(source, upTo, false);
        }
    }

    /** An entity was deleted from outside. */
    record Deleted(String entityId) implements EntityEvent {}
}
