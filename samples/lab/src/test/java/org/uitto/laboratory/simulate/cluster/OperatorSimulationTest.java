package org.uitto.laboratory.simulate.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.laboratory.simulate.cluster.MixedOperations.Step;
import org.uitto.laboratory.simulate.cluster.SimulatedOperator.Action;

/** Backups, restores, recoveries, moves and rebuilds keep the invariants. A run throws at its first violation. */
class OperatorSimulationTest {

    /** Returns the actions that the seeds have performed. */
    private static Set<String> run(long firstSeed, long lastSeed) {
        Set<String> performed = new TreeSet<>();
        for (long seed = firstSeed; seed <= lastSeed; seed++) {
            performed.addAll(ClusterSimulation.run(seed, ClusterSimulation.Focus.OPERATOR)
                    .faults()
                    .keySet());
        }
        performed.retainAll(allActions());
        return performed;
    }

    private static Set<String> allActions() {
        return Stream.concat(
                        Stream.of(Action.values()).map(Action::name),
                        Stream.of(Step.values()).map(step -> "MIXED: " + step))
                .collect(Collectors.toSet());
    }

    @Tag("thorough")
    @Test
    void everyActionKeepsTheInvariants() {
        Set<String> performed = new TreeSet<>();
        for (long seed = 1; seed <= 40 && !performed.equals(allActions()); seed++) {
            performed.addAll(run(seed, seed));
        }
        assertEquals(allActions(), performed);
    }

    @Tag("thorough")
    @Test
    void aGrownClusterIsSplitErasedAndRecovered() {
        ClusterSimulation.run(
                1, operator -> operator.mix(List.of(Step.BALANCE, Step.ERASE, Step.LEARNER, Step.SPLIT, Step.RECOVER)));
    }

    /**
     * 400, 565 and 652: a recovery fences off a non-member. 435: an empty initial member gets its first entries while the others ask it to confirm their
     * first start. 570: an incremental backup follows a restore that has undone a split.
     */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(longs = {400, 435, 565, 570, 652})
    void rareSequencesKeepTheInvariants(long seed) {
        ClusterSimulation.run(seed, ClusterSimulation.Focus.OPERATOR);
    }

    @Tag("long")
    @Test
    void moreSeedsKeepTheInvariants() {
        assertEquals(allActions(), run(1, 100));
    }

    @Tag("thorough")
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
