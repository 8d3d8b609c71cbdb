package org.uitto.entity;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;

/**
 * A few small entities at rest in one array of bytes, in no order. No array is changed once it is made. They are in memory only: no file has them so.
 *
 * <p>Of each entity: how long its id is (1 byte), the number of its state's shapes (1), how long its state is (2), the id (a byte for each
 * character), the state. Its <em>place</em> is where that begins.
 */
final class PackedEntities {
    static final byte[] EMPTY = {};

    /** The most that one byte says: of the length of an id, of each of its characters, of the number of shapes. */
    static final int MOST = 0xff;

    private static final int HEAD_BYTES = 4;

    private PackedEntities() {}

    /** Whether an entity of this id can be in one. */
    static boolean takes(String id) {
        if (id.length() > MOST) {
            return false;
        }
        for (int i = 0; i < id.length(); i++) {
            if (id.charAt(i) > MOST) {
                return false;
            }
        }
        return true;
    }

    /** One with one entity, whose state is still to be put at {@link #stateAt}. */
    static byte[] of(String id, int shapesNumber, int stateBytes) {
        byte[] parcel = new byte[HEAD_BYTES + id.length() + stateBytes];
        parcel[0] = (byte) id.length();
        parcel[1] = (byte) shapesNumber;
        parcel[2] = (byte) (stateBytes >>> Byte.SIZE);
        parcel[3] = (byte) stateBytes;
        for (int i = 0; i < id.length(); i++) {
            parcel[HEAD_BYTES + i] = (byte) id.charAt(i);
        }
        return parcel;
    }

    static String id(byte[] parcel, int place) {
        return new String(parcel, place + HEAD_BYTES, parcel[place] & MOST, ISO_8859_1);
    }

    static int shapesNumber(byte[] parcel, int place) {
        return parcel[place + 1] & MOST;
    }

    static int stateAt(byte[] parcel, int place) {
        return place + HEAD_BYTES + (parcel[place] & MOST);
    }

    /** The place behind this one: the parcel's length, if it is the last. */
    static int next(byte[] parcel, int place) {
        return stateAt(parcel, place) + ((parcel[place + 2] & MOST) << Byte.SIZE | (parcel[place + 3] & MOST));
    }

    /** Below 0 if it is not there. */
    static int placeOf(byte[] parcel, String id) {
        for (int place = 0; place < parcel.length; place = next(parcel, place)) {
            if (isOf(parcel, place, id)) {
                return place;
            }
        }
        return -1;
    }

    private static boolean isOf(byte[] parcel, int place, String id) {
        if ((parcel[place] & MOST) != id.length()) {
            return false;
        }
        for (int i = id.length() - 1; i >= 0; i--) { // Ids begin alike.
            if ((parcel[place + HEAD_BYTES + i] & MOST) != id.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** One with the entity at {@code place} alone. */
    static byte[] only(byte[] parcel, int place) {
        return Arrays.copyOfRange(parcel, place, next(parcel, place));
    }

    /** With those of {@code other} instead of the entity at {@code place}; beside all, if that is below 0. */
    static byte[] with(byte[] parcel, int place, byte[] other) {
        int from = place < 0 ? parcel.length : place;
        int to = place < 0 ? parcel.length : next(parcel, place);
        byte[] changed = Arrays.copyOf(parcel, parcel.length - (to - from) + other.length);
        System.arraycopy(other, 0, changed, from, other.length);
        System.arraycopy(parcel, to, changed, from + other.length, parcel.length - to);
        return changed;
    }
}
