package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.pekko.ConfigurationException;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.FieldSchema;
import org.uitto.kryo.internal.schema.RecordField;
import org.uitto.kryo.internal.schema.RegisteredType;
import org.uitto.kryo.internal.schema.RegistrationTable;

/**
 * Serializes a record: the number of components, then each in declaration order. A primitive or String component is
 * written without a class id, any other with one.
 *
 * <p>If the writer's schema is known, components are matched by name, see {@link SchemaFieldMapping}. Otherwise the data is
 * assumed to come from a version of the class that at most lacks trailing components. A missing component is read as 0,
 * false, an empty {@code Optional}, {@code OptionalInt} and so on, or null.
 */
final class RecordSerializer extends ImmutableSerializer<Record> {
    private final Class<?> type;
    private final RecordField[] fields;

    /** For each field, whether it holds a {@linkplain SerializerBindings payload}: it is an {@code Object} in a record of Uitto. */
    private final boolean[] isPayload;

    private final MethodHandle constructor;
    private final SchemaCollector collector;
    private final SchemaCollector.Handle handle;
    private final ReadContext context;
    private final ReadPlanCache plans;
    private final @Nullable MigrationObserver migrations;

    RecordSerializer(Class<?> type, UittoKryo kryo) {
        this.type = type;
        this.collector = kryo.collector();
        this.context = kryo.readContext();
        try {
            MethodHandles.Lookup lookup = MethodHandles.lookup();
            this.fields = Stream.of(type.getRecordComponents())
                    .map(component -> RecordField.of(component, lookup))
                    .toArray(RecordField[]::new);
            Class<?>[] types = Arrays.stream(type.getRecordComponents())
                    .map(component -> component.getType())
                    .toArray(Class<?>[]::new);
            Constructor<?> canonical = type.getDeclaredConstructor(types);
            canonical.setAccessible(true);
            this.constructor = lookup.unreflectConstructor(canonical)
                    .asSpreader(Object[].class, types.length)
                    .asType(MethodType.methodType(Object.class, Object[].class));
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw new ConfigurationException(
                    "The components of " + type.getName() + " are not accessible: " + e.getMessage()
                            + ". Open its package to org.uitto.persistence, or register it in a KryoRegistrar with a"
                            + " serializer of its own.",
                    e);
        }
        RegistrationTable table = kryo.schemas().table();
        ClassSchema schema = kryo.schemas().local(type, ClassSchema.Form.RECORD, parts(type, table));
        int id = kryo.schemas().idOf(type);
        this.isPayload = new boolean[fields.length];
        for (int i = 0; i < fields.length; i++) {
            isPayload[i] = id < RegisteredType.FIRST_USER_ID && type.getRecordComponents()[i].getType() == Object.class;
        }
        this.handle = new SchemaCollector.Handle(schema);
        this.plans = kryo.newPlans(type, schema);
        this.migrations = schema == null || id < RegisteredType.FIRST_USER_ID
                ? null
                : new MigrationObserver(type, schema, fields, this::construct, kryo);
    }

    private static List<FieldSchema> parts(Class<?> type, RegistrationTable table) {
        return Stream.of(type.getRecordComponents())
                .map(component -> FieldSchema.of(
                        component.getName(),
                        NamedFieldSerializer.formerNames(component),
                        component.getType(),
                        component.getGenericType(),
                        table))
                .toList();
    }

    @Override
    public void write(Kryo kryo, Output output, Record record) {
        collector.collect(handle);
        output.writeVarInt(fields.length, true);
        for (int i = 0; i < fields.length; i++) {
            RecordField field = fields[i];
            try {
                if (isPayload[i]) {
                    ((UittoKryo) kryo)
                            .writePayload(output, (Object) field.getter().invokeExact((Object) record));
                } else {
                    field.write(kryo, output, record);
                }
            } catch (Throwable e) {
                throw traced(ApplicationExceptionPolicy.contain(e), field.name());
            }
        }
    }

    @Override
    public Record read(Kryo kryo, Input input, Class<? extends Record> same) {
        SchemaFieldMapping plan = plans.next();
        List<FieldSchema> dropped = plan == null || plan.isSame() ? List.of() : new ArrayList<>();
        Object[] values;
        if (plan == null) {
            values = readInOrder(kryo, input, input.readVarInt(true));
        } else {
            plan.readHeader(input);
            values = plan.isSame() ? readInOrder(kryo, input, fields.length) : readByName(kryo, input, plan, dropped);
        }
        if (plan != null && !dropped.isEmpty()) {
            plans.requireNoSkippedMigration(
                    plan.written(), dropped, i -> Objects.equals(fields[i].absent(), values[i]));
        }
        return migrations != null && plan != null && context.isChecked()
                ? migrations.construct(values, plan.written(), dropped)
                : construct(values);
    }

    private Record construct(Object[] values) {
        try {
            return (Record) (Object) constructor.invokeExact(values);
        } catch (Throwable thrown) {
            Throwable e = ApplicationExceptionPolicy.contain(thrown);
            throw new KryoException(
                    "The constructor of " + type.getName() + " rejected the values that were read: " + e, e);
        }
    }

    private Object[] readInOrder(Kryo kryo, Input input, int written) {
        if (written < 0 || written > fields.length) {
            throw new KryoException("A " + type.getName() + " of " + Integer.toUnsignedString(written)
                    + " components was written by a newer version: on this node it has " + fields.length + ".");
        }
        Object[] values = new Object[fields.length];
        for (int i = 0; i < fields.length; i++) {
            try {
                values[i] = i < written ? fields[i].read(kryo, input) : fields[i].absent();
            } catch (RuntimeException e) {
                throw traced(e, fields[i].name());
            }
        }

        return values;
    }

    private Object[] readByName(Kryo kryo, Input input, SchemaFieldMapping plan, List<FieldSchema> dropped) {
        Object[] values = new Object[fields.length];
        for (int i = 0; i < fields.length; i++) {
            values[i] = fields[i].absent();
        }
        for (int i = 0; i < plan.written().parts().size(); i++) {
            FieldSchema part = plan.written().parts().get(i);
            try {
                Object value = plan.read(i, (UittoKryo) kryo, input);
                if (plan.target(i) != SchemaFieldMapping.SKIPPED) {
                    values[plan.target(i)] = value;
                } else if (value != null) {
                    dropped.add(part);
                }
            } catch (RuntimeException e) {
                throw traced(e, part.name());
            }
        }
        return values;
    }

    private KryoException traced(Throwable failure, String component) {
        if (failure instanceof Error error) {
            throw error;
        }
        KryoException traced =
                failure instanceof KryoException kryo ? kryo : new KryoException(failure.toString(), failure);
        traced.addTrace(component + " of " + type.getName());
        return traced;
    }
}
