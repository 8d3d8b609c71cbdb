package org.uitto.kryo.internal.io;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;

/**
 * Writes and reads element counts, and rejects a count above the limit or one that the remaining bytes cannot hold.
 *
 * @param maxCollectionSize the value of {@code uitto.kryo.limits.max-collection-size}
 */
public record CollectionSizeCodec(int maxCollectionSize) {
    public void writeCount(Output output, int count) {
        if (count > maxCollectionSize) {
            throw new KryoException("A collection of " + count + " elements is larger than " + describe() + ".");
        }
        output.writeVarInt(count, true);
    }

    public int readCount(Input input, int bytesEach) {
        int count = readWithin(input, bytesEach);
        if (count > maxCollectionSize) {
            throw new KryoException("A collection of " + count + " elements is larger than " + describe() + ".");
        }
        return count;
    }

    public static long bytesLeft(Input input) {
        return input instanceof GuardedInput guarded ? guarded.remaining() : input.limit() - input.position();
    }

    public static int readWithin(Input input, int bytesEach) {
        int count = input.readVarInt(true);
        long remaining = bytesLeft(input);
        if (count < 0 || (long) count * bytesEach > remaining) {
            throw new KryoException("A count of " + Integer.toUnsignedString(count) + " elements of " + bytesEach
                    + " or more bytes is invalid: " + remaining + " bytes are left.");
        }
        return count;
    }

    private String describe() {
        return "uitto.kryo.limits.max-collection-size = " + maxCollectionSize;
    }
}
