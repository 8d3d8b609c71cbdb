package org.uitto.internal.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SeedsTest {
    private static List<Long> seeds(String commit) {
        return Stream.of(1, 20, 21, 22)
                .map(position -> Seeds.at(position, Seeds.parse(commit)))
                .toList();
    }

    private static List<Integer> turns(String commit) {
        return IntStream.rangeClosed(1, 3)
                .filter(number -> Seeds.isTurnOf(number, 3, Seeds.parse(commit)))
                .boxed()
                .toList();
    }

    @Test
    void aCommitKeepsTheFirstSeedsAndSelectsTheOthers() {
        assertEquals(List.of(1L, 20L, 21L, 22L), seeds(""));
        assertEquals(List.of(1L, 20L, 4117L, 4118L), seeds("0001000"));
        assertEquals(seeds("b973434"), seeds("b9734340"));
    }

    @Test
    void aCommitSelectsOneCase() {
        assertEquals(List.of(1, 2, 3), turns(""));
        assertEquals(List.of(1), turns("0000003"));
        assertEquals(List.of(3), turns("0000005"));
    }

    @Test
    void refusesTheNameOfABranch() {
        String message = assertThrows(IllegalArgumentException.class, () -> Seeds.parse("main"))
                .toString();

        assertTrue(message.contains("-Duitto.test.commit=main is not the hash of a commit"), message);
    }
}
