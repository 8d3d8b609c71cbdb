package org.uitto.kryo.internal.schema;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads one component of a record.
 *
 * @param name the name of the component, for errors
 * @param kind its encoding
 * @param getter takes the record as an Object and returns exactly the kind's carrier type
 * @param absent the default value, used if an older version wrote the record without this component
 */
public record RecordField(
        String name,
        Kind kind,
        MethodHandle getter,
        @Nullable Object absent) {
    /** Kryo has another encoding for ASCII of up to 32 characters. */
    private static final int MIN_LONG_TEXT = 64;

    private static final Map<Class<?>, Object> EMPTY = Map.of(
            Optional.class,
            Optional.empty(),
            OptionalInt.class,
            OptionalInt.empty(),
            OptionalLong.class,
            OptionalLong.empty(),
            OptionalDouble.class,
            OptionalDouble.empty(),
            scala.Option.class,
            scala.Option.empty());

    /** The encoding of a component. The order of the constants is part of the format of {@link FieldSchema}. */
    public enum Kind {
        BOOLEAN(boolean.class),
        BYTE(byte.class),
        CHAR(char.class),
        SHORT(short.class),
        INT(int.class),
        LONG(long.class),
        FLOAT(float.class),
        DOUBLE(double.class),
        STRING(String.class),
        OBJECT(Object.class);

        private static final Map<Class<?>, Kind> BY_CARRIER = Map.of(
                boolean.class, BOOLEAN,
                byte.class, BYTE,
                char.class, CHAR,
                short.class, SHORT,
                int.class, INT,
                long.class, LONG,
                float.class, FLOAT,
                double.class, DOUBLE,
                String.class, STRING);

        final Class<?> carrier;

        Kind(Class<?> carrier) {
            this.carrier = carrier;
        }

        static Kind of(Class<?> type) {
            return BY_CARRIER.getOrDefault(type, OBJECT);
        }
    }

    public static RecordField of(RecordComponent component, MethodHandles.Lookup lookup) {
        Kind kind = Kind.of(component.getType());
        try {
            MethodHandle getter = getterOf(component, lookup).asType(MethodType.methodType(kind.carrier, Object.class));
            return new RecordField(component.getName(), kind, getter, absent(component.getType()));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns a field that has {@code constant} in every object. A small primitive may be given as an integer. */
    public static RecordField ofConstant(Class<?> declared, Object constant) {
        Kind kind = Kind.of(declared);
        MethodHandle getter = MethodHandles.explicitCastArguments(
                MethodHandles.constant(Object.class, constant), MethodType.methodType(kind.carrier));
        return new RecordField("", kind, MethodHandles.dropArguments(getter, 0, Object.class), null);
    }

    private static MethodHandle getterOf(RecordComponent component, MethodHandles.Lookup lookup)
            throws ReflectiveOperationException {
        if (component.isAnnotationPresent(SerializedFromField.class)) {
            Field field = component.getDeclaringRecord().getDeclaredField(component.getName());
            field.setAccessible(true);
            return lookup.unreflectGetter(field);
        }
        Method accessor = component.getAccessor();
        accessor.setAccessible(true);
        return lookup.unreflect(accessor);
    }

    public static @Nullable Object absent(Class<?> type) {
        Object empty = EMPTY.get(type);
        return empty == null ? Array.get(Array.newInstance(type, 1), 0) : empty;
    }

    public void write(Kryo kryo, Output output, Object from) throws Throwable {
        switch (kind) {
            case BOOLEAN -> output.writeBoolean((boolean) getter.invokeExact(from));
            case BYTE -> output.writeByte((byte) getter.invokeExact(from));
            case CHAR -> output.writeChar((char) getter.invokeExact(from));
            case SHORT -> output.writeShort((short) getter.invokeExact(from));
            case INT -> output.writeVarInt((int) getter.invokeExact(from), false);
            case LONG -> output.writeVarLong((long) getter.invokeExact(from), false);
            case FLOAT -> output.writeFloat((float) getter.invokeExact(from));
            case DOUBLE -> output.writeDouble((double) getter.invokeExact(from));
            case STRING -> writeString(output, (String) getter.invokeExact(from));
            case OBJECT -> kryo.writeClassAndObject(output, (Object) getter.invokeExact(from));
        }
    }

    /** Writes the bytes of {@link Output#writeString}, which copies a long text one character at a time. */
    static void writeString(Output output, @Nullable String text) {
        if (text != null && text.length() >= MIN_LONG_TEXT) {
            byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
            if (new String(bytes, StandardCharsets.ISO_8859_1).equals(text)) {
                output.writeVarIntFlag(true, bytes.length + 1, true);
                output.writeBytes(bytes);
                return;
            }
        }
        output.writeString(text);
    }

    public @Nullable Object read(Kryo kryo, Input input) {
        return read(kind, kryo, input);
    }

    /** Reads a value of this encoding, which is the same for the fields of records and of other classes. */
    public static @Nullable Object read(Kind kind, Kryo kryo, Input input) {
        return switch (kind) {
            case BOOLEAN -> input.readBoolean();
            case BYTE -> input.readByte();
            case CHAR -> input.readChar();
            case SHORT -> input.readShort();
            case INT -> input.readVarInt(false);
            case LONG -> input.readVarLong(false);
            case FLOAT -> input.readFloat();
            case DOUBLE -> input.readDouble();
            case STRING -> input.readString();
            case OBJECT -> kryo.readClassAndObject(input);
        };
    }
}
