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
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.ConfigurationException;
import org.uitto.failure.internal.UserFailures;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.RecordField;
import org.uitto.kryo.internal.schema.RegistrationTable;
import org.uitto.kryo.internal.schema.ShapePart;

/**
 * A record: the count of its components, then each of them in the order of their declaration. A component of a primitive
 * type or of type String is written bare, any other with its class.
 *
 * <p>If the shape by which a record was written is known, its components are known by their names, see {@link ReadPlan}. If not, it
 * is taken for an older version of the class that lacks components at the end. What was not written is read as 0, false, an
 * empty {@code Optional}, {@code OptionalInt} and so on, or null.
 */
final class RecordLayout extends ImmutableSerializer<Record> {
    private final Class<?> type;
    private final int id;
    private final RecordField[] fields;
    private final MethodHandle constructor;
    private final SchemaCollector notes;
    private final SchemaCollector.Mark mark;
    private final ReadContext reading;
    private final PlanFinder plans;
    private final UnknownValueSkipper leftOut;

    RecordLayout(Class<?> type, UittoKryo kryo) {
        this.type = type;
        this.notes = kryo.notes();
        this.reading = kryo.reading();
        this.leftOut = kryo.leftOut();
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
        RegistrationTable table = kryo.shapes().table();
        ClassSchema shape = kryo.shapes().own(type, ClassSchema.Form.RECORD, parts(type, table));
        this.id = kryo.shapes().idOf(type);
        this.mark = new SchemaCollector.Mark(shape);
        this.plans = new PlanFinder(type, shape, reading, table);
    }

    private static List<ShapePart> parts(Class<?> type, RegistrationTable table) {
        return Stream.of(type.getRecordComponents())
                .map(component -> ShapePart.of(
                        component.getName(),
                        NamedFieldSerializer.formerNames(component),
                        component.getType(),
                        component.getGenericType(),
                        table))
                .toList();
    }

    @Override
    public void write(Kryo kryo, Output output, Record record) {
        notes.note(mark);
        output.writeVarInt(fields.length, true);
        for (RecordField field : fields) {
            try {
                field.write(kryo, output, record);
            } catch (Throwable e) {
                throw traced(UserFailures.contain(e), field.name());
            }
        }
    }

    @Override
    public Record read(Kryo kryo, Input input, Class<? extends Record> same) {
        int written = input.readVarInt(true);
        ReadPlan plan = plans.next();
        if (plan != null && written != plan.written().size()) {
            throw new KryoException("A " + type.getName() + " of " + Integer.toUnsignedString(written)
                    + " components can't be one of the " + plan.written().size() + " that its shape has.");
        }
        Object[] values = plan == null || plan.isSame() ? inOrder(kryo, input, written) : byName(kryo, input, plan);
        try {
            return (Record) (Object) constructor.invokeExact(values);
        } catch (Throwable thrown) {
            Throwable e = UserFailures.contain(thrown);
            throw new KryoException("The constructor of " + type.getName() + " refused what was read: " + e, e);
        }
    }

    private Object[] inOrder(Kryo kryo, Input input, int written) {
        boolean goesOn = written < 0 || written > fields.length;
        if (goesOn && !(reading.isTolerant() && kryo.getDepth() == 1 && written > 0)) {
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
        if (goesOn) { // Nothing follows the outermost object: what is left is what the newer version has at its end.
            input.setPosition(input.limit());
            reading.omitted(Omission.ofEnd(id, type, fields.length));
        }
        return values;
    }

    private Object[] byName(Kryo kryo, Input input, ReadPlan plan) {
        Object[] values = new Object[fields.length];
        for (int i = 0; i < fields.length; i++) {
            values[i] = fields[i].absent();
        }
        for (int i = 0; i < plan.written().size(); i++) {
            ShapePart part = plan.written().get(i);
            try {
                if (plan.target(i) == ReadPlan.LEFT_OUT) {
                    leftOut.pass(kryo, input, part);
                } else {
                    values[plan.target(i)] = fields[plan.target(i)].read(kryo, input);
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
