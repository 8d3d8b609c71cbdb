package org.uitto.samples.redis.server;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;

/**
 * The wall clock, in milliseconds, that a leader uses for the keyspace. It is monotonic, and slews toward the system
 * clock instead of jumping. So a lock neither expires early because the system clock was set, nor lingers because an
 * earlier leader's clock was ahead. Thread-safe.
 */
final class ServerClock implements LongUnaryOperator {
    private final long startNanos = System.nanoTime();
    private long lastNanos = startNanos;
    private long nowNanos = machineNanos();
    private long lastMicros;

    private static long machineNanos() {
        return ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());
    }

    /** Returns the time, which is at least {@code minMillis}, the time of an earlier leader. */
    @Override
    public synchronized long applyAsLong(long minMillis) {
        long nanos = System.nanoTime();
        long passed = nanos - lastNanos;
        long behind = machineNanos() - nowNanos - passed;
        nowNanos += passed + Math.max(-passed / 2, Math.min(passed / 10, behind));
        nowNanos = Math.max(nowNanos, TimeUnit.MILLISECONDS.toNanos(minMillis));
        lastNanos = nanos;
        return TimeUnit.NANOSECONDS.toMillis(nowNanos);
    }

    long nowMillis() {
        return applyAsLong(0);
    }

    /** Returns the reply to {@code TIME}. It never repeats, because scripts use it as a unique id. */
    synchronized Reply time() {
        nowMillis();
        lastMicros = Math.max(lastMicros + 1, TimeUnit.NANOSECONDS.toMicros(nowNanos));
        return Reply.bulks(List.of(Bytes.of(lastMicros / 1_000_000), Bytes.of(lastMicros % 1_000_000)));
    }

    long upMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }
}
