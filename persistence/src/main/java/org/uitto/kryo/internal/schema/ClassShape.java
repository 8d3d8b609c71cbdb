package org.uitto.kryo.internal.schema;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;

/**
 * How the objects of one class stand in the bytes, by the class as it was where they were written.
 *
 * @param id of the class
 * @param parts in the order in which they are written; none but of {@link Form#RECORD} and {@link Form#FIELDS}
 * @param removed the names of parts that the class once had, see {@code Removed}
 */
public record ClassShape(int id, Form form, List<ShapePart> parts, List<String> removed) {
    private static final Form[] FORMS = Form.values();
    private static final int HAS_REMOVED = 0x10;

    /** What is in the bytes. The order is part of the format. */
    public enum Form {
        /** The count of the parts, then each. */
        RECORD,
        /** Each part. */
        FIELDS,
        /** A string. */
        CONSTANT,
        /** A count, then so many objects with their classes. */
        ROW,
        /** A count, then so many pairs of objects with their classes. */
        PAIRS
    }

    ClassShape(int id, Form form) {
        this(id, form, List.of(), List.of());
    }

    @SuppressWarnings("EnumOrdinal")
    public // The order is part of the format.
    void write(Output output) {
        output.writeVarInt(id, true);
        output.writeByte(form.ordinal() | (removed.isEmpty() ? 0 : HAS_REMOVED));
        if (form == Form.RECORD || form == Form.FIELDS) {
            output.writeVarInt(parts.size(), true);
            parts.forEach(part -> part.write(output));
        }
        if (!removed.isEmpty()) {
            ShapePart.writeNames(output, removed);
        }
    }

    public static ClassShape read(Input input) {
        int id = input.readVarInt(true);
        int first = input.readByte();
        int ordinal = first & (HAS_REMOVED - 1);
        if (id < 0 || (first & ~(2 * HAS_REMOVED - 1)) != 0 || ordinal >= FORMS.length) {
            throw new KryoException("A class " + id + " of form " + first + " is not known.");
        }
        Form form = FORMS[ordinal];
        List<ShapePart> parts = form == Form.RECORD || form == Form.FIELDS ? readParts(input) : List.of();
        return new ClassShape(id, form, parts, (first & HAS_REMOVED) == 0 ? List.of() : ShapePart.readNames(input));
    }

    private static List<ShapePart> readParts(Input input) {
        int count = input.readVarInt(true);
        if (count < 0 || count > input.limit() - input.position()) {
            throw new KryoException("A class of " + count + " components can't be true.");
        }
        List<ShapePart> parts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            parts.add(ShapePart.read(input));
        }
        return List.copyOf(parts);
    }
}
