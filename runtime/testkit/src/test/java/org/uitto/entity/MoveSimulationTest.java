package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the {@link MoveSimulation}. */
class MoveSimulationTest {
    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(longs = {2, 5, 6})
    void aTypeKeepsItsVotersAndItsData(long seed) {
        Set<String> choices = MoveSimulation.run(seed);
        assertTrue(choices.contains("MOVE TO A NEW LOG"), choices.toString());
    }

    @Tag("long")
    @Test
    void aSearchCoversAllCommandsAndFaults() {
        Set<String> missing = new TreeSet<>(Set.of(
                "GROW",
                "SHRINK",
                "REPLACE A FIRST MEMBER",
                "MOVE IN",
                "MOVE OUT",
                "TOO FEW VOTERS",
                "KILL",
                "LOST DISK",
                "MOVE CANCELLED",
                "SPLIT CANCELLED",
                "FIRST GROUP LOST"));
        for (long seed = 1; seed <= Long.getLong("uitto.simulation.move-seeds", 30); seed++) {
            System.out.println("Seed " + seed);
            missing.removeAll(MoveSimulation.run(seed));
        }
        assertEquals(Set.of(), missing);
    }
}
