package org.uitto.samples.redis.commands;

import org.uitto.samples.redis.protocol.RedisError;

/** Parses the expiry options of commands. */
final class Expiry {
    private static final long SECOND = 1000;

    private Expiry() {}

    /**
     * Returns whether the argument at {@code index} is {@code EX}, {@code PX}, {@code EXAT} or {@code PXAT}, followed
     * by a value.
     */
    static boolean isAt(CommandInvocation call, int index) {
        return index + 1 < call.count()
                && (call.is(index, "EX") || call.is(index, "PX") || call.is(index, "EXAT") || call.is(index, "PXAT"));
    }

    /** Returns the expiry time given by the option at {@code index} and its value. */
    static long of(CommandInvocation call, int index) {
        boolean isInSeconds = call.arg(index).at(0) == 'E' || call.arg(index).at(0) == 'e';
        boolean isAbsolute = call.arg(index).length() == 4;
        return of(call, call.integer(index + 1), isInSeconds, isAbsolute, true);
    }

    /** @throws RedisError if the time is out of range */
    static long of(
            CommandInvocation call, long number, boolean isInSeconds, boolean isAbsolute, boolean mustBePositive) {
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
