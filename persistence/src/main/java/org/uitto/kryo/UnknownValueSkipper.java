package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.Registration;
import com.esotericsoftware.kryo.io.Input;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.builtin.LibrarySerializer;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.RecordField;
import org.uitto.kryo.internal.schema.ShapePart;

/**
 * Passes over values that this node's classes have no place for. No object is made of them, so their own classes may be unknown here
 * too, if their shapes are known.
 */
final class UnknownValueSkipper {
    private final KryoLimits limits;
    private final ReadContext reading;

    UnknownValueSkipper(KryoLimits limits, ReadContext reading) {
        this.limits = limits;
        this.reading = reading;
    }

    /** Leaves {@code input} behind the value of {@code part}. */
    void pass(Kryo kryo, Input input, ShapePart part) {
        pass(kryo, input, part.kind(), limits.maxDepth());
    }

    /** Skips a value that starts with its class id. */
    void passObject(Kryo kryo, Input input) {
        passObject(kryo, input, limits.maxDepth());
    }

    private void pass(Kryo kryo, Input input, RecordField.Kind kind, int depth) {
        switch (kind) {
            case OBJECT -> passObject(kryo, input, depth);
            case STRING -> input.readString();
            case BOOLEAN, BYTE -> input.readByte();
            case CHAR, SHORT -> input.skip(Short.BYTES);
            case INT -> input.readVarInt(false);
            case LONG -> input.readVarLong(false);
            case FLOAT -> input.skip(Float.BYTES);
            case DOUBLE -> input.skip(Double.BYTES);
        }
    }

    private void passObject(Kryo kryo, Input input, int depth) {
        if (depth == 0) {
            throw new KryoException("What is left out is nested deeper than " + limits.describe("max-depth"));
        }
        int written = input.readVarInt(true);
        if (written == 0) {
            return;
        }
        int id = written - 1;
        ClassShapes shapes = reading.schemas();
        @Nullable ClassSchema shape = shapes == null ? null : shapes.find(id);
        if (shape != null) {
            passShaped(kryo, input, shape, depth - 1);
        } else if (!passContainer(kryo, input, id, depth - 1)) {
            passWhole(kryo, input, id);
        }
    }

    /** Passes one of {@link BuiltInTypes} that holds others, without making any; their layouts never change. */
    private boolean passContainer(Kryo kryo, Input input, int id, int depth) {
        switch (id) {
            case 40, 83 -> passObject(kryo, input, depth); // Optional, StatusReply
            case 18, 19, 50, 51, 53, 60, 61, 62, 63, 64, 71 -> passRow(kryo, input, depth);
            case 52, 54, 66, 67 -> passPairs(kryo, input, depth);
            case 65 -> { // TreeSet, behind its comparator
                passObject(kryo, input, depth);
                passRow(kryo, input, depth);
            }
            case 68 -> { // TreeMap, likewise
                passObject(kryo, input, depth);
                passPairs(kryo, input, depth);
            }
            case 69 -> { // EnumSet, behind the class of its elements
                input.readVarInt(true);
                passRow(kryo, input, depth);
            }
            case 70 -> { // EnumMap, likewise
                input.readVarInt(true);
                passPairs(kryo, input, depth);
            }
            case LibrarySerializer.ID -> {
                input.readVarInt(true);
                int objectsPerItem = input.readBoolean() ? 2 : 1;
                passObject(kryo, input, depth);
                passAll(kryo, input, (long) objectsPerItem * limits.readCount(input, objectsPerItem), depth);
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    @SuppressWarnings("unchecked") // The class and the layout of one registration belong together.
    private static void passWhole(Kryo kryo, Input input, int id) {
        Registration registration = kryo.getRegistration(id);
        if (registration == null) {
            throw new UnknownTypeException(Omission.ofClass(id), FixedClassResolver.unknownId(id));
        }
        kryo.readObject(input, registration.getType(), registration.getSerializer());
    }

    private void passShaped(Kryo kryo, Input input, ClassSchema shape, int depth) {
        switch (shape.form()) {
            case RECORD -> {
                int count = input.readVarInt(true);
                if (count != shape.parts().size()) {
                    throw new KryoException("A record of " + shape.parts().size() + " components has " + count);
                }
                passParts(kryo, input, shape, depth);
            }
            case FIELDS -> passParts(kryo, input, shape, depth);
            case CONSTANT -> input.readString();
            case ROW -> passRow(kryo, input, depth);
            case PAIRS -> passPairs(kryo, input, depth);
        }
    }

    private void passParts(Kryo kryo, Input input, ClassSchema shape, int depth) {
        for (ShapePart part : shape.parts()) {
            pass(kryo, input, part.kind(), depth);
        }
    }

    private void passRow(Kryo kryo, Input input, int depth) {
        passAll(kryo, input, limits.readCount(input, 1), depth);
    }

    private void passPairs(Kryo kryo, Input input, int depth) {
        passAll(kryo, input, 2L * limits.readCount(input, 2), depth);
    }

    private void passAll(Kryo kryo, Input input, long count, int depth) {
        for (long i = 0; i < count; i++) {
            passObject(kryo, input, depth);
        }
    }
}
