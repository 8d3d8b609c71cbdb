package org.uitto.replicated.internal.divergence;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.uitto.replicated.internal.codec.PausePoint;

/**
 * Spreads one computation of a comparison over time, by pausing its thread at its {@link PausePoint}s. All replicas
 * compute at once, and each would otherwise take a whole core from the commands for seconds. A simulated clock stands
 * still within a task, so a simulation never pauses. Not thread-safe.
 */
final class ComparisonPacer {
    /** The work between two pauses. */
    private static final long STEP_NANOS = Duration.ofMillis(2).toNanos();

    /** A longer step has probably waited for a garbage collection or for a core. */
    private static final long MAX_STEP_NANOS = Duration.ofMillis(10).toNanos();

    private final ComparisonBudget budget;
    private final BooleanSupplier mayPause;
    private final LongConsumer sleep;
    private long resumedAtNanos;
    private long pausedNanos;

    /** @param sleep blocks for a number of nanoseconds */
    ComparisonPacer(ComparisonBudget budget, BooleanSupplier mayPause, LongConsumer sleep) {
        this.budget = budget;
        this.mayPause = mayPause;
        this.sleep = sleep;
    }

    <T> T run(Supplier<T> task) {
        resumedAtNanos = budget.nowNanos();
        return PausePoint.callWith(this::onPausePoint, task);
    }

    /** Returns the time of a clock that stands still during the pauses. */
    long unpausedNanos() {
        return budget.nowNanos() - pausedNanos;
    }

    private void onPausePoint() {
        long nowNanos = budget.nowNanos();
        if (nowNanos - resumedAtNanos >= STEP_NANOS) {
            if (mayPause.getAsBoolean()) {
                budget.pauseAfter(Math.min(nowNanos - resumedAtNanos, MAX_STEP_NANOS), sleep);
            }
            resumedAtNanos = budget.nowNanos();
            pausedNanos += resumedAtNanos - nowNanos;
        }
    }
}
