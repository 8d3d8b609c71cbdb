package org.uitto.replicated.internal.divergence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests how often states are compared, and the CPU budget for it. */
class ComparisonScheduleTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    private final ComparisonSchedule schedule =
            new ComparisonSchedule(Duration.ofSeconds(10), Duration.ofMillis(500), 0);

    @Test
    void aSlowChecksumCountsOnlyIfItRepeats() {
        ComparisonSchedule costs = new ComparisonSchedule(Duration.ofSeconds(30), Duration.ofMillis(500), 0);

        assertEquals(100_000_000, costs.estimateCost(2_000_000_000));
        assertEquals(1_000_000, costs.estimateCost(1_000_000));
        assertEquals(100_000_000, costs.estimateCost(900_000_000));
        assertEquals(800_000_000, costs.estimateCost(800_000_000));
    }

    @Test
    void nothingIsDueUntilSomethingChanges() {
        assertEquals(ComparisonSchedule.NEVER, schedule.nanosUntilDue(SECOND));

        schedule.onChange(SECOND);
        schedule.onStarted(SECOND);

        assertEquals(ComparisonSchedule.NEVER, schedule.nanosUntilDue(9 * SECOND));
    }

    @Test
    void isDueAfterABurstAndDuringContinuousWrites() {
        schedule.onChange(SECOND);
        assertEquals(500 * MILLI, schedule.nanosUntilDue(SECOND));

        for (long now = SECOND; now <= 10 * SECOND; now += 100 * MILLI) {
            schedule.onChange(now);
            assertTrue(schedule.nanosUntilDue(now) > 0);
        }
        schedule.onChange(11 * SECOND);

        assertEquals(0, schedule.nanosUntilDue(11 * SECOND));
    }

    @Test
    void anExpensiveStateIsComparedLessOften() {
        schedule.onChange(SECOND);
        schedule.onStarted(2 * SECOND);
        schedule.recordCost(2 * SECOND, 4 * SECOND);

        schedule.onChange(5 * SECOND);

        assertEquals(199 * SECOND, schedule.nanosUntilDue(5 * SECOND));
    }

    @Test
    void limitsTheCpuTimeAcrossAllGroups() {
        AtomicLong now = new AtomicLong();
        ComparisonBudget budget = new ComparisonBudget(Duration.ofSeconds(10), Duration.ofSeconds(2), now::get);
        long spentNanos = 0;

        while (now.get() < 60 * SECOND) {
            if (budget.reserve().isPresent()) {
                budget.spend(4 * MILLI);
                spentNanos += 4 * MILLI;
            }
            now.addAndGet(MILLI);
        }

        assertTrue(spentNanos > 60 * SECOND / 100 && spentNanos < 60 * SECOND / 45, spentNanos + " ns of a minute");
    }

    @Test
    void staggersSimultaneousComparisons() {
        ComparisonBudget budget = new ComparisonBudget(Duration.ofSeconds(10), Duration.ofSeconds(2), () -> 0);
        List<Duration> turns = Stream.generate(budget::reserve)
                .limit(1_000)
                .flatMap(Optional::stream)
                .toList();

        assertEquals(Duration.ZERO, turns.getFirst());
        assertEquals(turns.size(), turns.stream().distinct().count());
        assertTrue(turns.size() < 100, turns::toString);
    }
}
