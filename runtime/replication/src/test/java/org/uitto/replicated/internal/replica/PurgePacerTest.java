package org.uitto.replicated.internal.replica;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class PurgePacerTest {
    private final PurgePacer pacer = new PurgePacer(ofSeconds(10));

    @Test
    void theFirstPurgeWaitsOnlyForTheDelay() {
        assertEquals(ofSeconds(10), pacer.waitAt(-ofDays(3).toNanos()));
    }

    @Test
    void aLongPurgeIsFollowedByTwentyTimesItsDurationEvenAfterAShortOne() {
        pacer.onPurged(ofSeconds(1), 0);
        pacer.onPurged(ofMinutes(3), 0);

        assertEquals(ofHours(1), pacer.waitAt(0));
    }

    @Test
    void thePauseCountsFromTheEndOfTheLastPurge() {
        pacer.onPurged(ofMinutes(3), ofMinutes(5).toNanos());

        assertEquals(ofMinutes(15), pacer.waitAt(ofMinutes(50).toNanos()));
        assertEquals(ofSeconds(10), pacer.waitAt(ofHours(2).toNanos()));
    }

    @Test
    void thePauseIsAtMostADayButTheDelayMayBeLonger() {
        PurgePacer weekly = new PurgePacer(ofDays(7));

        pacer.onPurged(ofHours(2), 0);
        weekly.onPurged(ofHours(2), 0);

        assertEquals(ofDays(1), pacer.waitAt(0));
        assertEquals(ofDays(7), weekly.waitAt(0));
    }

    @Test
    void aShortPurgeCountsOnlyAsLongAsTheOneBeforeIt() {
        pacer.onPurged(ofSeconds(3), 0);
        assertEquals(ofSeconds(10), pacer.waitAt(0));

        pacer.onPurged(ofSeconds(4), 0);
        assertEquals(ofSeconds(60), pacer.waitAt(0));
    }
}
