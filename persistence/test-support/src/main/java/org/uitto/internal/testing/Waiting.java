package org.uitto.internal.testing;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * Awaitility with the defaults of this project's tests. A condition is evaluated at once and then every 10 ms, on the
 * calling thread. Uncaught exceptions of other threads are left alone, because tests crash nodes on purpose.
 */
public final class Waiting {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private Waiting() {}

    /** Starts a wait that is limited only by the timeout of the test. */
    public static ConditionFactory await() {
        return Awaitility.await()
                .forever()
                .pollInterval(POLL_INTERVAL)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                // JUnit ends a test with an interrupt, which Awaitility would ignore.
                .failFast(
                        "Interrupted while waiting",
                        () -> Thread.currentThread().isInterrupted());
    }

    /** Starts a wait that fails after {@code timeout}. */
    public static ConditionFactory waitAtMost(Duration timeout) {
        return await().atMost(timeout);
    }
}
