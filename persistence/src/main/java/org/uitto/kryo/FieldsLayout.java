package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.FieldSerializer;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.schema.ClassShape;
import org.uitto.kryo.internal.schema.RecordField;
import org.uitto.kryo.internal.schema.RegistrationTable;
import org.uitto.kryo.internal.schema.ShapePart;

/**
 * An ordinary class: its fields in the order of their names, as Kryo writes them. If the shape by which an object was written is
 * known, its fields are known by their names, see {@link ReadPlan}; if not, the class must be as it was.
 */
final class FieldsLayout<T> extends FieldSerializer<T> {
    /** What is one of these was always one of these. */
    private static final Set<Class<?>> COMMON = Set.of(Object.class, String.class, List.class, Set.class, Map.class);

    private final SchemaCollector notes;
    private final SchemaCollector.Mark mark;
    private final PlanFinder plans;
    private final UnknownValueSkipper leftOut;

    /** Those whose type does not take all that may have been written under their names. */
    private final Field[] particular;

    private boolean hasLookedForOnly;
    private @Nullable T only;

    FieldsLayout(Class<T> type, UittoKryo kryo) {
        super(kryo, type);
        this.notes = kryo.notes();
        this.leftOut = kryo.leftOut();
        RegistrationTable table = kryo.shapes().table();
        List<ShapePart> parts = Arrays.stream(getFields())
                .map(CachedField::getField)
                .map(field -> ShapePart.of(
                        field.getName(), formerNames(field), field.getType(), field.getGenericType(), table))
                .toList();
        ClassShape shape = kryo.shapes().own(type, ClassShape.Form.FIELDS, parts);
        this.mark = new SchemaCollector.Mark(shape);
        this.particular = Arrays.stream(getFields())
                .map(CachedField::getField)
                .filter(field -> !field.getType().isPrimitive() && !COMMON.contains(field.getType()))
                .toArray(Field[]::new);
        this.plans = new PlanFinder(type, shape, kryo.reading(), table);
    }

    /** Of a class without fields that has one object, such as {@code INSTANCE}, that one: people compare by it. */
    @Override
    protected T create(Kryo kryo, Input input, Class<? extends T> type) {
        if (!hasLookedForOnly) {
            hasLookedForOnly = true;
            only = getCopyFields().length == 0 ? onlyOf(getType()) : null; // Transient fields count.
        }
        return only == null ? super.create(kryo, input, type) : only;
    }

    @SuppressWarnings("unchecked")
    private @Nullable T onlyOf(Class<?> type) {
        List<Field> own = Arrays.stream(type.getDeclaredFields())
                .filter(field -> field.getType() == type
                        && Modifier.isStatic(field.getModifiers())
                        && Modifier.isFinal(field.getModifiers()))
                .toList();
        try {
            Object found = own.size() == 1 && own.get(0).trySetAccessible()
                    ? own.get(0).get(null)
                    : null;
            return found != null && found.getClass() == type ? (T) found : null;
        } catch (IllegalAccessException e) {
            return null;
        }
    }

    @Override
    public void write(Kryo kryo, Output output, T object) {
        notes.note(mark);
        super.write(kryo, output, object);
    }

    @Override
    public T read(Kryo kryo, Input input, Class<? extends T> type) {
        ReadPlan plan = plans.next();
        T object = plan == null || plan.isSame() ? super.read(kryo, input, type) : byName(kryo, input, type, plan);
        for (Field field : particular) {
            requireFitting(field, object);
        }
        return object;
    }

    private T byName(Kryo kryo, Input input, Class<? extends T> type, ReadPlan plan) {
        T object = create(kryo, input, type);
        CachedField[] fields = getFields();
        boolean[] read = new boolean[fields.length];
        for (int i = 0; i < plan.written().size(); i++) {
            int target = plan.target(i);
            if (target == ReadPlan.LEFT_OUT) {
                leftOut.pass(kryo, input, plan.written().get(i));
            } else {
                fields[target].read(input, object);
                read[target] = true;
            }
        }
        for (int i = 0; i < fields.length; i++) {
            Field field = fields[i].getField();
            Object absent = read[i] ? null : RecordField.absent(field.getType());
            if (absent != null) {
                setUnlessSet(field, object, absent);
            }
        }
        return object;
    }

    /** Kryo puts anything into a field, whatever its type. */
    private static void requireFitting(Field field, Object object) {
        try {
            Object value = valueOf(field, object);
            if (value != null && !field.getType().isInstance(value)) {
                throw new KryoException("The field " + field.getName() + " of "
                        + field.getDeclaringClass().getName() + " is a "
                        + field.getType().getName() + " here, and a "
                        + value.getClass().getName()
                        + " was written. Give it a type that takes both, or another name.");
            }
        } catch (IllegalAccessException e) {
            throw new KryoException("The field " + field + " can't be read", e);
        }
    }

    private static @Nullable Object valueOf(Field field, Object object) throws IllegalAccessException {
        try {
            return field.get(object);
        } catch (IllegalArgumentException misfit) {
            // Newer JDKs hand out by reflection only what fits the field's type; a handle tells what is there.
            return MethodHandles.privateLookupIn(field.getDeclaringClass(), MethodHandles.lookup())
                    .unreflectVarHandle(field)
                    .get(object);
        }
    }

    private static void setUnlessSet(Field field, Object object, Object value) {
        try {
            if (field.get(object) == null) { // Unless a constructor has given it a value of its own.
                field.set(object, value);
            }
        } catch (IllegalAccessException e) {
            throw new KryoException("The field " + field + " can't be set", e);
        }
    }

    /** Returns the names in the {@link Formerly} annotation of a field or record component. */
    static List<String> formerNames(AnnotatedElement declaration) {
        Formerly formerly = declaration.getAnnotation(Formerly.class);
        return formerly == null ? List.of() : List.of(formerly.value());
    }
}
