package org.uitto.replicated.internal.machine;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.store.internal.rows.Rows;

/** Access to the rows of a state machine, and to what durable messages need besides. The defaults are those of a single actor. */
public interface RowHost {
    RowHost ACTOR = new RowHost() {};

    /** The slices from {@code first} up to, but not including, {@code end}. */
    record Slices(int first, int end) {
        public static final Slices ALL = new Slices(0, 1024);

        public boolean contains(int slice) {
            return slice >= first && slice < end;
        }
    }

    /** A group and its slices. */
    record Route(String group, Slices slices) {}

    /** A change to the stash of an entity that an event has made or a command is about to make. */
    sealed interface StashChange {
        record Added(String entityId, long number) implements StashChange {}

        record Removed(String entityId, long number) implements StashChange {}

        /** A command that removes one stashed command unhandled, or {@link #ALL}. */
        record Drop(String entityId, long number, String reason) implements StashChange {
            public static final long ALL = -1;
        }
    }

    default Rows rowsOf(Object state) {
        return state instanceof ActorWithRows wrapped ? wrapped.rows() : Rows.EMPTY;
    }

    default Object withRows(Object state, Rows rows) {
        return new ActorWithRows(ActorWithRows.unwrap(state), rows);
    }

    /** Returns the name under which {@code group} sends and receives: for entities, that of their type's first group. */
    default String nameOf(String group) {
        return group;
    }

    /** Returns the slices of the group; empty while its type is about to be spread over several groups. */
    default Optional<Slices> slicesOf(Object state) {
        return Optional.of(Slices.ALL);
    }

    /** Returns all groups of the type, if {@code group} is its first; empty if they are not determined yet. */
    default List<Route> routesOf(Object state, String group) {
        return List.of(new Route(group, Slices.ALL));
    }

    /** Returns whether the state has a copy of the rows that a split has moved. */
    default boolean hasHandover(Object state) {
        return false;
    }

    default int sliceOf(String entityId) {
        return 0;
    }

    /** Returns the command that passes {@code message} to its receiver. */
    default Object commandFor(String entityId, Object message) {
        return message;
    }

    /** Returns what {@code command} passes to the handler of an entity, or else {@code command}. */
    default Object messageIn(Object command) {
        return command;
    }

    /** Replaces the result of {@link #messageIn}. */
    default Object withMessage(Object command, Object message) {
        return message;
    }

    /** Returns whether {@code command} is work that was accepted earlier, and that nothing would send again after a rejection. */
    default boolean isInternal(Object command) {
        return false;
    }

    /** Returns the entity that {@code command} erases, if there is one. */
    default @Nullable String erasedBy(Object command) {
        return null;
    }

    default @Nullable StashChange stashChangeOf(Object eventOrCommand) {
        return null;
    }

    /** Returns a stashed command as the bytes of a {@code StoredValue}. */
    default byte[] stashedCommand(Object state, String entityId, long stashNumber) {
        throw new IllegalStateException("A single actor has no stash");
    }

    /** Returns the event that removes a command from a stash. */
    default Object removalFromStash(String entityId, long stashNumber) {
        throw new IllegalStateException("A single actor has no stash");
    }
}
