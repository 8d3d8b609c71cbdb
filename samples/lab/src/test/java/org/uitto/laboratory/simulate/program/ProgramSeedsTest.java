package org.uitto.laboratory.simulate.program;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.laboratory.simulate.program.ProgramSimulationTest.run;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the seeds of {@code simulate --programs} that have found a bug. */
class ProgramSeedsTest {
    @Tag("thorough")
    @Test
    void aNewLearnerHasTheOldEventsBeforeItsVotersAreLost() {
        assertTrue(run(152, 152).contains("MIXED: RECOVER"));
    }

    @Tag("thorough")
    @Test
    void oldNodesSendNoDurableMessagesToANewCluster() {
        assertTrue(run(152_007_417, 152_007_417).containsAll(Set.of("NEW_CLUSTER", "PROGRAM: MESSAGES")));
    }

    @Tag("thorough")
    @Test
    void theRejectionOfAStashedCommandThatBreaksAViewMayBeLost() {
        assertTrue(run(196, 196).containsAll(Set.of("PROGRAM: STASH", "PROGRAM: FAILING_VIEW")));
    }
}
