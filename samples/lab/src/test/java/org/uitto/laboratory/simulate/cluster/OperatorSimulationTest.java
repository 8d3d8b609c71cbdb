package org.uitto.laboratory.simulate.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.uitto.internal.testing.Seeds;
import org.uitto.laboratory.simulate.ClusterPreset;
import org.uitto.laboratory.simulate.SeedSearch;
import org.uitto.laboratory.simulate.cluster.MixedOperations.Step;

/** Backups, restores, recoveries, moves and rebuilds keep the invariants. A run throws at its first violation. */
class OperatorSimulationTest {

    /** Returns the actions that the seeds have performed. */
    private static Set<String> run(long firstSeed, long lastSeed) {
        Set<String> performed = new TreeSet<>();
        for (long seed = firstSeed; seed <= lastSeed; seed++) {
            performed.addAll(ClusterPreset.OPERATORS.run(seed).faults().keySet());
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
    @ParameterizedTest
    @EnumSource(names = "OLD_NODES_RETURN", mode = EnumSource.Mode.EXCLUDE)
    void keepsTheInvariantsAfter(OperatorAction action) {
        assertTrue(LongStream.rangeClosed(1, 10)
                .anyMatch(attempt -> performs(100L * action.name().length() + attempt, action)));
    }

    /** A seed skips an action that needs another number of members. */
    private static boolean performs(long seed, OperatorAction action) {
        return ClusterPreset.OPERATORS
                .run(seed, List.of(), 1, operator -> operator.perform(action))
                .faults()
                .containsKey(action.name());
    }

    @Tag("long")
    @Test
    void automaticRepairRegainsFullReplicationInManySeeds() {
        assertTrue(LongStream.rangeClosed(1, 100)
                        .map(Seeds::at)
                        .filter(seed -> performs(seed, OperatorAction.AUTOMATIC_REPAIR))
                        .count()
                > 50);
    }

    @Tag("thorough")
    @Test
    void aGrownClusterIsSplitErasedAndRecovered() {
        ClusterPreset.OPERATORS.run(
                1,
                List.of(),
                1,
                operator -> operator.mix(List.of(Step.BALANCE, Step.ERASE, Step.LEARNER, Step.SPLIT, Step.RECOVER)));
    }

    @Tag("long")
    @Test
    void moreSeedsKeepTheInvariants() {
        run(25, 25); // The seed of a past fault.
        SeedSearch.run(1, 100, seed -> run(seed, seed), performed -> assertEquals(allActions(), performed));
    }

    @Tag("thorough")
    @Test
    void aSeedRunsTheSameEachTime() {
        assertEquals(
                ClusterPreset.OPERATORS.run(1).traceHash(),
                ClusterPreset.OPERATORS.run(1).traceHash());
    }
}
