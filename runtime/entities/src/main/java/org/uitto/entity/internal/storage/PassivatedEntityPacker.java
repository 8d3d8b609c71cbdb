package org.uitto.entity.internal.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.RestingValue;

/**
 * Operations on a few small passivated entities that are packed, unordered, into one immutable byte array. This format
 * is used only in memory, never in files.
 *
 * <p>Each entity consists of the id length (1 byte), the number that identifies its state's schemas (1), the state
 * length (2), the sequence number (4), the id (one byte per character) and the state. An entity is addressed by its <em>offset</em> in the
 * array.
 */
final class PassivatedEntityPacker {
    static final byte[] EMPTY = {};

    /** The largest value of one byte, which limits the id length, each id character and the schema number. */
    static final int MAX_BYTE = 0xff;

    private static final int HEADER_BYTES = 8;
    private static final int SEQUENCE_NR_AT = 4;
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private PassivatedEntityPacker() {}

    /** Returns whether an entity with this id can be packed. */
    static boolean canPack(String id) {
        if (id.length() > MAX_BYTE) {
            return false;
        }
        for (int i = 0; i < id.length(); i++) {
            if (id.charAt(i) > MAX_BYTE) {
                return false;
            }
        }
        return true;
    }

    /** An entity to pack. */
    record Entity(String id, int schemaNumber, long sequenceNr, RestingValue state) {
        int lengthBytes() {
            return HEADER_BYTES + id.length() + state.lengthBytes();
        }

        void copyTo(byte[] packed, int offset) {
            packed[offset] = (byte) id.length();
            packed[offset + 1] = (byte) schemaNumber;
            packed[offset + 2] = (byte) (state.lengthBytes() >>> Byte.SIZE);
            packed[offset + 3] = (byte) state.lengthBytes();
            INTS.set(packed, offset + SEQUENCE_NR_AT, Math.toIntExact(sequenceNr));
            for (int i = 0; i < id.length(); i++) {
                packed[offset + HEADER_BYTES + i] = (byte) id.charAt(i);
            }
            state.copyTo(packed, stateAt(packed, offset));
        }
    }

    /** Returns the state at {@code offset}, which shares the array. */
    static RestingValue state(byte[] packed, int offset, ClassShapes schemas) {
        return RestingValue.sliceOf(packed, stateAt(packed, offset), next(packed, offset), schemas);
    }

    static String id(byte[] packed, int offset) {
        return new String(packed, offset + HEADER_BYTES, packed[offset] & MAX_BYTE, ISO_8859_1);
    }

    static int schemaNumber(byte[] packed, int offset) {
        return packed[offset + 1] & MAX_BYTE;
    }

    static long sequenceNr(byte[] packed, int offset) {
        return (int) INTS.get(packed, offset + SEQUENCE_NR_AT);
    }

    private static int stateAt(byte[] packed, int offset) {
        return offset + HEADER_BYTES + (packed[offset] & MAX_BYTE);
    }

    /** Returns the offset of the next entity, or the array length after the last. */
    static int next(byte[] packed, int offset) {
        return stateAt(packed, offset)
                + ((packed[offset + 2] & MAX_BYTE) << Byte.SIZE | (packed[offset + 3] & MAX_BYTE));
    }

    /** Returns the offset of the entity, or -1 if it is absent. */
    static int offsetOf(byte[] packed, String id) {
        for (int offset = 0; offset < packed.length; offset = next(packed, offset)) {
            if (hasId(packed, offset, id)) {
                return offset;
            }
        }
        return -1;
    }

    private static boolean hasId(byte[] packed, int offset, String id) {
        if ((packed[offset] & MAX_BYTE) != id.length()) {
            return false;
        }
        for (int i = id.length() - 1; i >= 0; i--) { // Backwards, because ids often share a prefix.
            if ((packed[offset + HEADER_BYTES + i] & MAX_BYTE) != id.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the entity at {@code offset}, for another array with the same schema numbers. */
    static Entity entity(byte[] packed, int offset) {
        return new Entity(
                id(packed, offset),
                schemaNumber(packed, offset),
                sequenceNr(packed, offset),
                state(packed, offset, ClassShapes.NONE));
    }

    /**
     * Returns a copy in which {@code entity} replaces the one at {@code offset}, or is appended if that is negative.
     * Null removes it.
     */
    static byte[] with(byte[] packed, int offset, @Nullable Entity entity) {
        int from = offset < 0 ? packed.length : offset;
        int to = offset < 0 ? packed.length : next(packed, offset);
        int lengthBytes = entity == null ? 0 : entity.lengthBytes();
        byte[] changed = Arrays.copyOf(packed, packed.length - (to - from) + lengthBytes);
        System.arraycopy(packed, to, changed, from + lengthBytes, packed.length - to);
        if (entity != null) {
            entity.copyTo(changed, from);
        }
        return changed;
    }
}
