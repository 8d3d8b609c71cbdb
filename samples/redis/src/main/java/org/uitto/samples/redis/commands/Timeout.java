package org.uitto.samples.redis.commands;

import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.RedisError;

/** Parses the timeout argument of blocking commands; 0 means no timeout. */
final class Timeout {
    private static final double MILLIS_PER_SECOND = 1000;

    private Timeout() {}

    /** @throws RedisError if it is not a valid number of milliseconds */
    static long millis(Bytes text) {
        if (!Numbers.isInteger(text)) {
            throw new RedisError("ERR timeout is not an integer or out of range");
        }
        return notNegative(Numbers.integer(text));
    }

    /**
     * Parses seconds, possibly fractional, and returns milliseconds.
     *
     * @throws RedisError if it is not a valid timeout
     */
    static long seconds(Bytes text) {
        double millis;
        try {
            millis = Math.ceil(Numbers.real(text) * MILLIS_PER_SECOND);
        } catch (RedisError notFloat) {
            throw new RedisError("ERR timeout is not a float or out of range");
        }
        if (millis > Long.MAX_VALUE) {
            throw new RedisError("ERR timeout is out of range");
        }
        return notNegative((long) millis);
    }

    private static long notNegative(long millis) {
        if (millis < 0) {
            throw new RedisError("ERR timeout is negative");
        }
        return millis;
    }
}
