package org.uitto.replicated.internal.idempotency;

import static org.uitto.replicated.internal.effect.KeyedCommand.hash;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.machine.RowsChanged;
import org.uitto.replicated.internal.machine.RowsChanged.Change;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.RowKind;
import org.uitto.store.internal.rows.Rows;
import org.uitto.store.internal.rows.StoredRows;

/** The stored form of idempotency keys. A row's key is a hash of the entity id, followed by a hash of that id and the idempotency key. */
public final class KeyRows {
    /** One {@link KeyOutcome} for each key. */
    static final RowKind OUTCOMES = new RowKind(32);

    /** One {@link Schedule} for each slice that has keys. */
    static final RowKind SCHEDULES = new RowKind(80);

    /**
     * Leads from a source of a transaction's result to its outcome, which is in the same slice. Its key is the source (8 bytes) and
     * the key of the outcome, and its value is their expiry time. Needs protocol version 9.
     */
    static final RowKind LINKS = new RowKind(36);

    /** Makes the next purge cover all rows of the group. */
    static final Change PURGE = removal(StoredRows.PURGE_ALL);

    private static final int ENTITY_BYTES = 8;
    private static final int KEY_BYTES = 16;

    /** When the expired keys of a slice are removed next, and when all its keys have expired. Layout: 8 bytes each. */
    record Schedule(long sweepAtMillis, long emptyAtMillis) {
        static @Nullable Schedule in(Rows rows, int slice) {
            byte[] value = rows.get(SCHEDULES.first(slice));
            return value == null ? null : of(value);
        }

        static Schedule of(byte[] value) {
            ByteBuffer buffer = ByteBuffer.wrap(value);
            return new Schedule(buffer.getLong(), buffer.getLong());
        }

        Change toRow(int slice) {
            return new Change(
                    SCHEDULES.first(slice),
                    ByteBuffer.allocate(2 * Long.BYTES)
                            .putLong(sweepAtMillis)
                            .putLong(emptyAtMillis)
                            .array());
        }
    }

    private KeyRows() {}

    /** Returns the row of an idempotency key. The id of a single actor is empty. */
    public static RowKey keyOf(int slice, String entityId, String key) {
        return OUTCOMES.key(
                slice,
                ByteBuffer.allocate(ENTITY_BYTES + KEY_BYTES)
                        .put(prefixOf(entityId))
                        .put(hash(entityId.length() + ":" + entityId + key), 0, KEY_BYTES)
                        .array());
    }

    /** Returns what the rows of an entity start with. */
    public static RowKey prefixOf(int slice, String entityId) {
        return OUTCOMES.key(slice, prefixOf(entityId));
    }

    static byte[] prefixOf(String entityId) {
        return Arrays.copyOf(hash(entityId), ENTITY_BYTES);
    }

    /** Returns whether {@code event} changes nothing but the rows of keys. */
    public static boolean areChangedBy(Object event) {
        return event instanceof RowsChanged changed
                && changed.changes().stream()
                        .map(change -> change.key().kind())
                        .allMatch(kind -> kind.equals(OUTCOMES) || kind.equals(LINKS) || kind.equals(SCHEDULES));
    }

    /** Returns an upper bound of the keys with this prefix. */
    static byte[] endOf(byte[] prefix) {
        byte[] end = Arrays.copyOf(prefix, ENTITY_BYTES + KEY_BYTES + 1);
        Arrays.fill(end, prefix.length, end.length, (byte) 0xFF);
        return end;
    }

    static Change link(long source, RowKey outcome, long expiresAtMillis) {
        return new Change(
                LINKS.key(
                        outcome.slice(),
                        ByteBuffer.allocate(Long.BYTES + outcome.bytes().length)
                                .putLong(source)
                                .put(outcome.bytes())
                                .array()),
                ByteBuffer.allocate(Long.BYTES).putLong(expiresAtMillis).array());
    }

    static RowKey targetOf(RowKey link) {
        return OUTCOMES.key(link.slice(), Arrays.copyOfRange(link.bytes(), Long.BYTES, link.bytes().length));
    }

    static Change removal(RowKey key) {
        return new Change(key, null);
    }
}
