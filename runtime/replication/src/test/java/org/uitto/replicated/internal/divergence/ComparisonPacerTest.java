package org.uitto.replicated.internal.divergence;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.uitto.replicated.internal.codec.PausePoint;

class ComparisonPacerTest {
    private static final long MILLI = Duration.ofMillis(1).toNanos();

    private long nowNanos;
    private final ComparisonBudget budget =
            new ComparisonBudget(Duration.ofSeconds(10), Duration.ofSeconds(2), () -> nowNanos);

    /** Returns the time that the pacer counts as work. */
    private long work(int steps, long stepNanos, BooleanSupplier mayPause) {
        ComparisonPacer pacer = new ComparisonPacer(budget, mayPause, nanos -> nowNanos += nanos);
        return pacer.run(() -> {
            for (int i = 0; i < steps; i++) {
                nowNanos += stepNanos;
                PausePoint.reach();
            }
            return pacer.unpausedNanos();
        });
    }

    @Test
    void aComputationUsesASmallShareOfACoreAndItsPausesAreNoCost() {
        assertEquals(100 * MILLI, work(100, MILLI, () -> true));
        assertEquals(1_600 * MILLI, nowNanos);
    }

    @Test
    void itFinishesAtFullSpeedOnceItMustNotPause() {
        work(100, MILLI, () -> nowNanos < 320 * MILLI);

        assertEquals(400 * MILLI, nowNanos);
    }

    @Test
    void aPauseOfTheProcessIsNotMultiplied() {
        work(1, 1_000 * MILLI, () -> true);

        assertEquals(1_150 * MILLI, nowNanos);
    }

    @Test
    void theComputationsOfANodeShareTheirTimeAndOccupyFewThreads() {
        List<Long> pauses = new ArrayList<>();

        pauseWhileOthersDo(pauses);

        assertEquals(List.of(15 * MILLI, 30 * MILLI, 45 * MILLI, 60 * MILLI), pauses);
    }

    private void pauseWhileOthersDo(List<Long> pauses) {
        budget.pauseAfter(MILLI, nanos -> {
            pauses.add(nanos);
            pauseWhileOthersDo(pauses);
        });
    }
}
