package org.uitto.replicated.internal.proxy;

import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.protocol.ShortestRoundTrip;
import org.uitto.replicated.internal.proxy.SendWindow.Permit;

/**
 * Decides when one proxy sends its next batch. A batch costs the nodes far more than a command in it. When they are
 * saturated, commands should therefore wait in the proxy, where they join a batch, and not in the nodes' queues.
 *
 * <p>A batch waits for the shared {@link SendWindow} only if that can help: the group's last round trip was much longer
 * than its shortest, and its callers have several commands pending at a time. Not thread-safe.
 */
final class BatchThrottle {
    /** The ratio to the shortest round trip above which a batch counts as having been queued. */
    private static final int QUEUED_FACTOR = 3;

    /** After this many commands in a row that were pending alone, no other is expected to join the next. */
    static final int MAX_LONE_COMMANDS = 4;

    private final SendWindow window;
    private final LongSupplier clock;
    private final Runnable onGranted;
    private final ShortestRoundTrip shortest;

    /** The permit for the next batch, if one has been requested. */
    private @Nullable Permit next;

    private int loneCommands = MAX_LONE_COMMANDS;
    private boolean wasQueued;

    /**
     * @param clock monotonic nanoseconds
     * @param onGranted runs, on any thread, when a batch that had to wait may be sent
     */
    BatchThrottle(SendWindow window, LongSupplier clock, Runnable onGranted) {
        this.window = window;
        this.clock = clock;
        this.onGranted = onGranted;
        this.shortest = new ShortestRoundTrip(clock.getAsLong());
    }

    /** Returns whether the next batch is waiting for its turn. */
    boolean isWaiting() {
        return next != null && !next.isGranted();
    }

    /** Returns whether the next batch may be sent now. If not, it starts to wait. */
    boolean tryAcquire() {
        if (next == null) {
            next = wasQueued && loneCommands < MAX_LONE_COMMANDS ? window.request(onGranted) : window.bypass();
        }
        return next.isGranted();
    }

    /**
     * Records that a batch was sent after {@link #tryAcquire}, and returns the listener for its completion.
     *
     * @param isLone whether it has the only pending command
     */
    SentBatch.Listener onSent(boolean isLone) {
        Permit permit = Objects.requireNonNull(next);
        long sentAtNanos = clock.getAsLong();
        next = null;
        loneCommands = isLone ? Math.min(loneCommands + 1, MAX_LONE_COMMANDS) : 0;
        return isCommitted -> {
            permit.release();
            if (isCommitted) {
                onRoundTrip(sentAtNanos, clock.getAsLong());
            }
        };
    }

    private void onRoundTrip(long sentAtNanos, long nowNanos) {
        wasQueued = (nowNanos - sentAtNanos) / QUEUED_FACTOR > shortest.record(sentAtNanos, nowNanos);
    }

    /** Ends a long wait, or returns the permit if no command needs it any more. Called periodically. */
    void check(boolean hasCommands) {
        if (next != null && hasCommands) {
            next.grantIfOverdue();
        } else if (next != null) {
            next.release();
            next = null;
        }
    }
}
