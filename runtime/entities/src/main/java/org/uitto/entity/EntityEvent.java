package org.uitto.entity;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.layout.Split;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.internal.schema.SerializedFromField;
import org.uitto.replicated.internal.codec.NumberedEvent;

/** The events of the replicated actor that hosts entities. */
public sealed interface EntityEvent extends KryoSerializable {
    /** Returns the id of the affected entity. */
    String entityId();

    /** An entity event: wraps an event that an entity has persisted. Equality ignores its sequence number and tags. */
    record Happened(String entityId, @SerializedFromField Object event) implements EntityEvent {
        /** Returns the event as it is stored: the result of the behavior's event adapter, if it has one. */
        @Override
        public Object event() {
            return event instanceof NumberedEvent numbered ? numbered.event() : event;
        }

        /**
         * Returns the event as a {@code type}.
         *
         * @throws ClassCastException if it is of another type
         */
        public <E> E event(Class<E> type) {
            return type.cast(event());
        }

        /**
         * Returns the number of the event within its entity, from 1; 0 if it was persisted before protocol version 3. An imported event keeps its
         * number, and an entity that is created again after its deletion starts at 1.
         */
        public long sequenceNr() {
            return numbered().sequenceNr();
        }

        /** Returns the tags that the behavior's {@code tagsFor} gave the event. */
        public Set<String> tags() {
            return Set.copyOf(numbered().tags());
        }

        /** Returns the behavior's persistence id or, if it has none, the name of {@code type}, "|" and the entity id. */
        public String persistenceId(EntityTypeKey<?> type) {
            String own = numbered().persistenceId();
            return own.isEmpty() ? type.persistenceIdOf(entityId) : own;
        }

        /** Returns {@code other} with the entity id, sequence number and tags of this event. */
        public Happened withEvent(Object other) {
            return new Happened(entityId, event instanceof NumberedEvent numbered ? numbered.withEvent(other) : other);
        }

        /**
         * Returns the event with its metadata. Not for users.
         *
         * @hidden
         */
        @InternalApi
        public NumberedEvent numbered() {
            return event instanceof NumberedEvent numbered ? numbered : NumberedEvent.of(0, event);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Happened that
                    && entityId.equals(that.entityId)
                    && Objects.equals(event(), that.event());
        }

        @Override
        public int hashCode() {
            return Objects.hash(entityId, event());
        }

        @Override
        public String toString() {
            return "Happened[entityId=" + entityId + ", event=" + event() + "]";
        }
    }

    /**
     * Sets the deadlines of an entity's timers, as two numbers per timer: a hash of its key, and milliseconds since the epoch.
     */
    record TimersSet(String entityId, List<Long> times) implements EntityEvent {
        /** Copies the list. */
        public TimersSet {
            times = List.copyOf(times);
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
    record Imported(String entityId, String source, long upTo) implements EntityEvent {}

    /** An entity was deleted by an explicit request, not by its own behavior. */
    record Deleted(String entityId) implements EntityEvent {}

    /** The earlier events of an entity were erased. In the entity's current group, it follows a {@link Deleted}, which is what streams deliver. */
    record Erased(String entityId) implements EntityEvent {}

    /** Like {@link Erased}, in a group that keeps a copy of the moved entity until {@link SlicesReleased}. */
    record HandoverErased(String entityId) implements EntityEvent {}

    /** An entity has stashed a command, which is in an internal serialized form. Streams do not deliver this event. */
    record Stashed(String entityId, long number, Object command) implements EntityEvent {}

    /** A {@link Stashed} command was handled or, if it {@code isDropped}, has become a dead letter. The number 0 drops the stashed firings of timers. */
    record Unstashed(String entityId, long number, boolean isDropped) implements EntityEvent {}

    /** Sets whether a new leader starts an entity without waiting for a command. Streams do not deliver this event. */
    record Remembered(String entityId, boolean isRemembered) implements EntityEvent {}

    /**
     * Records a new split, or its next phase, in the type's first group. It belongs to no entity.
     *
     * @hidden
     */
    @InternalApi
    record SplitUpdated(Split split) implements EntityEvent {
        @Override
        public String entityId() {
            return "";
        }
    }

    /**
     * The cut of a split: all later events of these slices are in a new group. It belongs to no entity.
     *
     * @param group the 0-based number of the new group
     * @param endSlice the end of the slices, exclusive
     */
    record SlicesMoved(int group, int firstSlice, int endSlice) implements EntityEvent {
        @Override
        public String entityId() {
            return "";
        }
    }

    /**
     * Drops the copy of the entities that moved to a new group. It belongs to no entity.
     *
     * @param group the 0-based number of that group
     */
    record SlicesReleased(int group) implements EntityEvent {
        @Override
        public String entityId() {
            return "";
        }
    }

    /**
     * Adds a part of the entities that a move copies to its new group. It belongs to no entity, and no stream or history has it.
     *
     * @param chunk in a form that only Uitto reads
     */
    record ChunkCopied(long moveId, Object chunk) implements EntityEvent {
        @Override
        public String entityId() {
            return "";
        }
    }
}
