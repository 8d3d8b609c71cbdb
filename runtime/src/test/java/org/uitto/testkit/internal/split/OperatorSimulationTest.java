package org.uitto.testkit.internal.split;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.testkit.internal.split.SimulatedOperator.Action;

/** Backups, restores, recoveries, moves and rebuilds keep the invariants. A run throws at its first violation. */
class OperatorSimulationTest {
    private static final int SHORT_SEEDS = 20;

    /** Returns the actions that the seeds have performed. */
    private static Set<String> run(long firstSeed, long lastSeed) {
        Set<String> performed = new TreeSet<>();
        for (long seed = firstSeed; seed <= lastSeed; seed++) {
            performed.addAll(ClusterSimulation.run(seed, ClusterSimulation.Focus.OPERATOR)
                    .faults()
                    .keySet());
        }
        return performed;
    }

    private static Set<String> allActions() {
        return Stream.of(Action.values()).map(Action::name).collect(Collectors.toSet());
    }

    @Test
    void everyActionKeepsTheInvariants() {
        assertEquals(allActions(), run(1, SHORT_SEEDS));
    }

    /** Later seeds that notice a mutation. In seed 38 the survivor of a recovery has entries that the lost history replaced. */
    @ParameterizedTest
    @ValueSource(longs = {38, 46, 52})
    void aSeedThatFoundAFaultKeepsTheInvariants(long seed) {
        assertTrue(ClusterSimulation.run(seed, ClusterSimulation.Focus.OPERATOR).operationCount() > 0);
    }

    @Tag("long")
    @Test
    void moreSeedsKeepTheInvariants() {
        assertEquals(allActions(), run(SHORT_SEEDS + 1, 100));
    }

    @Test
    void aSeedRunsTheSameEachTime() {
        for (long seed = 1; seed <= 3; seed++) {
            assertEquals(
                    ClusterSimulation.run(seed, ClusterSimulation.Focus.OPERATOR)
                            .traceHash(),
                    ClusterSimulation.run(seed, ClusterSimulation.Focus.OPERATOR)
                            .traceHash(),
                    "seed " + seed);
        }
    }
}
