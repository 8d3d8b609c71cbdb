package org.uitto.role.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ElectionTimeoutTest {
    private static final long NEVER = Long.MAX_VALUE;

    private static final long MIN = Duration.ofMillis(500).toNanos();
    private static final long MAX = Duration.ofSeconds(1).toNanos();

    private long now = 1_000;
    private long alarmAt = NEVER;

    private final ElectionTimeout timeout = new ElectionTimeout(
            Duration.ofNanos(MIN),
            Duration.ofNanos(MAX),
            () -> now,
            new SplittableRandom(7),
            new ElectionTimeout.Timer() {
                @Override
                public void set(Duration after) {
                    alarmAt = now + after.toNanos();
                }

                @Override
                public void cancel() {
                    alarmAt = NEVER;
                }
            });

    /** The alarm goes off so much later than it was set to. */
    private boolean isOverWhenLateBy(long lateNanos) {
        now = alarmAt + lateNanos;
        alarmAt = NEVER;
        return timeout.hasExpired();
    }

    private long nanosUntilItIsOver() {
        long from = now;
        while (!isOverWhenLateBy(0)) {
            assertTrue(alarmAt < NEVER, "nothing would look at it again");
        }
        return now - from;
    }

    @Test
    void isDrawnBetweenTheShortestAndTheLongest() {
        long shortest = MAX;
        long longest = MIN;
        for (int i = 0; i < 1000; i++) {
            timeout.restart();
            long nanos = nanosUntilItIsOver();
            shortest = Math.min(shortest, nanos);
            longest = Math.max(longest, nanos);
        }
        assertTrue(MIN <= shortest && shortest < MIN + (MAX - MIN) / 10);
        assertTrue(MAX - (MAX - MIN) / 10 < longest && longest <= MAX);
    }

    @Test
    void aSignOfLifePutsItOff() {
        timeout.restart();
        now = alarmAt - 1;
        timeout.restart();
        long heardAt = now;
        assertFalse(isOverWhenLateBy(0));
        nanosUntilItIsOver();
        assertTrue(now - heardAt >= MIN);
    }

    @Test
    void aNodeThatIsLateItselfListensOnceMoreBeforeItStands() {
        timeout.restart();
        long late = MIN / 4;
        assertFalse(isOverWhenLateBy(late));
        assertEquals(3 * late, alarmAt - now);
        assertTrue(isOverWhenLateBy(late), "once");

        timeout.restart();
        assertFalse(isOverWhenLateBy(100 * MAX), "of a process that was stopped for a while");
        assertEquals(MIN, alarmAt - now);
        timeout.restart();
        nanosUntilItIsOver();

        timeout.restart();
        assertTrue(isOverWhenLateBy(MIN / 20), "as late as timers are");
    }

    @Test
    void isLongerAfterElectionsInVain() {
        timeout.onElectionFailed();
        timeout.restart();
        assertTrue(nanosUntilItIsOver() <= MAX);
        for (int i = 0; i < 10; i++) {
            timeout.onElectionFailed();
        }
        timeout.restart();
        long nanos = nanosUntilItIsOver();
        assertTrue(8 * MIN <= nanos && nanos <= 8 * MAX);
        timeout.onLeaderKnown();
        timeout.restart();
        assertTrue(nanosUntilItIsOver() <= MAX);
    }

    @Test
    void canBePostponedAndHastenedAndStopped() {
        timeout.restart();
        now = alarmAt;
        timeout.postpone();
        assertEquals(MIN / 3, nanosUntilItIsOver());

        timeout.restart();
        timeout.hasten();
        assertTrue(nanosUntilItIsOver() <= MIN / 5);

        timeout.restart();
        timeout.stop();
        assertEquals(NEVER, alarmAt);
        timeout.restart();
        assertTrue(nanosUntilItIsOver() >= MIN);
    }
}
