package org.uitto.replicated.internal.proxy;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** How long a proxy waits while large messages are on their way. */
class PatienceTest {
    private static final long LIMIT = Duration.ofSeconds(10).toNanos();
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private boolean isBusy;
    private final RetryTimeouts patience = new RetryTimeouts(() -> isBusy);

    private boolean isOver(long sinceSecond, long atSecond) {
        patience.sampleTransfer(atSecond * SECOND);
        return patience.isTimedOut(sinceSecond * SECOND, LIMIT, atSecond * SECOND);
    }

    @Test
    void endsAtTheLimitWhereNothingLargeIsOnItsWay() {
        assertFalse(isOver(-5, 4));
        assertTrue(isOver(-5, 5));
    }

    @Test
    void countsAnewFromWhereALargeMessageHasMoved() {
        isBusy = true;
        assertFalse(isOver(0, 12));
        isBusy = false;

        assertFalse(isOver(0, 21));
        assertTrue(isOver(0, 22));
        assertFalse(isOver(13, 22), "What came later has its own time");
        assertTrue(isOver(13, 23));
    }

    @Test
    void endsThoughLargeMessagesGoOnAndOn() {
        isBusy = true;
        assertFalse(isOver(0, 69));
        assertTrue(isOver(0, 70));
    }
}
