package org.uitto.laboratory.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SeedSearchTest {
    private final List<Long> seeds = new ArrayList<>();

    private void searchFor(String choice) {
        SeedSearch.run(
                2,
                3,
                seed -> {
                    seeds.add(seed);
                    return Set.of("choice " + seed);
                },
                choices -> assertTrue(choices.contains(choice)));
    }

    @Test
    void runsAllSeedsAlthoughTheFirstMakesTheChoice() {
        searchFor("choice 2");

        assertEquals(List.of(2L, 3L), seeds);
    }

    @Test
    void continuesUntilAChoiceIsMade() {
        searchFor("choice 5");

        assertEquals(List.of(2L, 3L, 4L, 5L), seeds);
    }

    @Test
    void failsIfNoSeedMakesTheChoice() {
        assertThrows(AssertionError.class, () -> searchFor("choice 16"));

        assertEquals(14, seeds.size());
    }
}
