package org.uitto.failure.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    @Test
    void doublesUpToTheMaximum() {
        Backoff backoff = Backoff.between(Duration.ofSeconds(1), Duration.ofSeconds(5));
        List<Duration> expected =
                Stream.of(1, 2, 4, 5, 5).map(Duration::ofSeconds).toList();

        assertEquals(expected, IntStream.range(0, 5).mapToObj(backoff::after).toList());
        assertEquals(
                expected,
                Stream.iterate(Duration.ZERO, backoff::next).skip(1).limit(5).toList());
    }

    @Test
    void neverOverflows() {
        Backoff limited = Backoff.doubling(Duration.ofSeconds(5), 6);
        Backoff unlimited = Backoff.between(Duration.ofSeconds(5), Duration.ofDays(1_000_000));

        for (int doublings : List.of(31, 32, 63, 64, 65, Integer.MAX_VALUE)) {
            assertEquals(Duration.ofSeconds(320), limited.after(doublings));
            assertEquals(Long.MAX_VALUE, unlimited.nanosAfter(doublings));
        }
    }
}
