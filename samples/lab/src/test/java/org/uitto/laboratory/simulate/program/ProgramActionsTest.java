package org.uitto.laboratory.simulate.program;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.uitto.laboratory.simulate.ClusterPreset;
import org.uitto.laboratory.simulate.cluster.Operation;
import org.uitto.laboratory.simulate.cluster.OperatorAction;

/** Runs generated programs with each major action of the operator. */
class ProgramActionsTest {
    @Tag("thorough")
    @ParameterizedTest
    @EnumSource(names = {"RESTORE", "RECOVER", "MOVE", "LOST_DISK", "AUTOMATIC_REPAIR"})
    void aProgramMatchesTheModelAfter(OperatorAction action) {
        // A seed skips an action that needs another number of members.
        assertTrue(LongStream.range(0, 5)
                .anyMatch(attempt -> ClusterPreset.PROGRAMS
                        .run(
                                100L * action.name().length() + attempt + 1,
                                List.of(Operation.BACKUP),
                                1,
                                operator -> operator.perform(action))
                        .faults()
                        .containsKey(action.name())));
    }

    @Tag("thorough")
    @Test
    void aProgramMatchesTheModelAcrossAnUpgradeAndARelease() {
        for (long seed = 1; seed <= 4; seed++) {
            var report = ClusterPreset.PROGRAMS.run(seed, List.of(Operation.UPGRADE, Operation.UPDATE), 0, _ -> {});

            assertTrue(report.faults().containsKey("OPERATION: UPGRADE"), report.faults()::toString);
        }
    }
}
