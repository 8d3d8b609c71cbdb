package org.uitto.kryo.internal.schema;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The schema of a record component or a field.
 *
 * @param formerNames its former names, see {@link Formerly}
 * @param type the declared type, if the kind is {@code OBJECT}
 */
public record FieldSchema(String name, List<String> formerNames, RecordField.Kind kind, TypeSignature type) {
    /** Replaces the id of a declared type that has none, such as an interface. */
    public static final int ANY_CLASS = TypeSignature.ANY;

    private static final RecordField.Kind[] KINDS = RecordField.Kind.values();
    private static final int HAS_FORMER_NAMES = 0x10;

    public static FieldSchema of(
            String name, List<String> formerNames, Class<?> type, Type generic, RegistrationTable table) {
        RecordField.Kind kind = RecordField.Kind.of(type);
        return new FieldSchema(
                name,
                formerNames,
                kind,
                TypeSignature.of(kind == RecordField.Kind.OBJECT ? generic : Object.class, table));
    }

    /** Returns the class that the field declares, or its wrapper; null if that has no id, as an interface, or is unknown here. */
    public @Nullable Class<?> valueClass(RegistrationTable table) {
        if (kind != RecordField.Kind.OBJECT) {
            return FieldConversion.wrapperOf(kind.carrier);
        }
        RegisteredType registered = table.byId(type.id());
        return registered == null ? null : registered.type();
    }

    /** Returns the ids of the classes in its declaration, outermost first, with {@link #ANY_CLASS} for each that has none. */
    public IntStream declaredIds() {
        return kind == RecordField.Kind.OBJECT ? type.ids() : IntStream.empty();
    }

    /** Returns the id of its declared class, or {@link #ANY_CLASS}. */
    public int declaredId() {
        return type.id();
    }

    /** Returns whether the values of {@code written} have the same encoding, and may have this field's type. */
    public boolean isCompatibleWith(FieldSchema written, RegistrationTable table) {
        return kind == written.kind && type.accepts(written.type, table);
    }

    /** Returns whether both are the same field, by a current or former name of either. */
    public boolean isSameField(FieldSchema other) {
        return name.equals(other.name) || formerNames.contains(other.name) || other.formerNames.contains(name);
    }

    @SuppressWarnings("EnumOrdinal") // The order is part of the format.
    void write(Output output) {
        output.writeByte(kind.ordinal() | (formerNames.isEmpty() ? 0 : HAS_FORMER_NAMES));
        output.writeString(name);
        if (kind == RecordField.Kind.OBJECT) {
            type.write(output);
        }
        if (!formerNames.isEmpty()) {
            writeNames(output, formerNames);
        }
    }

    static FieldSchema read(Input input) {
        int first = input.readByte();
        int kind = first & (HAS_FORMER_NAMES - 1);
        if ((first & ~(2 * HAS_FORMER_NAMES - 1)) != 0 || kind >= KINDS.length) {
            throw new KryoException("Invalid schema: unknown component kind " + first + ".");
        }
        String name = text(input);
        TypeSignature type = KINDS[kind] == RecordField.Kind.OBJECT ? TypeSignature.read(input) : TypeSignature.UNKNOWN;
        List<String> formerNames = (first & HAS_FORMER_NAMES) == 0 ? List.of() : readNames(input);
        return new FieldSchema(name, formerNames, KINDS[kind], type);
    }

    public static void writeNames(Output output, List<String> names) {
        output.writeVarInt(names.size(), true);
        names.forEach(output::writeString);
    }

    public static List<String> readNames(Input input) {
        int count = input.readVarInt(true);
        if (count < 0 || count > input.limit() - input.position()) {
            throw new KryoException(
                    "Invalid schema: a list declares " + count + " names, which the remaining bytes cannot hold.");
        }
        List<String> names = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            names.add(text(input));
        }
        return List.copyOf(names);
    }

    private static String text(Input input) {
        String text = input.readString();
        if (text == null) {
            throw new KryoException("Invalid schema: the name of a component is null.");
        }
        return text;
    }

    /** Returns the type in Java syntax, for errors. */
    public String describe(RegistrationTable table) {
        return switch (kind) {
            case STRING -> "String";
            case OBJECT -> type.describe(table);
            default -> kind.toString().toLowerCase(Locale.ROOT);
        };
    }
}
