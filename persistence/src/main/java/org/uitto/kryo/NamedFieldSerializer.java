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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.objenesis.ObjenesisStd;
import org.slf4j.LoggerFactory;
import org.uitto.kryo.internal.CollectionContents;
import org.uitto.kryo.internal.ConstantInitializers;
import org.uitto.kryo.internal.ScalaClasses;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.FieldSchema;
import org.uitto.kryo.internal.schema.RecordField;
import org.uitto.kryo.internal.schema.RegistrationTable;

/**
 * Serializes an ordinary class as Kryo does: its fields in the order of their names. If the writer's schema is known,
 * fields are matched by name, see {@link SchemaFieldMapping}; otherwise the class must be unchanged.
 */
final class NamedFieldSerializer<T> extends FieldSerializer<T> {
    /** The field types whose values need no type check after reading. */
    private static final Set<Class<?>> COMMON = Set.of(Object.class, String.class, List.class, Set.class, Map.class);

    private final SchemaCollector collector;
    private final SchemaCollector.Handle handle;
    private final ReadPlanCache plans;

    /** The fields whose type may not accept every value that was written under their name. */
    private final Field[] checkedFields;

    /** Which fields hold lazy values of Scala. These are written as not yet computed, so that equal objects have equal bytes. */
    private final BitSet lazyFields = new BitSet();

    /** An object whose fields were never assigned; created with the first write of a lazy value. */
    private @Nullable Object blank;

    /** The instance of a Scala {@code object}, which replaces what was read; null for any other class. */
    private final @Nullable T module;

    private final Set<Field> reportedFields = new HashSet<>();
    private boolean isSingletonResolved;
    private @Nullable T singleton;

    NamedFieldSerializer(Class<T> type, UittoKryo kryo) {
        super(kryo, type);
        this.collector = kryo.collector();
        RegistrationTable table = kryo.schemas().table();
        List<FieldSchema> parts = Arrays.stream(getFields())
                .map(CachedField::getField)
                .map(field -> schemaOf(field, table))
                .toList();
        ClassSchema schema = kryo.schemas().local(type, ClassSchema.Form.FIELDS, parts);
        this.handle = new SchemaCollector.Handle(schema);
        this.checkedFields = Arrays.stream(getFields())
                .map(CachedField::getField)
                .filter(field -> !field.getType().isPrimitive() && !COMMON.contains(field.getType()))
                .toArray(Field[]::new);
        this.plans = kryo.newPlans(type, schema);
        this.module = type.cast(ScalaClasses.moduleOf(type));
        for (int i = 0; i < getFields().length; i++) {
            lazyFields.set(i, ScalaClasses.isLazyVal(getFields()[i].getField()));
        }
    }

    /**
     * Returns the singleton instance, such as {@code INSTANCE}, of a class without fields, since it may be compared by
     * identity.
     */
    @Override
    protected T create(Kryo kryo, Input input, Class<? extends T> type) {
        if (!isSingletonResolved) {
            isSingletonResolved = true;
            singleton = getCopyFields().length == 0 ? singletonOf(getType()) : null; // Transient fields count.
        }
        return singleton == null ? super.create(kryo, input, type) : singleton;
    }

    @SuppressWarnings("unchecked")
    private @Nullable T singletonOf(Class<?> type) {
        List<Field> own = Arrays.stream(type.getDeclaredFields())
                .filter(field -> field.getType() == type
                        && Modifier.isStatic(field.getModifiers())
                        && Modifier.isFinal(field.getModifiers()))
                .toList();
        try {
            Object found = own.size() == 1 && own.getFirst().trySetAccessible()
                    ? own.getFirst().get(null)
                    : null;
            return found != null && found.getClass() == type ? (T) found : null;
        } catch (IllegalAccessException _) {
            return null;
        }
    }

    @Override
    public void write(Kryo kryo, Output output, T object) {
        collector.collect(handle);
        if (lazyFields.isEmpty()) {
            super.write(kryo, output, object);
            return;
        } else if (blank == null) {
            blank = new ObjenesisStd(false).newInstance(object.getClass());
        }
        CachedField[] fields = getFields();
        for (int i = 0; i < fields.length; i++) {
            fields[i].write(output, lazyFields.get(i) ? blank : object);
        }
    }

    @Override
    public T read(Kryo kryo, Input input, Class<? extends T> type) {
        SchemaFieldMapping plan = plans.next();
        T object = plan == null || plan.isSame() ? super.read(kryo, input, type) : readByName(kryo, input, type, plan);
        for (Field field : checkedFields) {
            checkType(field, object);
        }
        return module == null ? object : module;
    }

    private T readByName(Kryo kryo, Input input, Class<? extends T> type, SchemaFieldMapping plan) {
        T object = create(kryo, input, type);
        CachedField[] fields = getFields();
        boolean[] read = new boolean[fields.length];
        List<FieldSchema> dropped = new ArrayList<>();
        plan.readHeader(input);
        try {
            for (int i = 0; i < plan.written().parts().size(); i++) {
                int target = plan.target(i);
                if (target == SchemaFieldMapping.SKIPPED) {
                    if (plan.read(i, (UittoKryo) kryo, input) instanceof FieldSchema skipped) {
                        dropped.add(skipped);
                    }
                    continue;
                } else if (plan.isUnchanged(i)) {
                    fields[target].read(input, object);
                } else {
                    fields[target].getField().set(object, plan.read(i, (UittoKryo) kryo, input));
                }
                read[target] = true;
            }
            for (int i = 0; i < fields.length; i++) {
                if (!read[i] && !hasConstantInitializer(fields[i].getField(), object)) {
                    setDefault(fields[i].getField(), object);
                }
            }
            if (!dropped.isEmpty()) {
                BitSet defaults = new BitSet();
                for (int i = 0; i < fields.length; i++) {
                    Field field = fields[i].getField();
                    defaults.set(i, Objects.equals(RecordField.absent(field.getType()), valueOf(field, object)));
                }
                plans.requireNoSkippedMigration(plan.written(), dropped, defaults::get);
            }
        } catch (IllegalAccessException e) {
            throw new KryoException("A field of " + type.getName() + " cannot be set", e);
        }
        return object;
    }

    /** Checks the type of a field's value, because Kryo assigns it without a check. */
    private static void checkType(Field field, Object object) {
        try {
            Object value = valueOf(field, object);
            if (value != null && !field.getType().isInstance(value)) {
                throw new KryoException("The field " + field.getName() + " of "
                        + field.getDeclaringClass().getName() + " is a "
                        + field.getType().getName() + " here, but a "
                        + value.getClass().getName()
                        + " was written. Give it a type that accepts both, or another name.");
            }
        } catch (IllegalAccessException e) {
            throw new KryoException("The field " + field + " cannot be read", e);
        }
    }

    private static @Nullable Object valueOf(Field field, Object object) throws IllegalAccessException {
        try {
            return field.get(object);
        } catch (IllegalArgumentException mismatch) {
            // Reflection in newer JDKs returns only values of the field's type; a VarHandle returns the actual value.
            return MethodHandles.privateLookupIn(field.getDeclaringClass(), MethodHandles.lookup())
                    .unreflectVarHandle(field)
                    .get(object);
        }
    }

    private static boolean hasConstantInitializer(Field field, Object object) throws IllegalAccessException {
        return field.get(object) != null && ConstantInitializers.isConstant(object.getClass(), field);
    }

    /** Replaces what a constructor has assigned, which may differ with each call, unless that is an empty collection or optional value. */
    private void setDefault(Field field, Object object) throws IllegalAccessException {
        Object assigned = field.get(object);
        CollectionContents contents = assigned == null ? null : CollectionContents.of(assigned);
        if (contents == null || contents.items().iterator().hasNext()) {
            field.set(object, RecordField.absent(field.getType()));
            if (assigned != null && !assigned.equals(field.get(object)) && reportedFields.add(field)) {
                LoggerFactory.getLogger(NamedFieldSerializer.class)
                        .warn(
                                "Older data lacks the field {} of {}, which is therefore read as {}."
                                        + " Its initializer may give each replica another result. Uitto 0.5 kept that; see \"Steps for older data\" in CHANGELOG.md if you rely on that.",
                                field.getName(),
                                field.getDeclaringClass().getName(),
                                field.get(object));
            }
        }
    }

    static FieldSchema schemaOf(Field field, RegistrationTable table) {
        return FieldSchema.of(field.getName(), formerNames(field), field.getType(), field.getGenericType(), table);
    }

    /** Returns the names in the {@link Formerly} annotation of a class, field or record component. */
    static List<String> formerNames(AnnotatedElement declaration) {
        Formerly formerly = declaration.getAnnotation(Formerly.class);
        return formerly == null ? List.of() : List.of(formerly.value());
    }
}
