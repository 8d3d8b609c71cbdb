package org.uitto.kryo;

import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Output;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.io.GuardedInput;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.kryo.internal.schema.RegisteredType;

/** The Kryo instance and buffers for one message. Used by one thread at a time, and reused. */
final class KryoContext {
    private static final int INITIAL_BYTES = 1024;
    private static final int SLOTS = 16;

    final UittoKryo kryo;
    final Output output;
    final GuardedInput input = new GuardedInput();
    private final int maxMessageBytes;
    private byte[] scratch = new byte[INITIAL_BYTES];
    private final int[] latestIds = new int[SLOTS];
    private final @Nullable Serializer<?>[] latestSerializers = new Serializer<?>[SLOTS];
    private final ShapeReader schemas;
    private int limitBytes;

    KryoContext(UittoKryo kryo, int maxMessageBytes) {
        this.kryo = kryo;
        this.schemas = new ShapeReader(kryo.schemas());
        this.maxMessageBytes = maxMessageBytes;
        this.output = new Output(Math.min(INITIAL_BYTES, maxMessageBytes), maxMessageBytes);
        this.limitBytes = maxMessageBytes;
    }

    /**
     * Limits {@link #output} to about {@code maxBytes} until {@link #release}, so that a larger object fails before its
     * buffer is allocated. A buffer that is already larger is kept, so callers that need an exact limit must check the
     * position.
     */
    void limit(int maxBytes) {
        int effective = Math.min(maxBytes, maxMessageBytes);
        if (effective != limitBytes) {
            limitBytes = effective;
            output.setBuffer(output.getBuffer(), Math.max(output.getBuffer().length, effective));
            kryo.limitScratches(effective);
        }
    }

    /** Writes {@code object}, which is registered as {@code type}, to {@link #output}. */
    void write(RegisteredType type, Object object) {
        write(type, object, output);
    }

    /** Writes {@code object}, which is registered as {@code type}. */
    void write(RegisteredType type, Object object, Output target) {
        kryo.collector().begin();
        kryo.writeObject(target, object, serializerOf(type));
    }

    /** Returns schemas that include all that are needed to read the last object written. */
    ClassShapes schemas() {
        return kryo.collector().schemas();
    }

    /** Returns exactly the schemas needed to read the last object written, so that equal objects have equal bytes. */
    ClassShapes exactSchemas() {
        return kryo.collector().exactSchemas();
    }

    /**
     * Reads an object from {@code source}.
     *
     * @param writtenAs the writer's schemas; empty if unknown
     * @param mode see {@link ReadContext#begin}
     */
    Object read(RegisteredType type, GuardedInput source, ClassShapes writtenAs, @Nullable ReadMode mode) {
        kryo.readContext().begin(writtenAs.isEmpty() ? null : writtenAs, mode);
        return kryo.readObject(source, type.type(), serializerOf(type));
    }

    /** Parses schemas. */
    ClassShapes readSchemas(byte[] array, int offset, int length) {
        return schemas.read(array, offset, length);
    }

    /** Caches the serializers, since most objects have the class of a recent one. */
    private Serializer<?> serializerOf(RegisteredType type) {
        int slot = type.id() & (SLOTS - 1);
        Serializer<?> serializer = latestSerializers[slot];
        if (serializer == null || type.id() != latestIds[slot]) {
            serializer = kryo.getRegistration(type.id()).getSerializer();
            latestSerializers[slot] = serializer;
            latestIds[slot] = type.id();
        }
        return serializer;
    }

    /** Copies the remaining bytes of {@code buffer} to the start of a reused array. */
    byte[] copyOf(ByteBuffer buffer) {
        int length = buffer.remaining();
        if (scratch.length < length) {
            scratch = new byte[Math.max(length, Math.min(scratch.length * 2, maxMessageBytes))];
        }
        buffer.get(scratch, 0, length);
        return scratch;
    }

    /** Returns the memory that the buffers retain between messages. */
    int heldBytes() {
        return output.getBuffer().length + scratch.length + input.heldBytes();
    }

    /** Prepares for the next message of the same {@link ThreadBoundKryoContext}, with the same limit. */
    void reset() {
        kryo.reset();
        output.reset();
    }

    /** Prepares for the next message, and drops buffers that have grown beyond {@code retainedBytes}. */
    void release(int retainedBytes) {
        kryo.reset();
        kryo.readContext().begin(null, null);
        input.release(retainedBytes);
        boolean isLarge = output.getBuffer().length > Math.max(retainedBytes, INITIAL_BYTES);
        output.setBuffer(
                isLarge ? new byte[Math.min(INITIAL_BYTES, maxMessageBytes)] : output.getBuffer(), maxMessageBytes);
        kryo.limitScratches(maxMessageBytes);
        limitBytes = maxMessageBytes;
        if (scratch.length > Math.max(retainedBytes, INITIAL_BYTES)) {
            scratch = new byte[INITIAL_BYTES];
        }
    }
}
