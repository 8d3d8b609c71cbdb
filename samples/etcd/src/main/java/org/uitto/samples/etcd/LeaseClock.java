package org.uitto.samples.etcd;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Measures on the leader how much time has passed that the replicated time does not include yet. A timer fires somewhat
 * late each time, so counting its ticks would make every lease last too long. Not thread-safe.
 */
final class LeaseClock {
    /** The resolution of lease expiry. */
    static final Duration TICK = Duration.ofMillis(500);

    /** A longer gap is a pause of the leader, during which clients could not renew their leases. It counts as one tick. */
    private static final long MAX_GAP_MILLIS = 2_000;

    private final LongSupplier monotonicMillis;
    private long countedUntilMillis;

    LeaseClock(LongSupplier monotonicMillis) {
        this.monotonicMillis = monotonicMillis;
        restart();
    }

    /** Ignores the time until now, which an earlier leader may have counted. */
    void restart() {
        countedUntilMillis = monotonicMillis.getAsLong();
    }

    /** Returns the milliseconds by which a tick advances the replicated time. */
    long tick() {
        long now = monotonicMillis.getAsLong();
        long gap = now - countedUntilMillis;
        countedUntilMillis = now;
        return gap > MAX_GAP_MILLIS ? TICK.toMillis() : Math.max(gap, TICK.toMillis());
    }

    /**
     * Returns the milliseconds by which the replicated time must advance before a lease is granted or renewed; 0 unless
     * the tick is overdue. It then lags by at most one tick, which every lease allows for.
     */
    long catchUp() {
        long now = monotonicMillis.getAsLong();
        long gap = now - countedUntilMillis;
        if (gap <= TICK.toMillis()) {
            return 0;
        }
        countedUntilMillis = now - TICK.toMillis();
        return gap > MAX_GAP_MILLIS ? 0 : gap - TICK.toMillis();
    }
}
