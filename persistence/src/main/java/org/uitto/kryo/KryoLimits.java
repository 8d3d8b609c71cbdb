package org.uitto.kryo;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.util.function.ToLongFunction;
import org.apache.pekko.ConfigurationException;
import org.uitto.kryo.internal.io.CountLimit;
import org.uitto.kryo.internal.io.GuardedInput;

/**
 * What a message may hold: {@code uitto.kryo.limits}. Thread-safe.
 *
 * @param maxMessageBytes the largest message that is written or read, in bytes
 * @param maxCollectionSize the most elements of one collection, array or map
 * @param maxDepth how many objects may be nested in each other, the message itself included
 */
public record KryoLimits(int maxMessageBytes, int maxCollectionSize, int maxDepth) {
    private static final String PATH = "uitto.kryo.limits";

    public KryoLimits {
        positive("max-message-bytes", maxMessageBytes);
        positive("max-collection-size", maxCollectionSize);
        positive("max-depth", maxDepth);
    }

    /** Reads the block {@code uitto.kryo.limits}. */
    static KryoLimits of(Config limits) {
        return new KryoLimits(
                number(limits, "max-message-bytes", limits::getBytes, GuardedInput.LARGEST_ARRAY),
                number(limits, "max-collection-size", limits::getLong, Integer.MAX_VALUE),
                number(limits, "max-depth", limits::getLong, Integer.MAX_VALUE));
    }

    private static int number(Config limits, String name, ToLongFunction<String> read, int most) {
        String place = " (" + limits.getValue(name).origin().description() + ")";
        long value;
        try {
            value = read.applyAsLong(name);
        } catch (ConfigException e) {
            throw new ConfigurationException(
                    PATH + "." + name + " = " + limits.getValue(name).unwrapped() + place
                            + " is no number. Write one such as 1000000.",
                    e);
        }
        if (value < 1 || value > most) {
            throw new ConfigurationException(PATH + "." + name + " = " + value + place
                    + (value < 1 ? " is not positive." : " is more than can be.") + " Set it from 1 to " + most + ".");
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
     * Reads a count that {@link #writeCount} wrote, before anything is allocated for it.
     *
     * @param bytesEach the fewest bytes that one element takes; at least 1
     * @throws KryoException if the bytes that are left cannot hold so many, or there are more than {@code
     *     max-collection-size}
     */
    public int readCount(Input input, int bytesEach) {
        return counts().readCount(input, bytesEach);
    }

    /**
     * Reads how many bytes follow, before anything is allocated for them. They are no collection: the message that holds them is their limit.
     *
     * @throws KryoException if fewer are left
     */
    public int readLength(Input input) {
        return CountLimit.readWithin(input, 1);
    }

    /** How many bytes of an object are yet to be read. The limit and the position of {@code input} would have a large state fetched into one array. */
    public static long bytesLeft(Input input) {
        return CountLimit.bytesLeft(input);
    }

    /** The setting with its value, for an error. */
    String describe(String name) {
        int value = switch (name) {
            case "max-message-bytes" -> maxMessageBytes;
            case "max-collection-size" -> maxCollectionSize;
            default -> maxDepth;
        };
        return PATH + "." + name + " = " + value;
    }

    private static void positive(String name, int value) {
        if (value < 1) {
            throw new ConfigurationException(PATH + "." + name + " = " + value + " is not positive.");
        }
    }

    CountLimit counts() {
        return new CountLimit(maxCollectionSize);
    }
}
