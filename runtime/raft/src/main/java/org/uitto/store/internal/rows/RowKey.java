package org.uitto.store.internal.rows;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The key of a row. Ordered by kind, slice and unsigned bytes. */
public final class RowKey implements Comparable<RowKey> {
    private static final int PREFIX_BYTES = 3;

    private final int kindId;
    private final int slice;
    private final byte[] bytes;

    /** The first 8 bytes, padded with zeros. They decide most comparisons in a large tree without a cache miss for the array. */
    private final long head;

    RowKey(RowKind kind, int slice, byte[] bytes) {
        this.kindId = kind.id();
        this.slice = slice;
        this.bytes = bytes;
        this.head = ByteBuffer.wrap(bytes.length < Long.BYTES ? Arrays.copyOf(bytes, Long.BYTES) : bytes)
                .getLong();
    }

    public RowKind kind() {
        return new RowKind(kindId);
    }

    public int slice() {
        return slice;
    }

    public byte[] bytes() {
        return bytes;
    }

    /** Returns the key in a store: the slice (2 bytes), so that a split cuts the store in two, the kind (1), and the bytes. */
    public byte[] toStoreKey() {
        return ByteBuffer.allocate(PREFIX_BYTES + bytes.length)
                .putShort((short) slice)
                .put((byte) kindId)
                .put(bytes)
                .array();
    }

    public static RowKey ofStoreKey(byte[] key) {
        return new RowKey(
                new RowKind(key[2]),
                ByteBuffer.wrap(key).getShort(),
                Arrays.copyOfRange(key, PREFIX_BYTES, key.length));
    }

    /** Returns the lowest key after this one. */
    public RowKey next() {
        return new RowKey(kind(), slice, Arrays.copyOf(bytes, bytes.length + 1));
    }

    @Override
    public int compareTo(RowKey other) {
        if (kindId != other.kindId) {
            return kindId - other.kindId;
        } else if (slice != other.slice) {
            return Integer.compare(slice, other.slice);
        }
        return head != other.head ? Long.compareUnsigned(head, other.head) : Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RowKey key && compareTo(key) == 0;
    }

    @Override
    public int hashCode() {
        return 31 * (31 * Arrays.hashCode(bytes) + slice) + kindId;
    }

    @Override
    public String toString() {
        return "a row of kind " + kindId + " in slice " + slice;
    }
}
