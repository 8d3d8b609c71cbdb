package org.uitto.entity.internal.view;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The positions of a query with several prefixes, which sort by the rest of the key. Layout: a {@linkplain ViewKeys position} without its
 * prefix, the prefix, and the prefix's length (2 bytes).
 */
public final class MergedPositions {
    private MergedPositions() {}

    /** Returns the merged position whose rest starts at {@code offset} in {@code bytes}. */
    public static byte[] of(byte[] prefix, byte[] bytes, int offset) {
        return ByteBuffer.allocate(bytes.length - offset + prefix.length + Short.BYTES)
                .put(bytes, offset, bytes.length - offset)
                .put(prefix)
                .putShort((short) prefix.length)
                .array();
    }

    static boolean isValid(byte[] merged) {
        return merged.length > Short.BYTES && restLengthOf(merged) > 0;
    }

    private static int restLengthOf(byte[] merged) {
        int end = merged.length - Short.BYTES;
        return end - ByteBuffer.wrap(merged).getChar(end);
    }

    static byte[] restOf(byte[] merged) {
        return Arrays.copyOf(merged, restLengthOf(merged));
    }

    /** Returns the row's ordinary position. */
    public static byte[] unmerged(byte[] merged) {
        return ViewKeys.concat(
                Arrays.copyOfRange(merged, restLengthOf(merged), merged.length - Short.BYTES), restOf(merged));
    }
}
