package org.uitto.kryo.internal.schema;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A component of a record or a field of a class, as whoever reads it must know it.
 *
 * @param formerNames those that it had before, see {@code Formerly}
 * @param type of the values, for a part of kind {@code OBJECT}
 */
public record ShapePart(String name, List<String> formerNames, RecordField.Kind kind, TypeSignature type) {
    private static final RecordField.Kind[] KINDS = RecordField.Kind.values();
    private static final int HAS_FORMER_NAMES = 0x10;

    public static ShapePart of(
            String name, List<String> formerNames, Class<?> type, Type generic, RegistrationTable table) {
        RecordField.Kind kind = RecordField.Kind.of(type);
        return new ShapePart(
                name,
                formerNames,
                kind,
                TypeSignature.of(kind == RecordField.Kind.OBJECT ? generic : Object.class, table));
    }

    public boolean isOfSameKind(ShapePart written, RegistrationTable table) {
        return kind == written.kind && type.accepts(written.type, table);
    }

    /** Whether both are the same part, by the name that either has or once had. */
    public boolean isSamePart(ShapePart other) {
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

    static ShapePart read(Input input) {
        int first = input.readByte();
        int kind = first & (HAS_FORMER_NAMES - 1);
        if ((first & ~(2 * HAS_FORMER_NAMES - 1)) != 0 || kind >= KINDS.length) {
            throw new KryoException("A component of kind " + first + " is not known.");
        }
        String name = text(input);
        TypeSignature type = KINDS[kind] == RecordField.Kind.OBJECT ? TypeSignature.read(input) : TypeSignature.UNKNOWN;
        List<String> formerNames = (first & HAS_FORMER_NAMES) == 0 ? List.of() : readNames(input);
        return new ShapePart(name, formerNames, KINDS[kind], type);
    }

    static void writeNames(Output output, List<String> names) {
        output.writeVarInt(names.size(), true);
        names.forEach(output::writeString);
    }

    static List<String> readNames(Input input) {
        int count = input.readVarInt(true);
        if (count < 0 || count > input.limit() - input.position()) {
            throw new KryoException("A list of " + count + " names can't be true.");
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
            throw new KryoException("A component has no name.");
        }
        return text;
    }

    /** Its type as in a declaration, for errors. */
    public String describe(RegistrationTable table) {
        return switch (kind) {
            case STRING -> "String";
            case OBJECT -> type.describe(table);
            default -> kind.toString().toLowerCase(Locale.ROOT);
        };
    }
}
