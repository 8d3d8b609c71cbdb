package org.uitto.replicated.internal.idempotency;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.machine.RowsChanged.Change;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.RowKind;
import org.uitto.store.internal.rows.Rows;

/** The stored form of idempotency keys. A row's key is a hash of the entity id, followed by a hash of that id and the idempotency key. */
public final class KeyRows {
    /** One {@link Outcome} for each key. */
    static final RowKind OUTCOMES = new RowKind(32);

    /** One {@link Schedule} for each slice that has keys. */
    static final RowKind SCHEDULES = new RowKind(80);

    private static final int ENTITY_BYTES = 8;
    private static final int KEY_BYTES = 16;

    /**
     * The first command with a key. Layout: the two numbers (8 bytes each), then the reply.
     *
     * @param reply with its schemas; empty if there is none so far
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Outcome(long expiresAtMillis, long fingerprint, byte[] reply) {
        static Outcome of(byte[] value) {
            ByteBuffer buffer = ByteBuffer.wrap(value);
            return new Outcome(
                    buffer.getLong(), buffer.getLong(), Arrays.copyOfRange(value, buffer.position(), value.length));
        }

        byte[] toBytes() {
            return ByteBuffer.allocate(2 * Long.BYTES + reply.length)
                    .putLong(expiresAtMillis)
                    .putLong(fingerprint)
                    .put(reply)
                    .array();
        }
    }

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

    /** Returns an upper bound of the keys with this prefix. */
    static byte[] endOf(byte[] prefix) {
        byte[] end = Arrays.copyOf(prefix, ENTITY_BYTES + KEY_BYTES + 1);
        Arrays.fill(end, prefix.length, end.length, (byte) 0xFF);
        return end;
    }

    private static byte[] hash(String text) {
        ByteBuffer chars = ByteBuffer.allocate(Character.BYTES * text.length());
        chars.asCharBuffer().put(text); // An encoder would replace all unpaired surrogates by the same byte.
        try {
            return MessageDigest.getInstance("SHA-256").digest(chars.array());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Idempotency keys need SHA-256, which this JVM lacks", e);
        }
    }

    static Change removal(RowKey key) {
        return new Change(key, null);
    }
}
