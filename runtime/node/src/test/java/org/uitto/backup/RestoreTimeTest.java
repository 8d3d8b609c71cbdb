package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.backup.internal.RestoreTime;

class RestoreTimeTest {
    private static final Instant NOW = Instant.parse("2026-12-29T15:35:00Z");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-12-29T14:05:00Z",
                "2026-12-29t14:05z",
                "2026-12-29 14:05:00.000 UTC",
                " 2026-12-29 16:05 +02:00 ",
                "2026-12-29T09:05:00-0500",
                "2026-12-29 15:05+01",
                "2026-12-29 15:05 GMT+1",
                "2026-12-29 9:05 -05:00",
                "2026-12-29T14:05:00,000000000+00:00",
                "2026-12-29 16:05:00 +0200 EET",
                "2026-12-29T16:05+02:00[Europe/Helsinki]",
                "2026-12-29 16:05 Europe/Helsinki",
                "Tue Dec 29 14:05:00 UTC 2026",
                "Tue Dec 29 04:05:00 PM EET 2026",
                "Tue 29 Dec 2026 09:05:00 AM EST",
                "Tue 29 Dec 17:05:00 +03 2026",
                "Tue, 29 Dec 2026 16:05:00 +0200",
                "20261229-140500",
                "20261229-140500-000",
                "20261229T140500.000Z",
                "1H30M",
                "PT90M",
                "90 MIN AGO",
                "1.5h ago",
                "1 hr, 30 mins ago",
                "an hour and 30 minutes ago",
                "-90m",
                "PT1H30M",
                "90m ago",
                "90 minutes ago",
                "1h30m",
                "1 hour 30 min ago",
                "5400S AGO"
            })
    void acceptsEachSpelling(String text) {
        assertEquals(Instant.parse("2026-12-29T14:05:00Z"), RestoreTime.parse(text, NOW));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-12-29T14:05:00",
                "2026-12-29 14:05",
                "2026-12-29 14:05:00.123",
                "2026-12-29",
                "14:05Z",
                "2026-02-30 14:05Z",
                "2026-12-29 14:05 CST",
                "2026-12-29 14:05 +25:00",
                "90",
                "90 ms ago",
                "2 months ago",
                "2026-10-25 03:30 Europe/Helsinki",
                "2026-03-29 03:30 Europe/Helsinki",
                "2026-12-29 2:05 PM",
                "2026-12-29 2:05 +02:00 PM",
                "1,5h ago",
                "+5m",
                "1M ago",
                "1 M ago",
                "-1M",
                "1M 2d ago",
                "P1M",
                "20261229T140500",
                "Mon Dec 29 14:05:00 UTC 2026",
                "Tue Dec 29 14:05:00 IST 2026",
                "Tue Dec 29 14:05:00 2026",
                "Tue Dec 29 02:05:00 PM 2026",
                ""
            })
    void refusesAnAmbiguousTimeWithAnExample(String text) {
        String message = String.valueOf(assertThrows(IllegalArgumentException.class, () -> RestoreTime.parse(text, NOW))
                .getMessage());

        assertTrue(message.contains("Write 2026-12-29T14:05:00Z"), message);
    }

    @Test
    void acceptsNowAndAPaddedDay() {
        assertEquals(NOW, RestoreTime.parse("Now", NOW));
        assertEquals(Instant.parse("2026-12-01T00:05:00Z"), RestoreTime.parse("Tue Dec  1 12:05:00 AM UTC 2026", NOW));
    }

    @Test
    void acceptsStandardTimeInSummerOnlyFromDate() {
        assertThrows(IllegalArgumentException.class, () -> RestoreTime.parse("2026-07-01 12:00 CET", Instant.EPOCH));
        assertEquals(Instant.parse("2026-01-01T11:00:00Z"), RestoreTime.parse("2026-01-01 12:00 CET", Instant.EPOCH));
        assertEquals(
                Instant.parse("2026-07-01T19:00:00Z"),
                RestoreTime.parse("Wed Jul  1 12:00:00 MST 2026", Instant.EPOCH));
    }
}
