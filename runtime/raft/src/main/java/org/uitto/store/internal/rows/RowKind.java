package org.uitto.store.internal.rows;

import java.util.Objects;

/**
 * The kinds of {@link Rows}.
 *
 * @param id stored with each row. Kinds from {@link #FIRST_RESIDENT} to 127 are <em>resident</em>: they stay on the heap with either
 *     store, so their size must be bounded. The others may be on disk
 */
public record RowKind(int id) {
    public static final int FIRST_RESIDENT = 64;

    public RowKind {
        Objects.checkIndex(id, 2 * FIRST_RESIDENT);
    }

    public boolean isResident() {
        return id >= FIRST_RESIDENT;
    }

    /** Returns the key of a row. The array must not change afterwards. A single actor uses slice 0. */
    public RowKey key(int slice, byte[] bytes) {
        return new RowKey(this, slice, bytes);
    }

    /** Returns the lowest key of this kind in a slice. */
    public RowKey first(int slice) {
        return key(slice, new byte[0]);
    }
}
