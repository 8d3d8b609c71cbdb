package org.uitto.laboratory.simulate.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.laboratory.simulate.ClusterPreset;
import org.uitto.laboratory.simulate.cluster.MixedOperations.Step;

/** Backups, restores, recoveries, moves and rebuilds keep the invariants. A run throws at its first violation. */
class OperatorSimulationTest {

    /** Returns the actions that the seeds have performed. */
    private static Set<String> run(long firstSeed, long lastSeed) {
        Set<String> performed = new TreeSet<>();
        for (long seed = firstSeed; seed <= lastSeed; seed++) {
            performed.addAll(ClusterPreset.OPERATORS.run(seed)
                    .faults()
                    .keySet());
        }
        performed.retainAll(allActions());
        return performed;
    }

    private static Set<String> allActions() {
        return Stream.concat(
                        Stream.of(OperatorAction.values()).map(OperatorAction::name),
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
        ClusterPreset.OPERATORS.run(1, List.of(), 1, operator -> operator.mix(List.of(Step.BALANCE, Step.ERASE, Step.LEARNER, Step.SPLIT, Step.RECOVER)));
    }


    @Tag("long")
    @Test
    void moreSeedsKeepTheInvariants() {
        assertEquals(allActions(), run(1, 300));
    }

    @Tag("thorough")
    @Test
    void aSeedRunsTheSameEachTime() {
        for (long seed = 1; seed <= 3; seed++) {
            assertEquals(
                    ClusterPreset.OPERATORS.run(seed)
                            .traceHash(),
                    ClusterPreset.OPERATORS.run(seed)
                            .traceHash(),
                    "seed " + seed);
        }
    }
}
