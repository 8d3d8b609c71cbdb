package org.uitto.replicated.internal.machine;

import com.esotericsoftware.kryo.io.Input;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.StoredValue;

/**
 * Describes the commands, events and states of a {@link StateMachine} to the replica, which does not know their classes. The defaults are
 * those of a single actor. Each method depends only on its arguments, and may be called by any thread.
 */
public interface EntityAddressing {
    /** That of a single actor, which has no entities. */
    EntityAddressing NONE = new EntityAddressing() {};

    default Address addressOf(Object command) {
        return new Address(null, 0, command, null, false, "");
    }

    /** Returns only the message of {@link #addressOf}, which costs less. */
    default Object messageOf(Object command) {
        return command;
    }

    /** Returns whether a command concerns all entities of one part of a shared log. What it reads then depends on the commands before it. */
    default boolean isForWholePart(Object command) {
        return false;
    }

    /** Returns the id of the entity that a command erases, also in a former owner of its slice; null for any other command. */
    default @Nullable String erasedBy(Object command) {
        return null;
    }

    /** Returns all entities of a transaction, the first of which is that of its {@link Address}; null for any other command. */
    default @Nullable List<String> participantsOf(Object command) {
        return null;
    }

    /** Returns the command that passes {@code message} to an entity; the inverse of {@link #addressOf}. */
    default Object commandFor(String entityId, Object message, @Nullable Object activation) {
        return message;
    }

    default Subject subjectOf(Object event) {
        return event instanceof RowsChanged rows
                ? new Subject(rows.erasureId(), 0, event, false, rows.impact(), null)
                : new Subject("", 0, event, true, Impact.NONE, null);
    }

    /** Like {@link #subjectOf}, but its id does not name the part of a shared log, which is cheaper. */
    default Subject subjectInPart(Object event) {
        return subjectOf(event);
    }

    /** Classifies the content of a {@link Subject}. */
    default MoveRole moveRoleOf(Object content) {
        return MoveRole.NONE;
    }

    /**
     * Returns an event to apply in place of one that Kryo cannot deserialize; empty if it belongs to no single entity.
     *
     * @param event the serialized event and nothing else
     */
    default Optional<Object> placeholder(String manifest, Input event, ClassShapes writtenAs) {
        return Optional.empty();
    }

    /** Returns the state that a rebuild or a repair has logged in {@code event}, as the bytes of a {@link StoredValue}. */
    default Optional<byte[]> rebuiltStateIn(Object event) {
        return Optional.empty();
    }

    default Placement placementOf(Object state, String group) {
        return new Placement(group, Optional.of(Slices.ALL), false, () -> List.of(new Route(group, Slices.ALL)));
    }

    /** Returns the means to take the command with {@code number} out of the stash of an entity. */
    default StashRemoval removalFromStash(Object state, String entityId, long number) {
        throw new IllegalStateException("A single actor has no stash");
    }

    /**
     * The destination and the content of a command.
     *
     * @param entityId the only entity that it reads or changes; null if there is no such single one
     * @param message what it passes to the handler of the entity, or else the command itself
     * @param activation the activation that has sent it to itself, if any. Nothing would send such a command again after a rejection
     * @param dropReason the explanation for a sender, if its events should drop a stashed message
     */
    record Address(
            @Nullable String entityId,
            int slice,
            Object message,
            @Nullable Object activation,
            boolean isErasure,
            String dropReason) {
        /** Returns the entity id, as rows and messages store it: empty for none. */
        public String id() {
            return entityId == null ? "" : entityId;
        }
    }

    /**
     * The entity and the content of an event. Only the events of a transaction belong to several entities.
     *
     * @param entityId empty if it belongs to none
     * @param content the event of the application if it {@code isOfApplication}, or else the event itself
     */
    record Subject(
            String entityId,
            int slice,
            Object content,
            boolean isOfApplication,
            Impact impact,
            @Nullable StashChange stashChange) {}

    /**
     * The place of a group in its type.
     *
     * @param name the name under which it sends and receives: for entities, that of their type's first group
     * @param slices empty while its type is about to be spread over several groups
     * @param hasHandover whether its state has a copy of the rows that a split has moved
     * @param routes computes all groups of the type, in its first group; none if they are not determined yet
     */
    record Placement(String name, Optional<Slices> slices, boolean hasHandover, Supplier<List<Route>> routes) {}

    /** What an event does to the stashed command with {@code number}, or to {@link #ALL}. */
    record StashChange(long number, Kind kind) {
        public static final long ALL = -1;

        public enum Kind {
            ADDED,
            HANDLED,
            DROPPED
        }
    }

    /** The event that removes a command from a stash, and that command; null if it has left already. */
    record StashRemoval(Object event, @Nullable StoredValue command) {}

    /** A command of the replica itself that waits in an entity's mailbox. */
    interface Addressed {
        /** Returns the id of the entity; empty for a command that waits for none. */
        default String entityId() {
            return "";
        }
    }

    /** The meaning of an internal event, such as that of a move or a split, for the readers of events. */
    enum MoveRole {
        NONE,
        /** It adds entities to the new group of a move, which has had no other event. */
        COPY,
        /** It takes entities from the group, and leads readers to the new one. */
        CUT,
        /** No reader needs it. */
        BOOKKEEPING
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
