package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertAll;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.internal.testing.Seeds;

/** Runs the {@link ErasureSimulation}. {@code -Duitto.simulation.erasure-seeds} sets the number of seeds of the longer test. */
class ErasureSimulationTest {
    private static void run(long firstSeed, long count) {
        assertAll(LongStream.range(firstSeed, firstSeed + count)
                .mapToObj(seed -> () -> assertAll("seed " + seed, () -> new ErasureSimulation(seed).run())));
    }

    @Tag(Seeds.TAG)
    @Test
    void erasureSurvivesCrashes() {
        run(1, Seeds.count(1, 3));
    }

    @Test
    @Tag("thorough")
    void erasureSurvivesCrashesWithMoreSeeds() {
        run(4, Long.getLong("uitto.simulation.erasure-seeds", 20));
    }
}
