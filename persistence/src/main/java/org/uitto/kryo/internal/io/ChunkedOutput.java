package org.uitto.kryo.internal.io;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.KryoBufferOverflowException;
import com.esotericsoftware.kryo.io.Output;
import java.util.function.Consumer;
import org.apache.pekko.util.ByteString;

/** Writes an object of any size to a sequence of arrays, without copying. Not thread-safe. */
public final class ChunkedOutput extends Output {
    private static final byte[] EMPTY = {};
    private static final int FIRST_CHUNK_BYTES = 1 << 10;

    /** Well below the size that the garbage collector treats as humongous. */
    private static final int MAX_CHUNK_BYTES = 256 << 10;

    private final long maxBytes;
    private final Consumer<ByteString> chunks;

    /**
     * @param maxBytes the maximum size; exceeding it throws a {@link KryoBufferOverflowException}
     * @param chunks receives each chunk when it is full
     */
    public ChunkedOutput(long maxBytes, Consumer<ByteString> chunks) {
        super((int) Math.min(FIRST_CHUNK_BYTES, maxBytes), MAX_CHUNK_BYTES);
        this.maxBytes = maxBytes;
        this.chunks = chunks;
    }

    /** Emits the last chunk. Nothing may be written afterwards. */
    public void finish() {
        finishChunk();
    }

    @Override
    protected boolean require(int required) {
        if (required <= capacity - position) {
            return false;
        }
        finishChunk();
        long left = maxBytes - total;
        if (required > left) {
            throw new KryoBufferOverflowException("The serialized value needs at least " + (total + required)
                    + " bytes, which exceeds the limit of " + maxBytes + ".");
        }
        capacity = (int) Math.min(left, Math.max(required, Math.min(2 * capacity, MAX_CHUNK_BYTES)));
        buffer = new byte[capacity];
        return true;
    }

    private void finishChunk() {
        chunks.accept(ByteString.fromArrayUnsafe(buffer, 0, position));
        total += position;
        position = 0;
        buffer = EMPTY;
    }

    /** Always throws, because earlier positions may be in a chunk that has been emitted. */
    @Override
    public void setPosition(int position) {
        throw new KryoException("A Kryo serializer called setPosition(" + position
                + "), which is not supported while a large object is written in chunks.");
    }
}
