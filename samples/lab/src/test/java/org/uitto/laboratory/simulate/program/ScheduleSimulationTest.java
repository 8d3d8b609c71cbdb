package org.uitto.laboratory.simulate.program;

import static org.uitto.laboratory.simulate.program.SharedLogSimulationTest.assertChoices;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.laboratory.simulate.ClusterPreset;

/** Runs programs whose seeds enable the {@link ScheduleChecker}. */
@Tag("thorough")
class ScheduleSimulationTest {
    @Test
    void aCallRunsOnceThroughFaultsAndOperations() {
        Set<String> choices = new TreeSet<>();
        for (long seed : new long[] {3, 8}) {
            choices.addAll(ClusterPreset.SHARED_PROGRAMS.run(seed).faults().keySet());
        }

        assertChoices(choices, "SCHEDULE: RUN", "SCHEDULE: UNSCHEDULED");
    }
}
