package org.uitto.entity;

import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.pekko.annotation.InternalApi;

/**
 * A unique constraint: no two entities of a type may have the same key. Pass it to {@link Entity#withUnique}, and find the owner of a key
 * with {@link ClusterSharding#lookup}. Immutable.
 *
 * <pre>{@code
 * static final Unique<User> EMAIL = Unique.of(KEY, "email", 1, user -> Optional.of(Key.of(user.email())));
 * }</pre>
 *
 * <p>A command that would take another entity's key fails with {@link org.uitto.replicated.ReplicationException.DuplicateKey}. The function
 * must depend only on the state. It is not called for an entity without events, a deleted one, or a null state.
 *
 * <p>The leader checks the state after all events of a command, and an unchanged key is never a duplicate. A command is also rejected if
 * the function throws for its new state, but did not for the old one. Other changes that would take a key end as follows:
 *
 * <ul>
 *   <li>A timer of the state is retried, and a durable message is retried and then parked. A message of the entity's actor becomes a dead
 *       letter.
 *   <li>A stashed command fails when it is released, and a repair at {@code --yes}, but not in its preview.
 *   <li>A rebuild keeps the entity's state, and reports it. Run it again if it has freed the key meanwhile.
 *   <li>An import stops that entity, and reports it. If keys have moved between the old entities, {@code forget} one, or add the constraint
 *       afterwards.
 * </ul>
 *
 * <p>An erasure removes the entity's present and former keys from all disks. With the disk store, it rewrites the index for that.
 *
 * @param <State> the state type of the entities
 */
public final class Unique<State> {
    private static final Pattern VALID_NAME = Pattern.compile("[A-Za-z0-9._-]{1,80}");

    private final EntityTypeKey<?> typeKey;
    private final String name;
    private final int version;
    private final Function<State, Optional<Key>> function;

    private Unique(EntityTypeKey<?> typeKey, String name, int version, Function<State, Optional<Key>> function) {
        this.typeKey = Objects.requireNonNull(typeKey, "The entity type of a unique constraint is null");
        this.name = name;
        this.version = version;
        this.function = Objects.requireNonNull(function, "The function of a unique constraint is null");
    }

    /**
     * Defines a constraint.
     *
     * @param name 1 to 80 letters, digits, dots, dashes or underscores
     * @param version at least 1. Raise it whenever the function's results change; the leader then indexes the entities again
     * @param function returns empty for an entity without a key. Unlike in SQL, null is a value like any other
     * @throws IllegalArgumentException if the name or the version is invalid
     */
    public static <State> Unique<State> of(
            EntityTypeKey<?> typeKey, String name, int version, Function<State, Optional<Key>> function) {
        if (!VALID_NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "Invalid constraint name \"" + name + "\": use 1 to 80 letters, digits, '.', '-' or '_'.");
        } else if (version < 1) {
            throw new IllegalArgumentException(
                    "The version of unique constraint " + name + " must be at least 1, but is " + version);
        }
        return new Unique<>(typeKey, name, version, function);
    }

    /**
     * Returns the constraint that stands for a reference of a table. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public static Unique<?> withoutKeys(EntityTypeKey<?> typeKey, String name) {
        return new Unique<>(typeKey, name, 1, _ -> Optional.empty());
    }

    /** Returns the type of its entities. */
    public EntityTypeKey<?> typeKey() {
        return typeKey;
    }

    /** Returns its name. */
    public String name() {
        return name;
    }

    /** Returns its version. */
    public int version() {
        return version;
    }

    /** Calls the function. */
    public Optional<Key> keyOf(State state) {
        return Objects.requireNonNull(
                function.apply(state), "The function of a unique constraint returned null instead of Optional.empty()");
    }

    @Override
    public String toString() {
        return "unique constraint " + name + " (version " + version + ") of " + typeKey.name();
    }
}
