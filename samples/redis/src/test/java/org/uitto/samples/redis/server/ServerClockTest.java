package org.uitto.samples.redis.server;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import org.junit.jupiter.api.Test;

class ServerClockTest {
    @Test
    void continuesFromThePreviousLeadersTime() {
        ServerClock clock = new ServerClock();
        long ahead = clock.nowMillis() + 3_600_000;

        long taken = clock.applyAsLong(ahead);
        // The clock advances without waiting for the system clock to catch up.
        await().until(() -> clock.nowMillis() >= taken + 2);

        assertTrue(clock.nowMillis() < ahead + 60_000);
    }
}
