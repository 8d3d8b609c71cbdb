package org.uitto.replicated.internal.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetryScheduleTest {
    private static final long START = -1_000;
    private final RetrySchedule backoff = new RetrySchedule(Duration.ofNanos(10));

    /**
     * Makes each attempt as soon as it is due, until {@code end} nanoseconds after the start, and returns their times.
     */
    private List<Long> attemptsUntil(long end) {
        List<Long> attempts = new ArrayList<>();
        for (long now = 0; now <= end; now++) {
            if (backoff.isDue(START + now)) {
                backoff.attempted(START + now);
                attempts.add(now);
            }
        }
        return attempts;
    }

    @Test
    void doublesTheDelayUpToAMaximum() {
        assertEquals(List.of(0L, 10L, 30L, 70L, 150L, 310L, 470L), attemptsUntil(500));
    }

    @Test
    void isDueImmediatelyAfterAReset() {
        attemptsUntil(100);

        backoff.reset();

        assertTrue(backoff.isDue(START + 101));
        backoff.attempted(START + 101);
        assertFalse(backoff.isDue(START + 110));
        assertTrue(backoff.isDue(START + 111));
    }

    @Test
    void lateAttemptsDoNotShortenTheNextDelay() {
        backoff.attempted(START);
        backoff.attempted(START + 100);
        backoff.attempted(START + 200);

        assertEquals(40, backoff.waitNanos());
    }

    @Test
    void isPostponedOnlyOnceAndOnlyAtTheMaximum() {
        backoff.attempted(START);
        backoff.postpone();
        assertEquals(10, backoff.waitNanos());

        attemptsUntil(150);
        backoff.postpone();
        assertFalse(backoff.isDue(START + 789));
        assertTrue(backoff.isDue(START + 790));

        backoff.attempted(START + 790);
        assertEquals(160, backoff.waitNanos());
    }

    @Test
    void resetsAfterAnIdlePeriod() {
        attemptsUntil(100);

        backoff.attempted(START + 1_000);

        assertTrue(backoff.isDue(START + 1_010));
    }
}
