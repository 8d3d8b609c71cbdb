package org.uitto.replicated.internal.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private static final long START = -1_000;
    private final Backoff backoff = new Backoff(Duration.ofNanos(10));

    /** When it is tried, if that is as soon as it is due, up to this many nanoseconds after the start. */
    private List<Long> triesUntil(long end) {
        List<Long> tries = new ArrayList<>();
        for (long now = 0; now <= end; now++) {
            if (backoff.isDue(START + now)) {
                backoff.attempted(START + now);
                tries.add(now);
            }
        }
        return tries;
    }

    @Test
    void waitsTwiceAsLongEachTimeUpToABound() {
        assertEquals(List.of(0L, 10L, 30L, 70L, 150L, 310L, 470L), triesUntil(500));
    }

    @Test
    void isDueAtOnceWhenThingsHaveChanged() {
        triesUntil(100);

        backoff.reset();

        assertTrue(backoff.isDue(START + 101));
        backoff.attempted(START + 101);
        assertFalse(backoff.isDue(START + 110));
        assertTrue(backoff.isDue(START + 111));
    }

    @Test
    void triesThatAreLateDoNotBringTheNextOneSooner() {
        backoff.attempted(START);
        backoff.attempted(START + 100);
        backoff.attempted(START + 200);

        assertEquals(40, backoff.waitNanos());
    }

    @Test
    void isPutOffOnlyAtTheBoundAndOnlyOnce() {
        backoff.attempted(START);
        backoff.postpone();
        assertEquals(10, backoff.waitNanos());

        triesUntil(150);
        backoff.postpone();
        assertFalse(backoff.isDue(START + 789));
        assertTrue(backoff.isDue(START + 790));

        backoff.attempted(START + 790);
        assertEquals(160, backoff.waitNanos());
    }

    @Test
    void beginsAnewAfterAWhileWithoutATry() {
        triesUntil(100);

        backoff.attempted(START + 1_000);

        assertTrue(backoff.isDue(START + 1_010));
    }
}
