package org.uitto.text.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationsTest {
    @ParameterizedTest
    @CsvSource({
        "PT0S, 0 s",
        "PT0.00025S, 0.25 ms",
        "PT0.25S, 250 ms",
        "PT1.5S, 1.5 s",
        "PT10S, 10 s",
        "PT90S, 90 s",
        "PT10M, 10 min",
        "PT90M, 90 min",
        "PT48H, 48 h",
        "PT-0.5S, -500 ms"
    })
    void usesTheUnitThatReadsBest(Duration duration, String text) {
        assertEquals(text, Durations.format(duration));
    }
}
