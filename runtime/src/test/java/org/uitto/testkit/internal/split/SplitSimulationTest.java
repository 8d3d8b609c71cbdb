package org.uitto.testkit.internal.split;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    /**
     * Seeds that have found bugs: voters without the state replaced those that had it (1774, 2107), a proxy backed off from
     * a new group before its cut (2284, 2889, 5212), and a node that was removed while it rejoined missed all later splits (9922).
     */
    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(longs = {1774, 2107, 2284, 2889, 5212, 9922})
    void seedsThatFailedKeepTheInvariants(long seed) {
        assertTrue(run(seed, seed).contains("OUTCOME: DONE"));
    }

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
