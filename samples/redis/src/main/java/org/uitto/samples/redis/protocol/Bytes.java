package org.uitto.samples.redis.protocol;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An immutable byte string, used for Redis strings, keys and fields. Ordered lexicographically by unsigned bytes. */
public final class Bytes implements StringValue, Comparable<Bytes> {
    public static final Bytes EMPTY = new Bytes(new byte[0]);

    /**
     * Orders by {@link #hash()}, then by bytes. It is faster than the natural order and the same on every node, and a
     * position in it can be expressed as a numeric {@code SCAN} cursor.
     */
    public static final Comparator<Bytes> BY_HASH = (one, other) -> {
        int byHash = Integer.compareUnsigned(one.hash(), other.hash());
        return byHash == 0 ? one.compareTo(other) : byHash;
    };

    private final byte[] array;
    private int hash; // Computed lazily; 0 until then.

    private Bytes(byte[] array) {
        this.array = array;
    }

    /** Takes ownership of {@code array}, which must not be modified afterwards. */
    public static Bytes wrap(byte[] array) {
        return array.length == 0 ? EMPTY : new Bytes(array);
    }

    public static Bytes of(String text) {
        return wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    public static Bytes of(long number) {
        return wrap(Long.toString(number).getBytes(StandardCharsets.ISO_8859_1));
    }

    @Override
    public int length() {
        return array.length;
    }

    public boolean isEmpty() {
        return array.length == 0;
    }

    @Override
    public int at(int index) {
        return array[index] & 0xff;
    }

    @Override
    public Bytes slice(int start, int end) {
        return start == 0 && end == array.length ? this : wrap(Arrays.copyOfRange(array, start, end));
    }

    @Override
    public List<Bytes> chunks() {
        return List.of(this);
    }

    public Bytes plus(Bytes more) {
        byte[] both = Arrays.copyOf(array, array.length + more.array.length);
        System.arraycopy(more.array, 0, both, array.length, more.array.length);
        return wrap(both);
    }

    /** Returns the backing array without copying. The caller must not modify it. */
    public byte[] shared() {
        return array;
    }

    /** Returns a well-distributed hash. It must never change, because snapshots and cursors depend on it. */
    public int hash() {
        int known = hash;
        if (known == 0) {
            for (byte each : array) {
                known = (known ^ (each & 0xff)) * 0x01000193;
            }
            known ^= known >>> 16;
            known *= 0x85ebca6b;
            known ^= known >>> 13;
            known *= 0xc2b2ae35;
            known ^= known >>> 16;
            hash = known;
        }
        return known;
    }

    /** Returns whether this equals the upper-case {@code word}, ignoring case. */
    public boolean is(String word) {
        if (array.length != word.length()) {
            return false;
        }
        for (int i = 0; i < array.length; i++) {
            int letter = array[i] >= 'a' && array[i] <= 'z' ? array[i] - 32 : array[i];
            if (letter != word.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(array, other.array);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other || (other instanceof Bytes bytes && Arrays.equals(array, bytes.array));
    }

    @Override
    public int hashCode() {
        return hash();
    }

    /** Decodes the bytes as UTF-8. */
    @Override
    public String toString() {
        return new String(array, StandardCharsets.UTF_8);
    }
}
