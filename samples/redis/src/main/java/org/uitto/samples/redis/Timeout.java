package org.uitto.samples.redis;

/** How long a client would wait, as commands name it; 0 is for ever. */
final class Timeout {
    private static final double MILLIS_PER_SECOND = 1000;

    private Timeout() {}

    /** @throws RedisError if it's no number of milliseconds */
    static long millis(Bytes text) {
        if (!Numbers.isInteger(text)) {
            throw new RedisError("ERR timeout is not an integer or out of range");
        }
        return notNegative(Numbers.integer(text));
    }

    /**
     * Seconds, which may have decimals, in milliseconds.
     *
     * @throws RedisError if it's no such number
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
