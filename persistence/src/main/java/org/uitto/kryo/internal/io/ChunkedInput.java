package org.uitto.kryo.internal.io;

import com.esotericsoftware.kryo.KryoException;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads an object of any size from a stream, in chunks. Not thread-safe.
 *
 * <p>A custom serializer may expect all bytes in one array, as with other inputs. If it asks for the buffer, the
 * position or the limit, all remaining bytes are loaded.
 */
public final class ChunkedInput extends GuardedInput {
    private static final int CHUNK_BYTES = 256 << 10;
    private static final int MIN_BUFFER_BYTES = 16;

    private final InputStream source;

    /** The number of bytes of the object that are still in the stream. */
    private long unfetched;

    private @Nullable IOException failure;

    /** The captured bytes that precede those in the buffer; null if there are none. */
    private @Nullable ByteArrayOutputStream spilled;

    /** @param lengthBytes the size of the object in {@code source} */
    public ChunkedInput(InputStream source, long lengthBytes) {
        this(source, lengthBytes, CHUNK_BYTES);
    }

    ChunkedInput(InputStream source, long lengthBytes, int chunkBytes) {
        this.source = source;
        this.unfetched = lengthBytes;
        setBuffer(new byte[(int) Math.max(MIN_BUFFER_BYTES, Math.min(lengthBytes, chunkBytes))], 0, 0);
    }

    /** Returns the failure of the stream, if any. It does not imply that the bytes are invalid. */
    public Optional<IOException> failure() {
        return Optional.ofNullable(failure);
    }

    @Override
    public long remaining() {
        return unfetched + (limit - position);
    }

    /** Kryo's own check would count only the bytes in the buffer. */
    @Override
    public int validateArrayLength(int length, int bytesEach) {
        return checkLength(length, bytesEach);
    }

    /** Returns the same initial capacity as for one array, because it decides the order of a hash table. */
    @Override
    public int clampSize(int size) {
        return (int) Math.min(size, remaining());
    }

    @Override
    protected int require(int required) {
        if (required > limit - position && required <= remaining()) {
            fetch(required);
        }
        return super.require(required);
    }

    @Override
    protected int optional(int optional) {
        if (optional > limit - position && unfetched > 0) {
            fetch(0);
        }
        return super.optional(optional);
    }

    /**
     * Moves the unread bytes to the front of the buffer and fills the rest. The array is replaced only if a larger one
     * is needed, because Kryo's loops keep a reference to it.
     */
    private void fetch(int minBytes) {
        if (captureStart >= 0) {
            spill(buffer, captureStart, position - captureStart);
            captureStart = 0;
        }
        byte[] target = minBytes > capacity ? new byte[minBytes] : buffer;
        int kept = limit - position;
        System.arraycopy(buffer, position, target, 0, kept);
        total += position;
        buffer = target;
        capacity = target.length;
        position = 0;
        limit = kept + Math.max(0, fill(target, kept, capacity - kept));
    }

    @Override
    protected int fill(byte[] target, int offset, int count) {
        int wanted = (int) Math.min(count, unfetched);
        try {
            if (source.readNBytes(target, offset, wanted) < wanted) {
                throw new EOFException("Cannot deserialize an object: its input stream ended early.");
            }
        } catch (IOException e) {
            failure = e;
            throw new KryoException(e);
        }
        unfetched -= wanted;
        return wanted == 0 ? -1 : wanted;
    }

    @Override
    public void readBytes(byte[] bytes, int offset, int count) {
        int here = Math.min(checkLength(count, 1), limit - position);
        super.readBytes(bytes, offset, here);
        if (here < count) {
            total += fill(bytes, offset + here, count - here);
            if (captureStart >= 0) {
                spill(buffer, captureStart, position - captureStart);
                spill(bytes, offset + here, count - here);
                captureStart = position;
            }
        }
    }

    private void spill(byte[] bytes, int offset, int count) {
        if (spilled == null) {
            spilled = new ByteArrayOutputStream();
        }
        spilled.write(bytes, offset, count);
    }

    @Override
    public void rewindCapture() {
        if (failure != null) {
            throw new KryoException(failure);
        } else if (spilled != null) {
            total -= spilled.size() - captureStart;
            spilled.write(buffer, captureStart, limit - captureStart);
            limit = spilled.size();
            capacity = Math.max(capacity, limit);
            buffer = Arrays.copyOf(spilled.toByteArray(), capacity);
            captureStart = 0;
            spilled = null;
        }
        super.rewindCapture();
    }

    @Override
    public byte[] captured() {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.writeBytes(spilled == null ? new byte[0] : spilled.toByteArray());
        all.writeBytes(super.captured());
        return all.toByteArray();
    }

    @Override
    public void stopCapture() {
        spilled = null;
        super.stopCapture();
    }

    @Override
    public void skip(int count) {
        for (int left = checkLength(count, 1); left > 0; ) {
            int step = Math.min(left, require(1));
            position += step;
            left -= step;
        }
    }

    @Override
    public int available() {
        return (int) Math.min(remaining(), Integer.MAX_VALUE);
    }

    @Override
    public byte[] getBuffer() {
        fetchAll();
        return buffer;
    }

    @Override
    public int position() {
        fetchAll();
        return position;
    }

    @Override
    public int limit() {
        fetchAll();
        return limit;
    }

    private void fetchAll() {
        if (unfetched == 0) {
            return;
        }
        if (remaining() > GuardedInput.LARGEST_ARRAY) {
            throw new KryoException(
                    "A custom serializer asks its Input for the buffer, the position or the limit, but no array can hold "
                            + remaining()
                            + " bytes. Make it read counts and lengths with KryoLimits, and bytes with readBytes.");
        }
        fetch((int) remaining());
    }
}
