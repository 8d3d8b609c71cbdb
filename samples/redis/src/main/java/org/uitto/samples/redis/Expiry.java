package org.uitto.samples.redis;

/** Times at which keys expire, as commands name them. */
final class Expiry {
    private static final long SECOND = 1000;

    private Expiry() {}

    /** Whether the argument at {@code index} is one of the four words that name a time, and a number follows. */
    static boolean isAt(Call call, int index) {
        return index + 1 < call.count()
                && (call.is(index, "EX") || call.is(index, "PX") || call.is(index, "EXAT") || call.is(index, "PXAT"));
    }

    /** The time that the word at {@code index} and the number behind it mean. */
    static long of(Call call, int index) {
        boolean isInSeconds = call.arg(index).at(0) == 'E' || call.arg(index).at(0) == 'e';
        boolean isAbsolute = call.arg(index).length() == 4;
        return of(call, call.integer(index + 1), isInSeconds, isAbsolute, true);
    }

    /** @throws RedisError if there is no such time */
    static long of(Call call, long number, boolean isInSeconds, boolean isAbsolute, boolean mustBePositive) {
        long unit = isInSeconds ? SECOND : 1;
        long base = isAbsolute ? 0 : call.nowMillis();
        if ((mustBePositive && number <= 0)
                || number > Long.MAX_VALUE / unit
                || number < Long.MIN_VALUE / unit
                || number * unit > Long.MAX_VALUE - 1 - base) {
            throw new RedisError("ERR invalid expire time in '"
                    + call.arg(0).toString().toLowerCase(java.util.Locale.ROOT) + "' command");
        }
        return base + number * unit;
    }
}
