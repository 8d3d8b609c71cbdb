package org.uitto.replicated.internal.replica;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** Decides when the next purge may start, so that purges take at most about 5 % of the time. Not thread-safe. */
final class PurgePacer {
    private static final int PAUSE_FACTOR = 20;
    private static final Duration MAX_PAUSE = Duration.ofDays(1);

    /** A shorter purge may mostly have waited for a busy machine. It counts only as long as the one before it. */
    private static final Duration MIN_CONCLUSIVE_WORK = Duration.ofSeconds(5);

    private final Duration delay;
    private Duration lastWork = Duration.ZERO;
    private Duration pause = Duration.ZERO;
    private long endNanos;

    /** Creates a pacer for which every purge waits at least for {@code delay}. */
    PurgePacer(Duration delay) {
        this.delay = delay;
    }

    /** Records a purge that has taken {@code work}, and has ended at the monotonic time {@code nowNanos}. */
    void onPurged(Duration work, long nowNanos) {
        Duration counted = work.compareTo(MIN_CONCLUSIVE_WORK) < 0 ? Collections.min(List.of(work, lastWork)) : work;
        pause = Collections.min(List.of(counted.multipliedBy(PAUSE_FACTOR), MAX_PAUSE));
        lastWork = work;
        endNanos = nowNanos;
    }

    /** Returns how long a purge has to wait that becomes due at the monotonic time {@code nowNanos}. */
    Duration waitAt(long nowNanos) {
        return pause.isZero() ? delay : Collections.max(List.of(delay, pause.minusNanos(nowNanos - endNanos)));
    }
}
