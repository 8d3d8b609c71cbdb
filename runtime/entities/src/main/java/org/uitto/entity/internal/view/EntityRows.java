package org.uitto.entity.internal.view;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.RestingValue;

/**
 * The rows of one state of an entity, in all views. An element of the arrays may only be replaced by an equal one.
 *
 * @param keys in ascending order; see {@link ViewKeys}
 * @param exceededLimit which limit the rows of a view exceed, in words; null if none
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record EntityRows(
        int slice,
        byte[][] keys,
        RestingValue[] values,
        @Nullable String exceededLimit,
        Origin origin) {
    /** The form of the state that the functions have got. */
    public enum Origin {
        /** A deserialized copy. */
        STORED_FORM,
        /** The value of a plain record, which equals such a copy if Kryo serializes it; see {@link LosslessClasses}. */
        LOSSLESS_VALUE,
        OTHER
    }

    public static final EntityRows NONE = new EntityRows(0, new byte[0][], new RestingValue[0], null, Origin.OTHER);

    private static final int OVERHEAD_BYTES_PER_ROW = 200;

    public boolean isOfStoredForm() {
        return origin == Origin.STORED_FORM;
    }

    /** Returns whether these are the rows that the functions return for a deserialized copy of their {@code state}. A failure may have passed. */
    public boolean standsFor(RestingValue state, KryoCodec codec) {
        for (byte[] key : keys) {
            if (ViewKeys.isFailure(key)) {
                return false;
            }
        }
        return isOfStoredForm() || (origin == Origin.LOSSLESS_VALUE && state.isCanonical(codec));
    }

    /** Returns the index of the row with an equal key; negative if there is none. */
    public int indexOf(byte[] key) {
        return Arrays.binarySearch(keys, key, Arrays::compareUnsigned);
    }

    /** Returns the value of the row with an equal key, which must exist. */
    public RestingValue valueAt(byte[] key) {
        return values[indexOf(key)];
    }

    public List<byte[]> keysIn(ViewKeys view) {
        return Arrays.stream(keys).filter(view::contains).toList();
    }

    public int countIn(ViewKeys view) {
        return (int) Arrays.stream(keys).filter(view::contains).count();
    }

    /** Returns why the rows of a view are unknown; null if they are known. */
    public @Nullable RestingValue failureIn(ViewKeys view) {
        for (int i = 0; i < keys.length; i++) {
            if (ViewKeys.isFailure(keys[i]) && view.contains(keys[i])) {
                return values[i];
            }
        }
        return null;
    }

    public int heapBytes() {
        int sum = 0;
        for (int i = 0; i < keys.length; i++) {
            sum += OVERHEAD_BYTES_PER_ROW + keys[i].length + values[i].lengthBytes();
        }
        return sum;
    }
}
