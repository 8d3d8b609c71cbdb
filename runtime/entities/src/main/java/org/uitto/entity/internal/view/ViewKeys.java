package org.uitto.entity.internal.view;

import com.esotericsoftware.kryo.io.Output;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.store.internal.KeyValueStore;

/**
 * The keys of one version of a view in a store. They start with {@link KeyValueStore#SHARED}, 1, the view's id (4 bytes) and their kind.
 *
 * <p>A row's key continues with its <em>position</em>: the application's key, 0, the entity id, the row's number among the entity's rows with
 * that key (1 byte), and the length of the application's key (2 bytes).
 *
 * @param id a checksum of the entity type, the name and the version
 */
@SuppressWarnings("EnumOrdinal") // The order of the kinds is that of their keys.
public record ViewKeys(int id) {
    /** The length of a key before its position. */
    public static final int PREFIX_BYTES = 7;

    /** Precedes a view's id in the key of its progress. */
    public static final int PROGRESS = 0;

    /** The kinds of keys. */
    public enum Kind {
        /** Followed by a slice and an entity id. The value lists the keys of the entity's rows. */
        ENTITY,
        ROW,
        /** Like a row with an empty key. The value is the reason why the entity's rows are unknown. */
        FAILURE,
        /** Follows all others. */
        END
    }

    public static ViewKeys of(View<?, ?> view) {
        return of(view.typeKey().name(), view.name(), view.version());
    }

    public static ViewKeys of(String typeName, String name, int version) {
        CRC32C checksum = new CRC32C();
        checksum.update((typeName + "/" + name + "/" + version).getBytes(StandardCharsets.UTF_8));
        return new ViewKeys((int) checksum.getValue());
    }

    /** Returns the view of a key of any kind, or of its progress. */
    public static ViewKeys ofKey(byte[] key) {
        return new ViewKeys(ByteBuffer.wrap(key).getInt(2));
    }

    public byte[] progressKey() {
        return ByteBuffer.allocate(2 + Integer.BYTES)
                .put(KeyValueStore.SHARED)
                .put((byte) PROGRESS)
                .putInt(id)
                .array();
    }

    public byte[] key(Kind kind, byte... rest) {
        return ByteBuffer.allocate(PREFIX_BYTES + rest.length)
                .put(KeyValueStore.SHARED)
                .put((byte) (PROGRESS + 1))
                .putInt(id)
                .put((byte) kind.ordinal())
                .put(rest)
                .array();
    }

    /** Returns the key of an entity's list of rows. An empty id gives the lowest key of a slice. */
    public byte[] entityKey(int slice, String entityId) {
        Output rest = new Output(entityId.length() + 3, -1);
        rest.writeByte(slice >> 8);
        rest.writeByte(slice);
        KeyCodec.writeString(rest, entityId);
        return key(Kind.ENTITY, rest.toBytes());
    }

    byte[] rowKey(Kind kind, byte[] key, String entityId, int number) {
        Output row = new Output(PREFIX_BYTES + key.length + entityId.length() + 5, -1);
        row.writeBytes(key(kind));
        row.writeBytes(key);
        row.writeByte(0);
        KeyCodec.writeString(row, entityId);
        row.writeByte(number);
        row.writeByte(key.length >> 8);
        row.writeByte(key.length);
        return row.position() == row.getBuffer().length ? row.getBuffer() : row.toBytes();
    }

    /** Returns a copy of another view's key with this id. */
    public byte[] relabeled(byte[] key) {
        return ByteBuffer.wrap(key.clone()).putInt(2, id).array();
    }

    /** Returns the position of an entity's first row with a key. */
    public byte[] positionOf(Key key, String entityId) {
        byte[] rowKey = rowKey(Kind.ROW, key.toBytes(), entityId, 0);
        return Arrays.copyOfRange(rowKey, PREFIX_BYTES, rowKey.length);
    }

    public boolean contains(byte[] key) {
        return ByteBuffer.wrap(key).getInt(2) == id;
    }

    public static boolean isFailure(byte[] key) {
        return key[PREFIX_BYTES - 1] == Kind.FAILURE.ordinal();
    }

    /** Returns the entity of the position that starts at {@code offset} and ends with the array. */
    public static String entityIdOf(byte[] bytes, int offset) {
        return KeyCodec.readString(ByteBuffer.wrap(bytes).position(offset + keyLengthOf(bytes) + 1));
    }

    /** Returns the application's key in a position. */
    public static Key keyOf(byte[] position) {
        return Key.ofBytes(keyBytesOf(position));
    }

    /** Returns the key of a row up to the 0 that precedes its entity id. */
    public static byte[] withoutEntity(byte[] rowKey) {
        return Arrays.copyOf(rowKey, PREFIX_BYTES + keyLengthOf(rowKey) + 1);
    }

    static byte[] keyBytesOf(byte[] position) {
        return Arrays.copyOf(position, keyLengthOf(position));
    }

    private static int keyLengthOf(byte[] bytes) {
        return ByteBuffer.wrap(bytes).getShort(bytes.length - Short.BYTES);
    }

    public static byte[] concat(byte[] first, byte... second) {
        byte[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }
}
