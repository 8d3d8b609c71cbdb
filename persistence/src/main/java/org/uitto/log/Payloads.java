package org.uitto.log;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.apache.pekko.annotation.InternalApi;

/**
 * The contents of consecutive entries as one byte range. They are proposed, sent and stored in this form, and not
 * parsed until they are applied.
 *
 * <p>Layout, repeated {@link #count()} times: length of the body (4 bytes, big endian), {@link EntryKind#code()} (1
 * byte), body.
 *
 * <p>Immutable, provided that the underlying array is not modified.
 */
@InternalApi
public final class Payloads {
    private static final int HEADER_BYTES = Integer.BYTES + 1;

    private final int count;
    private final byte[] bytes;
    private final int offset;
    private final int lengthBytes;

    private Payloads(int count, byte[] bytes, int offset, int lengthBytes) {
        this.count = count;
        this.bytes = bytes;
        this.offset = offset;
        this.lengthBytes = lengthBytes;
    }

    /**
     * Wraps and validates bytes from disk or from a peer.
     *
     * @throws IllegalArgumentException if they are not {@code count} well-formed entries
     */
    public static Payloads of(int count, byte[] bytes) {
        Payloads payloads = new Payloads(count, bytes, 0, bytes.length);
        if (count < 1 || payloads.offsetAfter(count) != bytes.length) {
            throw new IllegalArgumentException("These " + bytes.length + " bytes are not the " + count
                    + " log entries that their header declares.");
        }
        return payloads;
    }

    /** Returns a single entry. */
    public static Payloads single(EntryKind kind, byte[] body) {
        return new Builder().add(kind, body).build();
    }

    /** The number of entries; at least 1. */
    public int count() {
        return count;
    }

    /** The total size in bytes, including headers. */
    public int lengthBytes() {
        return lengthBytes;
    }

    /** The underlying array, which must not be modified. The entries start at {@link #offset()}. */
    public byte[] array() {
        return bytes;
    }

    /** The offset of the entries in {@link #array()}. */
    public int offset() {
        return offset;
    }

    /** The first {@code n} entries; 1 to {@link #count()}. Shares the bytes. */
    public Payloads first(int n) {
        return n == count ? this : new Payloads(checked(n), bytes, offset, offsetAfter(n) - offset);
    }

    /** All but the first {@code n} entries; 0 to {@link #count()} - 1. Shares the bytes. */
    public Payloads withoutFirst(int n) {
        if (n == 0) {
            return this;
        }
        int start = offsetAfter(n);
        return new Payloads(checked(count - n), bytes, start, offset + lengthBytes - start);
    }

    /** Copies the entries to {@code array} at {@code at}, and returns a view of the copy. */
    public Payloads copyTo(byte[] array, int at) {
        System.arraycopy(bytes, offset, array, at, lengthBytes);
        return new Payloads(count, array, at, lengthBytes);
    }

    /** Returns a copy with its own array. */
    public Payloads copy() {
        return copyTo(new byte[lengthBytes], 0);
    }

    /** Passes each entry to {@code reader}, in order. */
    public <E extends Exception> void forEach(Reader<E> reader) throws E {
        ByteBuffer buffer = ByteBuffer.wrap(bytes, offset, lengthBytes);
        for (int i = 0; i < count; i++) {
            int bodyBytes = buffer.getInt();
            EntryKind kind = EntryKind.of(buffer.get());
            reader.entry(kind, bytes, buffer.position(), bodyBytes);
            buffer.position(buffer.position() + bodyBytes);
        }
    }

    /** Returns whether this is exactly one entry of the given kind. */
    public boolean isSingle(EntryKind kind) {
        return count == 1 && bytes[offset + Integer.BYTES] == kind.code();
    }

    /** Returns a copy of the first entry's body. */
    public byte[] firstBody() {
        int begin = offset + HEADER_BYTES;
        return Arrays.copyOfRange(bytes, begin, begin + bodyBytesAt(offset));
    }

    /** Returns how many leading entries fit into {@code maxBytes}; at least 1. */
    public int countWithin(long maxBytes) {
        int fitting = 0;
        int position = offset;
        while (fitting < count) {
            position += HEADER_BYTES + bodyBytesAt(position);
            if (position - offset > maxBytes) {
                break;
            }
            fitting++;
        }
        return Math.max(1, fitting);
    }

    private int checked(int n) {
        if (n < 1 || n > count) {
            throw new IllegalArgumentException("Cannot take " + n + " log entries from a batch of " + count);
        }
        return n;
    }

    /** Returns the array offset after the first {@code n} entries, or -1 if they exceed the range. */
    private int offsetAfter(int n) {
        int end = offset + lengthBytes;
        int position = offset;
        for (int i = 0; i < n; i++) {
            if (end - position < HEADER_BYTES) {
                return -1;
            }
            int bodyBytes = bodyBytesAt(position);
            if (bodyBytes < 0 || bodyBytes > end - position - HEADER_BYTES) {
                return -1;
            }
            position += HEADER_BYTES + bodyBytes;
        }
        return position;
    }

    private int bodyBytesAt(int position) {
        return ((bytes[position] & 0xff) << 24)
                | ((bytes[position + 1] & 0xff) << 16)
                | ((bytes[position + 2] & 0xff) << 8)
                | (bytes[position + 3] & 0xff);
    }

    @Override
    public boolean equals(Object object) {
        return object instanceof Payloads other
                && count == other.count
                && Arrays.equals(
                        bytes,
                        offset,
                        offset + lengthBytes,
                        other.bytes,
                        other.offset,
                        other.offset + other.lengthBytes);
    }

    @Override
    public int hashCode() {
        return 31 * count + ByteBuffer.wrap(bytes, offset, lengthBytes).hashCode();
    }

    @Override
    public String toString() {
        return count + " entries, " + lengthBytes + " bytes";
    }

    /**
     * Receives entries.
     *
     * @param <E> the exception that it may throw, which ends the iteration
     */
    @FunctionalInterface
    public interface Reader<E extends Exception> {
        /**
         * Receives an entry whose body is {@code length} bytes of {@code array} at {@code offset}. The array must not
         * be modified.
         */
        void entry(EntryKind kind, byte[] array, int offset, int length) throws E;
    }

    /** Collects entries. Not thread-safe; must not be used after {@link #build()}. */
    public static final class Builder {
        private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

        private byte[] bytes = new byte[256];
        private int lengthBytes;
        private int count;

        /** Adds an entry whose body is a copy of {@code body}. */
        public Builder add(EntryKind kind, byte[] body) {
            return add(kind, body, 0, body.length);
        }

        /** Adds an entry whose body is a copy of {@code length} bytes of {@code array} from {@code offset}. */
        public Builder add(EntryKind kind, byte[] array, int offset, int length) {
            int needed = Math.addExact(lengthBytes, HEADER_BYTES + length);
            if (needed > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(needed, (int)
                        Math.min(Integer.MAX_VALUE - 8L, bytes.length * 2L)));
            }
            INT.set(bytes, lengthBytes, length);
            bytes[lengthBytes + Integer.BYTES] = kind.code();
            System.arraycopy(array, offset, bytes, lengthBytes + HEADER_BYTES, length);
            lengthBytes = needed;
            count++;
            return this;
        }

        /** The number of entries added. */
        public int count() {
            return count;
        }

        /** The size of the entries added, in bytes, including headers. */
        public int lengthBytes() {
            return lengthBytes;
        }

        /** Returns the entries, of which there must be at least one. */
        public Payloads build() {
            if (count == 0) {
                throw new IllegalStateException("Cannot build a batch of log entries: no entry was added");
            }
            return new Payloads(count, bytes, 0, lengthBytes);
        }
    }
}
