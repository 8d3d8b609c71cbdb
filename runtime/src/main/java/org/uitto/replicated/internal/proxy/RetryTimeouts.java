package org.uitto.replicated.internal.proxy;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Says what a proxy has waited for in vain. While a large message is on its way to it or from it, nothing is late, for a minute at most.
 * Not thread-safe.
 */
final class RetryTimeouts {
    static final long MOST_NANOS = Duration.ofMinutes(1).toNanos();

    private final BooleanSupplier isBusy;
    private boolean wasBusy;
    private long busyAtNanos;

    /** @param isBusy whether a large message is on its way now */
    RetryTimeouts(BooleanSupplier isBusy) {
        this.isBusy = isBusy;
    }

    /** To be called now and then while anything is waited for. */
    void look(long nowNanos) {
        if (isBusy.getAsBoolean()) {
            wasBusy = true;
            busyAtNanos = nowNanos;
        }
    }

    /** Whether what was begun at {@code sinceNanos}, and may take {@code limitNanos}, is late. */
    boolean isOver(long sinceNanos, long limitNanos, long nowNanos) {
        long ageNanos = nowNanos - sinceNanos;
        boolean wasHeldUp = wasBusy && busyAtNanos - sinceNanos > 0 && nowNanos - busyAtNanos < limitNanos;
        return ageNanos >= (wasHeldUp ? limitNanos + MOST_NANOS : limitNanos);
    }
}
