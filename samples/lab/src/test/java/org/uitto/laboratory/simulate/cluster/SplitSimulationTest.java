package org.uitto.laboratory.simulate.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.internal.testing.Seeds;
import org.uitto.laboratory.simulate.ClusterPreset;
import org.uitto.laboratory.simulate.SeedSearch;

/** Splits keep the invariants under faults. A run throws at its first violation. */
@Tag("thorough")
@Tag("acceptance")
class SplitSimulationTest {

    private static final int SHORT_SEEDS = 3;

    /** Returns the faults and the outcomes of splits that the seeds have had. */
    private static Set<String> run(long firstSeed, long lastSeed) {
        Set<String> seen = new TreeSet<>();
        for (long seed = firstSeed; seed <= lastSeed; seed++) {
            seen.addAll(ClusterPreset.SPLITS.run(seed).faults().keySet());
        }
        return seen;
    }

    @Test
    void theFirstSeedsKeepTheInvariants() {
        assertTrue(run(1, SHORT_SEEDS).contains("OUTCOME: DONE"));
    }

    @Test
    void rebuildsChangeNoState() {
        assertTrue(rebuiltCount(1, 4) > 0);
    }

    @Tag("long")
    @Test
    void rebuildsChangeNoStateInMoreSeeds() {
        assertTrue(rebuiltCount(5, 30) > 0);
    }

    private static long rebuiltCount(long firstSeed, long lastSeed) {
        return LongStream.rangeClosed(firstSeed, lastSeed)
                .map(Seeds::at)
                .map(seed -> ClusterPreset.SPLITS
                        .run(
                                seed,
                                List.of(Operation.REBUILD, Operation.SPLIT, Operation.ERASE, Operation.REBUILD),
                                0,
                                _ -> {})
                        .faults()
                        .getOrDefault("OUTCOME: REBUILT", 0))
                .sum();
    }

    @Test
    void aSeedRunsTheSameEachTime() {
        assertEquals(
                ClusterPreset.SPLITS.run(1).traceHash(),
                ClusterPreset.SPLITS.run(1).traceHash());
    }

    @Tag("long")
    @Test
    void moreSeedsKeepTheInvariantsAndReachEveryFaultAndStage() {
        SeedSearch.run(SHORT_SEEDS + 1, 150, seed -> run(seed, seed), SplitSimulationTest::assertEveryFaultAndStage);
    }

    private static void assertEveryFaultAndStage(Set<String> seen) {
        for (Stage stage : Stage.values()) {
            assertTrue(seen.stream().anyMatch(fault -> fault.startsWith(stage + ": ")), () -> "No fault in " + stage);
        }
        for (ClusterFaults.Kind kind : ClusterFaults.Kind.values()) {
            assertTrue(seen.stream().anyMatch(fault -> fault.endsWith(": " + kind)), () -> "No " + kind);
        }
        assertTrue(seen.contains("OUTCOME: CANCELLED"));
    }
}
