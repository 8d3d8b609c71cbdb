package org.uitto.entity.internal.storage;

import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.RowKind;
import org.uitto.store.internal.rows.Rows;

/** The kinds of rows of unique constraints. All are in slice 0, so that an erasure compacts only one part of a store. */
public final class UniqueRows {
    /** The only resident row: all constraints that the type has ever had. */
    public static final RowKey CONSTRAINTS = new RowKind(81).first(0);

    /** For each entity id, its keys. */
    public static final RowKind KEYS = new RowKind(33);

    /** For each constraint and key, its owners. */
    public static final RowKind OWNERS = new RowKind(34);

    /** An empty row for each constraint, key and entity id that an operator has to correct. */
    public static final RowKind CONFLICTS = new RowKind(35);

    private UniqueRows() {}

    public static RowKey keysOf(String entityId) {
        return EntityKeys.of(KEYS, 0, entityId);
    }

    /** Returns the id that has these bytes in {@link #keysOf}. */
    public static String idOf(byte[] bytes) {
        return EntityKeys.idOf(KEYS.key(0, bytes));
    }

    /** Returns whether a row may be read without being loaded: a new key is known only after the handler, which should not run twice. */
    static boolean isReadDirectly(Object key) {
        return key instanceof RowKey row
                && (row.kind().equals(OWNERS) || row.kind().equals(KEYS));
    }

    /** Purges all former keys, because it is unknown which ones an erased entity has had. */
    static Rows purging(Rows rows, String entityId) {
        return rows.get(CONSTRAINTS) == null
                ? rows
                : rows.purging(keysOf(entityId)).purging(OWNERS.first(0)).purging(CONFLICTS.first(0));
    }
}
