package org.uitto.laboratory.simulate.program;

import static org.uitto.laboratory.simulate.program.SharedLogSimulationTest.assertChoices;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.laboratory.simulate.ClusterPreset;
import org.uitto.laboratory.simulate.SeedSearch;
import org.uitto.laboratory.simulate.cluster.Operation;
import org.uitto.laboratory.simulate.cluster.OperatorAction;
import org.uitto.testkit.SeededRandom;

/** Runs generated programs while their type moves out of a shared log and into it. */
class TypeMoveSimulationTest {
    /** Moves the type out, in and out again, with an action of the operator after each move. */
    private static Set<String> runMoves(long seed) {
        List<OperatorAction> others = List.of(
                OperatorAction.RESTORE,
                OperatorAction.ERASE,
                OperatorAction.LOST_DISK,
                OperatorAction.MOVE,
                OperatorAction.RECOVER);
        SeededRandom random = SeededRandom.named(seed, "actions between moves");
        return ClusterPreset.SHARED_PROGRAMS
                .run(seed, List.of(Operation.REBUILD), 3, operator -> {
                    operator.moveType();
                    operator.perform(others.get(random.below(others.size())));
                })
                .faults()
                .keySet();
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void aProgramMatchesTheModelWhileItsTypeMoves(long seed) {
        assertChoices(runMoves(seed), "MOVE TYPE: OUT", "MOVE TYPE: IN");
    }

    @Tag("long")
    @Test
    void aSearchOfMovesMatchesTheModel() {
        SeedSearch.run(
                1,
                Long.getLong("uitto.simulation.move-seeds", 30),
                TypeMoveSimulationTest::runMoves,
                choices -> assertChoices(
                        choices,
                        "MOVE TYPE: FAULT IN CUTTING",
                        "TRANSACTION: AFTER A MOVE",
                        "TRANSACTION: OUTSIDE THE LOG",
                        "PROCEDURE: AFTER A MOVE",
                        "PROCEDURE: OUTSIDE THE LOG",
                        "RESTORE",
                        "ERASE"));
    }
}
