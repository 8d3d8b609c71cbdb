package org.uitto.entity;

import java.util.regex.Pattern;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.replicated.EntityType;

/**
 * Identifies an entity type.
 *
 * @param name 1 to 80 letters, digits, dots, dashes or underscores. It identifies the stored data, so it must be the
 *     same on every node and must never change
 * @param <Command> the command type of the entities
 */
@SuppressWarnings("UnusedTypeParameter") // It makes references to these entities type-safe.
public record EntityTypeKey<Command>(String name) implements EntityType<Command> {
    /** The number of slices of an entity type, the same as in Pekko Persistence. */
    public static final int SLICES = 1024;

    private static final Pattern VALID_NAME = Pattern.compile("[A-Za-z0-9._-]{1,80}");

    /** Throws an {@link IllegalArgumentException} if the name is invalid. */
    public EntityTypeKey {
        if (!VALID_NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "Invalid entity type name \"" + name + "\": use 1 to 80 letters, digits, '.', '-' or '_'.");
        }
    }

    /** Creates a key for entities with the given command class. */
    public static <Command> EntityTypeKey<Command> create(Class<Command> commands, String name) {
        return new EntityTypeKey<>(name);
    }

    /** Creates a key in Scala's syntax: {@code EntityTypeKey[Command]("name")}. */
    public static <Command> EntityTypeKey<Command> apply(String name) {
        return new EntityTypeKey<>(name);
    }

    /**
     * Returns the name of the group that hosts this entity type, as used by {@code Raft} and the command-line tool. If
     * there are several, it is the first of {@link ClusterSharding#groups}.
     */
    @Override
    public String group() {
        return SliceOwners.firstGroupOf(name);
    }

    /**
     * Returns the slice of an entity, from 0 to 1,023. It never changes, and equals Pekko's slice for the entity's
     * persistence id.
     */
    @Override
    public int sliceOf(String entityId) {
        int hash = 31 * name.hashCode() + '|';
        // Multiplies by 31 to the power of the id's length, which lets it use the id's cached hash code.
        for (int exponent = entityId.length(), factor = 31; exponent > 0; exponent >>= 1, factor *= factor) {
            hash *= (exponent & 1) == 0 ? 1 : factor;
        }
        return Math.abs((hash + entityId.hashCode()) % SLICES);
    }

    /** Returns the default persistence id of an entity: the name of the type, "|" and the entity id. */
    public String persistenceIdOf(String entityId) {
        return name + '|' + entityId;
    }
}
