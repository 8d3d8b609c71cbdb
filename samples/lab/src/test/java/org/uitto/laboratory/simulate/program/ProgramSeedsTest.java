package org.uitto.laboratory.simulate.program;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.laboratory.simulate.program.ProgramSimulationTest.run;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the seeds of {@code simulate --programs} that have found a bug. */
class ProgramSeedsTest {
    @Tag("thorough")
    @Test
    void aNewLearnerHasTheOldEventsBeforeItsVotersAreLost() {
        assertTrue(run(152, 152).contains("MIXED: RECOVER"));
    }
}
