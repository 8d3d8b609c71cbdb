package org.uitto.journal;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.uitto.failure.internal.Backoff;
import org.uitto.journal.segment.JournalDamagedException;

/**
 * Decides when to reopen a failed journal. Opening recovers the durable state after any kind of stop, so it is always
 * safe, but it reads a segment, so the attempts back off exponentially. Corruption, an invalid setting and a failed
 * fsync need an operator, and wait for a restart of the process. Not thread-safe.
 */
final class ReopenBackoff {
    private static final Backoff BACKOFF = Backoff.between(Duration.ofMillis(250), Duration.ofSeconds(10));

    private final LongSupplier clock;
    /** Zero at first, because most failures are momentary. */
    private Duration delay = Duration.ZERO;

    private long dueAtNanos;
    private boolean isPermanent;
    private boolean hasFailed;
    private String reported = "";

    /** @param clock monotonic nanoseconds */
    ReopenBackoff(LongSupplier clock) {
        this.clock = clock;
    }

    /** Returns whether {@code failure} differs from the last one that was reported, and records it. */
    boolean isNewFailure(Throwable failure) {
        boolean isNewFailure = !reported.equals(String.valueOf(failure));
        reported = String.valueOf(failure);
        return isNewFailure;
    }

    /** Records that the journal has failed or could not be opened. */
    void onFailure(Throwable cause) {
        hasFailed = true;
        isPermanent = cause instanceof JournalDamagedException || cause instanceof IllegalArgumentException;
        dueAtNanos = clock.getAsLong() + delay.toNanos();
        delay = BACKOFF.next(delay);
    }

    boolean isDue() {
        return !isPermanent && clock.getAsLong() - dueAtNanos >= 0;
    }

    /** Records a successful write, and returns whether it is the first after a failure. */
    boolean onSuccess() {
        boolean hadFailed = hasFailed;
        hasFailed = false;
        delay = Duration.ZERO;
        reported = "";
        return hadFailed;
    }
}
