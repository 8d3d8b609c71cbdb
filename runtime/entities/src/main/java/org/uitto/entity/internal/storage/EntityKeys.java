package org.uitto.entity.internal.storage;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.RowKind;

/** The keys of entities and their indexes in a store. Ids are encoded as CESU-8, whose order is that of Java's strings. */
public final class EntityKeys {
    /** The id; see {@link StoredEntityCodec} for the value. */
    public static final RowKind ENTITY = new RowKind(0);

    /** The deadline of the entity's next timer (8 bytes) and its id. The value is the timer's index (4 bytes). */
    static final RowKind TIMER = new RowKind(1);

    /** The id of a failed entity, with an empty value. */
    static final RowKind FAILED = new RowKind(2);

    private static final int CONTINUATION = 0x80;
    private static final int SIX_BITS = 0x3f;

    private EntityKeys() {}

    static byte[] startOf(int slice) {
        return ENTITY.first(slice).toStoreKey();
    }

    /** Returns a key after all keys of one of these kinds in a slice. */
    static RowKey endOf(RowKind kind, int slice) {
        byte[] bytes = new byte[Long.BYTES + 1];
        Arrays.fill(bytes, (byte) -1);
        return kind.key(slice, bytes);
    }

    public static RowKey of(RowKind kind, int slice, String id) {
        return kind.key(slice, append(ByteBuffer.allocate(3 * id.length()), id));
    }

    public static RowKey of(int slice, EntityTimerDeadline timer) {
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES + 3 * timer.entityId().length());
        return TIMER.key(slice, append(bytes.putLong(timer.atMillis() ^ Long.MIN_VALUE), timer.entityId()));
    }

    static byte[] valueOf(EntityTimerDeadline timer) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(timer.index()).array();
    }

    static EntityTimerDeadline timerOf(RowKey key, byte[] value) {
        ByteBuffer bytes = ByteBuffer.wrap(key.bytes());
        return new EntityTimerDeadline(
                bytes.getLong() ^ Long.MIN_VALUE, ByteBuffer.wrap(value).getInt(), readId(bytes));
    }

    public static String idOf(RowKey key) {
        return readId(ByteBuffer.wrap(key.bytes()));
    }

    /** The JDK's charset would map ids with unpaired surrogates to the same key. */
    private static byte[] append(ByteBuffer bytes, String id) {
        for (int i = 0; i < id.length(); i++) {
            char c = id.charAt(i);
            if (c >= 0x800) {
                bytes.put((byte) (0xe0 | c >> 12)).put((byte) (CONTINUATION | (c >> 6 & SIX_BITS)));
            } else if (c >= CONTINUATION) {
                bytes.put((byte) (0xc0 | c >> 6));
            }
            bytes.put((byte) (c < CONTINUATION ? c : CONTINUATION | (c & SIX_BITS)));
        }
        byte[] key = new byte[bytes.position()];
        bytes.get(0, key);
        return key;
    }

    private static String readId(ByteBuffer bytes) {
        StringBuilder id = new StringBuilder(bytes.remaining());
        while (bytes.hasRemaining()) {
            int first = Byte.toUnsignedInt(bytes.get());
            int high = first >= 0xe0 ? (first & 0x0f) << 6 | (bytes.get() & SIX_BITS) : first & 0x1f;
            id.append((char) (first < CONTINUATION ? first : high << 6 | (bytes.get() & SIX_BITS)));
        }
        return id.toString();
    }
}
