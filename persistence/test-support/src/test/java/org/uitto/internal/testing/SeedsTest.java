package org.uitto.internal.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SeedsTest {
    private static List<Long> seeds(long offset) {
        return Stream.of(1, 20, 21, 22)
                .map(position -> Seeds.at(position, offset))
                .toList();
    }

    @Test
    void anOffsetKeepsTheFirstSeedsAndShiftsTheOthers() {
        assertEquals(List.of(1L, 20L, 21L, 22L), seeds(0));
        assertEquals(List.of(1L, 20L, 4117L, 4118L), seeds(4096));
    }
}
