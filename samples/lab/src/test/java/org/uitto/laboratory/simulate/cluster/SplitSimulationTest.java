package org.uitto.laboratory.simulate.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Splits keep the invariants under faults. A run throws at its first violation. */
class SplitSimulationTest {

    private static final int SHORT_SEEDS = 3;

    /** Returns the faults and the outcomes of splits that the seeds have had. */
    private static Set<String> run(long firstSeed, long lastSeed) {
        Set<String> seen = new TreeSet<>();
        for (long seed = firstSeed; seed <= lastSeed; seed++) {
            seen.addAll(ClusterSimulation.run(seed, ClusterSimulation.Focus.SPLITS)
                    .faults()
                    .keySet());
        }
        return seen;
    }

    @Test
    void theFirstSeedsKeepTheInvariants() {
        assertTrue(run(1, SHORT_SEEDS).contains("OUTCOME: DONE"));
    }

    @Tag("thorough")
    @Test
    void rebuildsChangeNoState() {
        assertTrue(rebuiltCount(15, 15) > 0); // It found a rebuild that waited for an outdated replica.
    }

    @Tag("thorough")
    @Test
    void aPurgeOnAStalledDiskDoesNotPostponeTheNext() {
        Set<String> seen = ClusterSimulation.run(4, ClusterSimulation.Focus.REBUILDS)
                .faults()
                .keySet();

        assertTrue(seen.containsAll(Set.of("CUTTING: ERASURE", "MOVED: STALLED_DISK", "CUT: ERASURE")), seen::toString);
    }

    @Tag("long")
    @Test
    void rebuildsChangeNoStateInMoreSeeds() {
        assertTrue(rebuiltCount(1, 14) > 0);
    }

    private static long rebuiltCount(long firstSeed, long lastSeed) {
        return LongStream.rangeClosed(firstSeed, lastSeed)
                .map(seed -> ClusterSimulation.run(seed, ClusterSimulation.Focus.REBUILDS)
                        .faults()
                        .getOrDefault("OUTCOME: REBUILT", 0))
                .sum();
    }

    @Tag("thorough")
    @Test
    void aSeedRunsTheSameEachTime() {
        assertEquals(
                ClusterSimulation.run(1, ClusterSimulation.Focus.SPLITS).traceHash(),
                ClusterSimulation.run(1, ClusterSimulation.Focus.SPLITS).traceHash());
    }

    @Tag("long")
    @Test
    void moreSeedsKeepTheInvariantsAndReachEveryFaultAndStage() {
        Set<String> seen = run(SHORT_SEEDS + 1, 150);

        for (Stage stage : Stage.values()) {
            assertTrue(seen.stream().anyMatch(fault -> fault.startsWith(stage + ": ")), () -> "No fault in " + stage);
        }
        for (SplitFaults.Kind kind : SplitFaults.Kind.values()) {
            assertTrue(seen.stream().anyMatch(fault -> fault.endsWith(": " + kind)), () -> "No " + kind);
        }
        assertTrue(seen.contains("OUTCOME: CANCELLED"));
    }
}
