package org.uitto.samples.redis;

import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;

/**
 * The time of day in milliseconds, as a leader gives it to the keyspace. It never goes back, and never jumps while this node runs: where
 * the machine's clock says something else, this one goes faster or slower until both agree. So no lock ends because somebody has set a
 * clock, and none stays because an earlier leader's was ahead. Thread-safe.
 */
final class ServerClock implements LongUnaryOperator {
    private final long startNanos = System.nanoTime();
    private long lastNanos = startNanos;
    private long nowNanos = machineNanos();

    private static long machineNanos() {
        return TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
    }

    /** The time, which is not before {@code leastMillis}: that of an earlier leader. */
    @Override
    public synchronized long applyAsLong(long leastMillis) {
        long nanos = System.nanoTime();
        long passed = nanos - lastNanos;
        long behind = machineNanos() - nowNanos - passed;
        nowNanos += passed + Math.max(-passed / 2, Math.min(passed / 10, behind));
        nowNanos = Math.max(nowNanos, TimeUnit.MILLISECONDS.toNanos(leastMillis));
        lastNanos = nanos;
        return TimeUnit.NANOSECONDS.toMillis(nowNanos);
    }

    long nowMillis() {
        return applyAsLong(0);
    }

    long upMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }
}
