package org.uitto.laboratory.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ColdStartTest {
    private final AtomicLong clockNanos = new AtomicLong(-7);
    private final ColdStart coldStart = new ColdStart(clockNanos::get);

    private void replyForSeconds(int seconds, int perSecond) {
        for (int second = 0; second < seconds; second++) {
            for (int reply = 0; reply < perSecond; reply++) {
                coldStart.onReply();
            }
            clockNanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
        }
    }

    @Test
    void eachPeriodStartsWithTheLoad() {
        replyForSeconds(5, 10);
        replyForSeconds(5, 30);
        replyForSeconds(20, 50);
        replyForSeconds(10, 1000);

        assertEquals(
                "Cold start with 256 in flight, per second: 10 in the first 5 s, 20 in the first 10 s, 40 in the first 30 s.",
                ColdStart.describe(256, coldStart.ratesWithin(Duration.ofSeconds(40))));
    }

    @Test
    void periodsLongerThanTheLoadAreOmitted() {
        replyForSeconds(10, 8);

        assertEquals(Map.of(5L, 8L, 10L, 8L), coldStart.ratesWithin(Duration.ofSeconds(10)));
        assertEquals(Map.of(), coldStart.ratesWithin(Duration.ofSeconds(3)));
    }
}
