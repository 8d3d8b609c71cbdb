package org.uitto.kryo;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.util.function.ToLongFunction;
import org.apache.pekko.ConfigurationException;
import org.uitto.kryo.internal.io.CollectionSizeCodec;
import org.uitto.kryo.internal.io.GuardedInput;

/**
 * The limits of a serialized message: {@code uitto.kryo.limits}. Thread-safe.
 *
 * @param maxMessageBytes the maximum size of a message that is written or read, in bytes
 * @param maxCollectionSize the maximum number of elements of one collection, array or map
 * @param maxDepth the maximum nesting depth of objects, including the message itself
 */
public record KryoLimits(int maxMessageBytes, int maxCollectionSize, int maxDepth) {
    private static final String PATH = "uitto.kryo.limits";

    public KryoLimits {
        requirePositive("max-message-bytes", maxMessageBytes);
        requirePositive("max-collection-size", maxCollectionSize);
        requirePositive("max-depth", maxDepth);
    }

    /** Reads the block {@code uitto.kryo.limits}. */
    static KryoLimits of(Config limits) {
        return new KryoLimits(
                number(limits, "max-message-bytes", limits::getBytes, GuardedInput.LARGEST_ARRAY),
                number(limits, "max-collection-size", limits::getLong, Integer.MAX_VALUE),
                number(limits, "max-depth", limits::getLong, Integer.MAX_VALUE));
    }

    private static int number(Config limits, String name, ToLongFunction<String> read, int max) {
        String origin = " (" + limits.getValue(name).origin().description() + ")";
        long value;
        try {
            value = read.applyAsLong(name);
        } catch (ConfigException e) {
            throw new ConfigurationException(
                    PATH + "." + name + " = " + limits.getValue(name).unwrapped() + origin
                            + " is not a number. Use a value such as 1000000.",
                    e);
        }
        if (value < 1 || value > max) {
            throw new ConfigurationException(PATH + "." + name + " = " + value + origin
                    + (value < 1 ? " is not positive." : " is too large.") + " Set it from 1 to " + max + ".");
        }
        return (int) value;
    }

    /**
     * Writes a count, in 1 to 5 bytes.
     *
     * @throws KryoException if it is above {@code max-collection-size} and so could not be read again
     */
    public void writeCount(Output output, int count) {
        counts().writeCount(output, count);
    }

    /**
     * Reads and validates a count that {@link #writeCount} wrote. Call it before allocating for the elements.
     *
     * @param bytesEach the minimum size of one element; at least 1
     * @throws KryoException if the remaining bytes cannot hold that many elements, or the count exceeds
     *     {@code max-collection-size}
     */
    public int readCount(Input input, int bytesEach) {
        return counts().readCount(input, bytesEach);
    }

    /**
     * Reads and validates a length in bytes. Call it before allocating. The length is limited only by the enclosing
     * message, not by {@code max-collection-size}.
     *
     * @throws KryoException if fewer bytes remain
     */
    public int readLength(Input input) {
        return CollectionSizeCodec.readWithin(input, 1);
    }

    /**
     * Returns the number of unread bytes of an object. Use it instead of the limit and position of {@code input}, which
     * would load a large state into one array.
     */
    public static long bytesLeft(Input input) {
        return CollectionSizeCodec.bytesLeft(input);
    }

    /** Returns the size limit with its setting, for an error message. */
    String describeMaxMessageBytes() {
        return PATH + ".max-message-bytes = " + maxMessageBytes;
    }

    /** Returns the depth limit with its setting, for an error message. */
    String describeMaxDepth() {
        return PATH + ".max-depth = " + maxDepth;
    }

    private static void requirePositive(String name, int value) {
        if (value < 1) {
            throw new ConfigurationException(PATH + "." + name + " = " + value + " is not positive.");
        }
    }

    CollectionSizeCodec counts() {
        return new CollectionSizeCodec(maxCollectionSize);
    }
}
