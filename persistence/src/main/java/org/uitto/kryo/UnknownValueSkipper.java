package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.Registration;
import com.esotericsoftware.kryo.io.Input;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.builtin.LibrarySerializer;
import org.uitto.kryo.internal.io.GuardedInput;
import org.uitto.kryo.internal.release.Omission;
import org.uitto.kryo.internal.release.UnknownTypeException;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.FieldSchema;
import org.uitto.kryo.internal.schema.RecordField;

/**
 * Skips the values of unknown fields. They are not instantiated, so their classes may be unknown too, provided that
 * their schemas are known.
 *
 * @param uses receives each class id with an empty part, and with each constant and each field that does not have its default
 */
record UnknownValueSkipper(KryoLimits limits, ReadContext context, BiConsumer<Integer, String> uses) {

    private static final int NULL = -1;
    private static final int OPTIONAL = 40;
    private static final int OPTIONAL_DOUBLE = 43;
    private static final int SCALA_OPTION_TAG = 40;

    UnknownValueSkipper(KryoLimits limits, ReadContext context) {
        this(limits, context, (_, _) -> {});
    }

    /** Skips the value of {@code part}, and returns whether it is the {@linkplain RecordField#absent default}, so that nothing is lost. */
    boolean skip(Kryo kryo, Input input, FieldSchema part) {
        return skip(kryo, input, part, limits.maxDepth());
    }

    /** Skips the value of a field of {@code schema}, and returns whether its class would read the same value from data without that field. */
    boolean skipUnused(Kryo kryo, Input input, ClassSchema schema, FieldSchema part) {
        return skipUnused(kryo, input, schema, part, limits.maxDepth());
    }

    private boolean skipUnused(Kryo kryo, Input input, ClassSchema schema, FieldSchema part, int depth) {
        Optional<byte[]> constant = schema.constantOf(part);
        if (constant.isPresent() && ((GuardedInput) input).isNext(constant.get())) {
            input.skip(constant.get().length);
            return true;
        }
        return skip(kryo, input, part, depth) && constant.isEmpty();
    }

    /** Skips a value that starts with its class id. */
    void skipObject(Kryo kryo, Input input) {
        skipObject(kryo, input, limits.maxDepth());
    }

    private boolean skip(Kryo kryo, Input input, FieldSchema part, int depth) {
        return switch (part.kind()) {
            case OBJECT -> skipReference(kryo, input, part, depth);
            case STRING -> input.readString() == null;
            case BOOLEAN, BYTE -> input.readByte() == 0;
            case CHAR, SHORT -> input.readShort() == 0;
            case INT -> input.readVarInt(false) == 0;
            case LONG -> input.readVarLong(false) == 0;
            case FLOAT -> input.readInt() == 0;
            case DOUBLE -> input.readLong() == 0;
        };
    }

    /** The default of an optional type is its empty value, and not null. */
    private boolean skipReference(Kryo kryo, Input input, FieldSchema part, int depth) {
        int id = readId(input, depth);
        int declared = part.declaredId();
        boolean isOptional = declared >= OPTIONAL && declared <= OPTIONAL_DOUBLE;
        if (id == NULL) {
            return !isOptional;
        } else if (id == LibrarySerializer.ID) {
            return skipLibraryValue(kryo, input, depth - 1);
        } else if (isOptional && id == OPTIONAL) {
            return skipObject(kryo, input, depth - 1);
        } else if (isOptional && id == declared) {
            Object optional = read(kryo, input, id);
            return optional.equals(RecordField.absent(optional.getClass()));
        }
        skipContents(kryo, input, id, depth);
        return false;
    }

    /** Returns whether the value is null. */
    private boolean skipObject(Kryo kryo, Input input, int depth) {
        int id = readId(input, depth);
        if (id != NULL) {
            skipContents(kryo, input, id, depth);
        }
        return id == NULL;
    }

    private int readId(Input input, int depth) {
        if (depth == 0) {
            throw new KryoException("A skipped value is nested deeper than " + limits.describeMaxDepth());
        }
        return input.readVarInt(true) - 1;
    }

    /** Returns whether the value is Scala's {@code None}. */
    private boolean skipLibraryValue(Kryo kryo, Input input, int depth) {
        int tag = input.readVarInt(true);
        int objectsPerItem = input.readBoolean() ? 2 : 1;
        skipObject(kryo, input, depth);
        int count = limits.readCount(input, objectsPerItem);
        skipObjects(kryo, input, (long) objectsPerItem * count, depth);
        return tag == SCALA_OPTION_TAG && count == 0;
    }

    private void skipContents(Kryo kryo, Input input, int id, int depth) {
        uses.accept(id, "");
        ClassShapes schemas = context.schemas();
        @Nullable ClassSchema schema = schemas == null ? null : schemas.find(id);
        if (schema != null) {
            skipBySchema(kryo, input, schema, depth - 1);
        } else if (!skipContainer(kryo, input, id, depth - 1)) {
            read(kryo, input, id);
        }
    }

    /** Skips a container of {@link BuiltInTypes} without instantiating it; their formats never change. */
    private boolean skipContainer(Kryo kryo, Input input, int id, int depth) {
        switch (id) {
            case 40, 83 -> skipObject(kryo, input, depth); // Optional, StatusReply
            case 18, 19, 50, 51, 53, 60, 61, 62, 63, 64, 71 -> skipElements(kryo, input, depth);
            case 52, 54, 66, 67 -> skipEntries(kryo, input, depth);
            case 65 -> { // TreeSet, after its comparator
                skipObject(kryo, input, depth);
                skipElements(kryo, input, depth);
            }
            case 68 -> { // TreeMap, likewise
                skipObject(kryo, input, depth);
                skipEntries(kryo, input, depth);
            }
            case 69 -> { // EnumSet, after the class of its elements
                input.readVarInt(true);
                skipElements(kryo, input, depth);
            }
            case 70 -> { // EnumMap, likewise
                input.readVarInt(true);
                skipEntries(kryo, input, depth);
            }
            case LibrarySerializer.ID -> skipLibraryValue(kryo, input, depth);
            case DelegatingSerializer.ID -> DelegatingSerializer.skip(input);
            default -> {
                return false;
            }
        }
        return true;
    }

    @SuppressWarnings("unchecked") // The class and the serializer of one registration match.
    private static Object read(Kryo kryo, Input input, int id) {
        Registration registration = kryo.getRegistration(id);
        if (registration == null) {
            throw new UnknownTypeException(Omission.ofClass(id), ((UittoKryo) kryo).describeUnknown(id));
        }
        return kryo.readObject(input, registration.getType(), registration.getSerializer());
    }

    private void skipBySchema(Kryo kryo, Input input, ClassSchema schema, int depth) {
        switch (schema.form()) {
            case RECORD -> {
                int count = input.readVarInt(true);
                if (count != schema.parts().size()) {
                    throw new KryoException("A Java record has " + count + " components, but its schema has "
                            + schema.parts().size());
                }
                skipFields(kryo, input, schema, depth);
            }
            case FIELDS -> skipFields(kryo, input, schema, depth);
            case CONSTANT -> uses.accept(schema.id(), String.valueOf(input.readString()));
            case ROW -> skipElements(kryo, input, depth);
            case PAIRS -> skipEntries(kryo, input, depth);
        }
    }

    private void skipFields(Kryo kryo, Input input, ClassSchema schema, int depth) {
        for (FieldSchema part : schema.parts()) {
            if (!skipUnused(kryo, input, schema, part, depth)) {
                uses.accept(schema.id(), part.name());
            }
        }
    }

    private void skipElements(Kryo kryo, Input input, int depth) {
        skipObjects(kryo, input, limits.readCount(input, 1), depth);
    }

    private void skipEntries(Kryo kryo, Input input, int depth) {
        skipObjects(kryo, input, 2L * limits.readCount(input, 2), depth);
    }

    private void skipObjects(Kryo kryo, Input input, long count, int depth) {
        for (long i = 0; i < count; i++) {
            skipObject(kryo, input, depth);
        }
    }
}
