package org.uitto.replicated.internal.proxy;

import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Makes the proxies of one actor system take turns with their command batches; see {@link BatchThrottle} for which
 * batches wait. The window is a fixed share of all batches, so a batch waits for a few round trips at most.
 * Thread-safe.
 *
 * <p>A fixed window would limit the throughput on slow networks, and one batch per proxy would cost a single group its
 * pipelining.
 *
 * <p>A batch keeps its place only for a limited time, so that groups without a leader cannot block the others.
 */
final class SendWindow {
    /** The longest time for which a batch waits for a permit, or keeps others waiting. */
    static final Duration MAX_WAIT = Duration.ofMillis(100);

    /** A few groups never wait. */
    static final int MIN_SIZE = 16;

    /** The ratio of all batches, whether they are waiting or in flight, to the size of the window. */
    private static final int TURNS = 5;

    /** The right to have one batch in flight. */
    final class Permit {
        private final Runnable onGranted;
        private volatile boolean isGranted;

        /** When it was requested or, later, granted. */
        private long sinceNanos = clock.getAsLong();

        private Permit(Runnable onGranted) {
            this.onGranted = onGranted;
        }

        boolean isGranted() {
            return isGranted;
        }

        /** Grants this permit if it has waited for too long. */
        void grantIfOverdue() {
            synchronized (SendWindow.this) {
                if (isOverdue(clock.getAsLong()) && waiting.remove(this)) {
                    grant(this);
                }
            }
        }

        private boolean isOverdue(long nowNanos) {
            return nowNanos - sinceNanos >= MAX_WAIT.toNanos();
        }

        /** Returns the permit, or withdraws the request for it. Must be called once. */
        void release() {
            synchronized (SendWindow.this) {
                permitCount--;
                if (!granted.remove(this)) {
                    waiting.remove(this);
                }
                grantWaiting();
            }
        }
    }

    private final LongSupplier clock;

    // Both oldest first.
    private final Set<Permit> granted = new LinkedHashSet<>();
    private final Set<Permit> waiting = new LinkedHashSet<>();

    /** Includes the permits that take no place in the window. */
    private int permitCount;

    /** @param clock monotonic nanoseconds */
    SendWindow(LongSupplier clock) {
        this.clock = clock;
    }

    /**
     * Requests a place in the window.
     *
     * @param onGranted runs if the permit is granted after this call; it must not block
     */
    synchronized Permit request(Runnable onGranted) {
        permitCount++;
        grantWaiting();
        Permit permit = new Permit(onGranted);
        permit.isGranted = hasRoom();
        (permit.isGranted ? granted : waiting).add(permit);
        return permit;
    }

    /** Returns a granted permit that takes no place in the window. */
    synchronized Permit bypass() {
        permitCount++;
        Permit permit = new Permit(() -> {});
        permit.isGranted = true;
        return permit;
    }

    private boolean hasRoom() {
        return granted.size() < Math.max(MIN_SIZE, permitCount / TURNS);
    }

    private void grantWaiting() {
        long nowNanos = clock.getAsLong();
        for (Iterator<Permit> oldest = granted.iterator();
                oldest.hasNext() && oldest.next().isOverdue(nowNanos); ) {
            oldest.remove(); // Its group is slow, or its proxy has stopped.
        }
        while (!waiting.isEmpty() && hasRoom()) {
            Permit next = waiting.iterator().next();
            waiting.remove(next);
            grant(next);
        }
    }

    private void grant(Permit permit) {
        permit.sinceNanos = clock.getAsLong();
        permit.isGranted = true;
        granted.add(permit);
        permit.onGranted.run();
    }
}
