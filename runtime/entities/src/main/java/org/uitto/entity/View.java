package org.uitto.entity;

import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.apache.pekko.Done;
import org.uitto.entity.internal.view.ViewLimitException;

/**
 * An ordered index of the entities of a type: a function from an entity's id and state to its rows. The rows change together with the state.
 * Pass it to {@link Entity#withViews}, and read it with {@link ClusterSharding#query}. Immutable.
 *
 * <pre>{@code
 * static final View<Order.State, Summary> OPEN = View.of(Order.KEY, "open", 1, (id, order) -> order.isOpen()
 *         ? List.of(View.row(Key.of(order.customer(), order.placed()), new Summary(order.total())))
 *         : List.of());
 * }</pre>
 *
 * <p>Each replica calls the function, on any thread, so it must depend only on its arguments. It is not called for an entity without events,
 * a deleted one, or a null state. A command is rejected if the function would throw for the new state, or the rows would exceed a limit
 * that the old rows did not exceed. While the function throws for an existing state, queries fail and the entities keep working. A view
 * that is disabled or being built on the leader rejects no command because its function throws.
 *
 * @param <State> the state type of the entities
 * @param <Value> the type of the rows' values, which are serialized like states
 */
public final class View<State, Value> {
    /** The maximum number of rows of one entity in one view. At most 100 may have the same key, and all together may take 4 MiB. */
    public static final int MAX_ROWS_PER_ENTITY = 10_000;

    /** The maximum serialized size of a row's value. */
    public static final int MAX_VALUE_BYTES = 8_192;

    private static final Pattern VALID_NAME = Pattern.compile("[A-Za-z0-9._-]{1,80}");

    private final EntityTypeKey<?> typeKey;
    private final String name;
    private final int version;
    private final BiFunction<String, State, List<Row<Value>>> function;

    /**
     * A row that a view's function returns. Keys need not be unique.
     *
     * @param <Value> the type of the value
     */
    public record Row<Value>(Key key, Value value) {
        /** Rejects null. */
        public Row {
            Objects.requireNonNull(key, "The key of a row is null");
            Objects.requireNonNull(value, "The value of a row is null. Use View.row(key) for a row without one");
        }
    }

    private View(
            EntityTypeKey<?> typeKey, String name, int version, BiFunction<String, State, List<Row<Value>>> function) {
        this.typeKey = Objects.requireNonNull(typeKey, "The entity type of a view is null");
        this.name = name;
        this.version = version;
        this.function = Objects.requireNonNull(function, "The function of a view is null");
    }

    /**
     * Defines a view.
     *
     * @param name 1 to 80 letters, digits, dots, dashes or underscores
     * @param version at least 1. Raise it whenever the function's results change; the nodes then build the view again
     * @throws IllegalArgumentException if the name or the version is invalid
     */
    public static <State, Value> View<State, Value> of(
            EntityTypeKey<?> typeKey, String name, int version, BiFunction<String, State, List<Row<Value>>> function) {
        if (!VALID_NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "Invalid view name \"" + name + "\": use 1 to 80 letters, digits, '.', '-' or '_'.");
        } else if (version < 1) {
            throw new IllegalArgumentException(
                    "The version of view " + name + " must be at least 1, but is " + version);
        }
        return new View<>(typeKey, name, version, function);
    }

    /** Creates a row. */
    public static <Value> Row<Value> row(Key key, Value value) {
        return new Row<>(key, value);
    }

    /** Creates a row for queries that need only the key and the entity id. */
    public static Row<Done> row(Key key) {
        return new Row<>(key, Done.getInstance());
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

    /**
     * Calls the function.
     *
     * @throws IllegalArgumentException if it returns more than {@link #MAX_ROWS_PER_ENTITY} rows
     */
    public List<Row<Value>> rowsOf(String entityId, State state) {
        List<Row<Value>> rows = Objects.requireNonNull(
                function.apply(entityId, state), "The function of a view returned null instead of an empty list");
        if (rows.size() > MAX_ROWS_PER_ENTITY) {
            throw new ViewLimitException("The entity", rows.size(), MAX_ROWS_PER_ENTITY, "rows");
        }
        return List.copyOf(rows);
    }

    @Override
    public String toString() {
        return "view " + name + " (version " + version + ") of " + typeKey.name();
    }
}
