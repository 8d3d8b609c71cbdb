package org.uitto.entity.internal.table;

import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.Field;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.kryo.internal.PrivateAccess;
import org.uitto.replicated.InvalidArgumentException;

/** The field of a table that a query names. Its methods throw an {@link InvalidArgumentException} if it lacks the annotation. */
public record FieldRef<T>(Class<T> table, String name) implements Field<T> {
    /** Each method reference in the source has its own class. The map lets it be filled from an instance. */
    private static final ClassValue<Map<Class<?>, FieldRef<?>>> RESOLVED = new ClassValue<>() {
        @Override
        protected Map<Class<?>, FieldRef<?>> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>(1);
        }
    };

    /** Refuses an unknown field. */
    public FieldRef {
        var _ = TableModel.of(table).field(name);
    }

    /** Returns the field whose accessor a method reference names. */
    @SuppressWarnings("unchecked") // The accessor is one of that class.
    public static <T> FieldRef<T> resolve(Field<T> accessor) {
        return accessor instanceof FieldRef<T> named
                ? named
                : (FieldRef<T>)
                        RESOLVED.get(accessor.getClass()).computeIfAbsent(accessor.getClass(), _ -> read(accessor));
    }

    private static FieldRef<?> read(Field<?> accessor) {
        try {
            Method replace = accessor.getClass().getDeclaredMethod("writeReplace");
            PrivateAccess.open(replace);
            if (replace.invoke(accessor) instanceof SerializedLambda method && method.getCapturedArgCount() == 0) {
                Class<?> owner = Class.forName(
                        method.getImplClass().replace('/', '.'),
                        false,
                        accessor.getClass().getClassLoader());
                if (TableModel.isTable(owner)
                        && method.getImplMethodSignature().startsWith("()")
                        && TableModel.of(owner).hasField(method.getImplMethodName())) {
                    return new FieldRef<>(owner, method.getImplMethodName());
                }
            }
            throw notAnAccessor();
        } catch (ReflectiveOperationException _) {
            throw notAnAccessor();
        }
    }

    private static InvalidArgumentException notAnAccessor() {
        return new InvalidArgumentException("A field must be the reference to an accessor of a @Table, such as"
                + " Pet::ownerId, and not a lambda or another method. In Scala, use Tables.field.");
    }

    private TableField field() {
        return TableModel.of(table).field(name);
    }

    @Override
    public @Nullable Object of(T record) {
        return field().valueIn(record);
    }

    @SuppressWarnings("unchecked") // It is a view of this table.
    public View<T, Done> view() {
        return (View<T, Done>) TableModel.of(table).indexOf(field()).view();
    }

    /** Returns the prefix of the {@link #view} that selects a value. */
    public @Nullable Object[] prefixOf(@Nullable Object value) {
        return TableModel.of(table).indexOf(field()).prefixOf(value);
    }

    @SuppressWarnings("unchecked") // It is a constraint of this table.
    public Unique<T> unique() {
        return (Unique<T>) TableModel.of(table).uniqueOf(field());
    }

    /** Returns the key in the {@link #unique} constraint with these values. */
    public Key keyOf(@Nullable Object value, @Nullable Object @Nullable [] others) {
        return TableModel.of(table).constraintOf(field()).keyOf(value, others == null ? new Object[1] : others);
    }
}
