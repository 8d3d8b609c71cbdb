package org.uitto.laboratory.simulate.program;

import static org.uitto.laboratory.simulate.program.SharedLogSimulationTest.assertChoices;

import org.uitto.laboratory.simulate.ClusterPreset;
import org.uitto.testkit.internal.world.World;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs programs whose seeds enable the {@link ScheduleChecker}. */
@Tag("thorough")
class ScheduleSimulationTest {
    @Test
    void aCallRunsOnceThroughFaultsAndOperations() {
        Set<String> choices = new TreeSet<>();
        for (long seed = 1; seed <= 16; seed++) {
            if (World.ofSeed(seed).random("scheduled calls").chance(0.4)) {
                var own = ClusterPreset.SHARED_PROGRAMS.run(seed).faults().keySet();
                System.out.println("SEED " + seed + " " + own.stream().filter(k -> k.startsWith("SCHED") || k.startsWith("OPERATION") || !k.contains(":")).toList());
                choices.addAll(own);
            }
        }

        assertChoices(choices, "SCHEDULE: RUN", "SCHEDULE: UNSCHEDULED");
    }
}
