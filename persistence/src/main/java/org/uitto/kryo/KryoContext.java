package org.uitto.kryo;

import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Output;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.io.GuardedInput;
import org.uitto.kryo.internal.schema.RegisteredType;

/** What one message needs while it is written or read. Used by one thread at a time, and kept for the next one. */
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
    private final ShapeReader shapes;
    private int limitBytes;

    KryoContext(UittoKryo kryo, int maxMessageBytes) {
        this.kryo = kryo;
        this.shapes = new ShapeReader(kryo.shapes());
        this.maxMessageBytes = maxMessageBytes;
        this.output = new Output(Math.min(INITIAL_BYTES, maxMessageBytes), maxMessageBytes);
        this.limitBytes = maxMessageBytes;
    }

    /**
     * Has {@link #output} take about so many bytes until {@link #release}, so that a larger object fails before there is room for it. A
     * buffer that is larger already stays: whoever needs to know exactly looks at its position.
     */
    void limit(int maxBytes) {
        int most = Math.min(maxBytes, maxMessageBytes);
        if (most != limitBytes) {
            limitBytes = most;
            output.setBuffer(output.getBuffer(), Math.max(output.getBuffer().length, most));
            kryo.limitScratches(most);
        }
    }

    /** Writes {@code object}, which is registered as {@code type}, to {@link #output}. */
    void write(RegisteredType type, Object object) {
        write(type, object, output);
    }

    /** Writes {@code object}, which is registered as {@code type}. */
    void write(RegisteredType type, Object object, Output target) {
        kryo.notes().begin();
        kryo.writeObject(target, object, serializerOf(type));
    }

    /** Those that whoever reads what was written last needs. */
    ClassShapes shapes() {
        return kryo.notes().shapes();
    }

    /** Those that whoever reads what was written last needs, and no others: equal objects have equal bytes. */
    ClassShapes exactShapes() {
        return kryo.notes().exactShapes();
    }

    /**
     * Reads an object from {@link #input}, or another.
     *
     * @param writtenAs the shapes that came with it; none if nothing is known of them
     * @param omissions is told what is left out; null if the object is to be refused rather than read in part
     */
    Object read(
            RegisteredType type, GuardedInput source, ClassShapes writtenAs, @Nullable Consumer<Omission> omissions) {
        kryo.reading().begin(writtenAs.isEmpty() ? null : writtenAs, omissions);
        return kryo.readObject(source, type.type(), serializerOf(type));
    }

    /** The shapes that these bytes hold. */
    ClassShapes shapesOf(byte[] array, int offset, int length) {
        return shapes.read(array, offset, length);
    }

    /** Most often an object is of one of the classes of those before. */
    private Serializer<?> serializerOf(RegisteredType type) {
        int slot = type.id() & (SLOTS - 1);
        Serializer<?> serializer = latestSerializers[slot];
        if (serializer == null || type.id() != latestIds[slot]) {
            serializer = kryo.getRegistration(type.type()).getSerializer();
            latestSerializers[slot] = serializer;
            latestIds[slot] = type.id();
        }
        return serializer;
    }

    /** Copies what is left of {@code buffer} to an array, from whose start it is the first bytes. */
    byte[] copyOf(ByteBuffer buffer) {
        int length = buffer.remaining();
        if (scratch.length < length) {
            scratch = new byte[Math.max(length, Math.min(scratch.length * 2, maxMessageBytes))];
        }
        buffer.get(scratch, 0, length);
        return scratch;
    }

    /** The bytes of memory that the buffers take between two messages. */
    int heldBytes() {
        return output.getBuffer().length + scratch.length + input.heldBytes();
    }

    /** Makes ready for the next message of the same {@link KryoBatch}, with the same limit. */
    void reset() {
        kryo.reset();
        output.reset();
    }

    /** Makes ready for the next message. Buffers that grew beyond {@code retainedBytes} are given back to the heap. */
    void release(int retainedBytes) {
        kryo.reset();
        kryo.reading().begin(null, null);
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
