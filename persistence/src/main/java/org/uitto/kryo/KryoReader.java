package org.uitto.kryo;

import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.kryo.internal.schema.RegisteredType;

/** Reads single objects whose class the caller knows, and rejects bytes that are not exactly one such object. Thread-safe. */
record KryoReader(KryoCodec codec, KryoFailures failures) {
    /** Reads an object from all remaining bytes of {@code buffer}, and moves its position to its limit. */
    Object read(RegisteredType type, ByteBuffer buffer) throws KryoSerializationException {
        int length = buffer.remaining();
        failures.requireReadable(type, length);
        if (buffer.hasArray()) {
            int offset = buffer.arrayOffset() + buffer.position();
            buffer.position(buffer.limit());
            return read(type, buffer.array(), offset, length);
        }
        KryoContext context = codec.borrow();
        try {
            return readWithSchemas(context, type, context.copyOf(buffer), 0, length);
        } finally {
            codec.release(context);
        }
    }

    Object read(RegisteredType type, byte[] array, int offset, int length) throws KryoSerializationException {
        Objects.checkFromIndexSize(offset, length, array.length);
        failures.requireReadable(type, length);
        KryoContext context = codec.borrow();
        try {
            return readWithSchemas(context, type, array, offset, length);
        } finally {
            codec.release(context);
        }
    }

    /**
     * Reads an object whose schemas are supplied separately.
     *
     * @param context borrowed and released by the caller
     */
    Object read(
            KryoContext context,
            RegisteredType type,
            byte[] array,
            int offset,
            int length,
            ClassShapes writtenAs,
            @Nullable ReadMode mode)
            throws KryoSerializationException {
        Objects.checkFromIndexSize(offset, length, array.length);
        failures.requireReadable(type, length);
        return readUnchecked(context, type, array, offset, length, writtenAs, mode);
    }

    /** Reads an object that may be followed by its schemas. */
    private Object readWithSchemas(KryoContext context, RegisteredType type, byte[] array, int offset, int length)
            throws KryoSerializationException {
        int schemaBytes = ValueWithSchema.schemasLength(array, offset, length);
        int valueBytes = ValueWithSchema.valueLength(length, schemaBytes);
        ClassShapes schemas;
        try {
            schemas = context.readSchemas(array, offset + valueBytes, schemaBytes);
        } catch (IllegalArgumentException e) {
            throw failures.unreadable(type, length, valueBytes, e);
        }
        return readUnchecked(context, type, array, offset, valueBytes, schemas, null);
    }

    private Object readUnchecked(
            KryoContext context,
            RegisteredType type,
            byte[] array,
            int offset,
            int length,
            ClassShapes writtenAs,
            @Nullable ReadMode mode)
            throws KryoSerializationException {
        context.input.setBuffer(array, offset, length);
        Object object;
        try {
            object = context.read(type, context.input, writtenAs, mode);
        } catch (Throwable e) {
            throw failures.unreadable(
                    type, length, context.input.position() - offset, ApplicationExceptionPolicy.contain(e));
        }
        if (object == null || context.input.remaining() > 0) {
            throw failures.trailing(type, length, context.input.remaining());
        }
        return object;
    }
}
