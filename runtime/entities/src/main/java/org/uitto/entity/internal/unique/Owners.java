package org.uitto.entity.internal.unique;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The entities that have one key. Any number may have shared it before the constraint was added, so their ids are combined by XOR. That
 * has a bounded size, and is the id of the owner when only one is left.
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record Owners(int count, byte[] ids) {
    private static final Owners NONE = new Owners(0, new byte[0]);

    /** Layout: the count (4 bytes), and the combined ids without trailing zeros. Each id ends with a byte 1. */
    static Owners of(byte @Nullable [] row) {
        return row == null
                ? NONE
                : new Owners(ByteBuffer.wrap(row).getInt(), Arrays.copyOfRange(row, Integer.BYTES, row.length));
    }

    byte @Nullable [] toRow() {
        return count == 0
                ? null
                : ByteBuffer.allocate(Integer.BYTES + ids.length)
                        .putInt(count)
                        .put(ids)
                        .array();
    }

    /** Adds an owner if {@code sign} is 1, and removes one if it is -1. */
    Owners plus(byte[] id, int sign) {
        byte[] combined = Arrays.copyOf(ids, Math.max(ids.length, id.length + 1));
        for (int i = 0; i < id.length; i++) {
            combined[i] ^= id[i];
        }
        combined[id.length] ^= 1;
        int length = combined.length;
        while (length > 0 && combined[length - 1] == 0) {
            length--;
        }
        return new Owners(count + sign, Arrays.copyOf(combined, length));
    }

    /** Returns the id of the only owner. */
    byte[] single() {
        return Arrays.copyOf(ids, ids.length - 1);
    }
}
