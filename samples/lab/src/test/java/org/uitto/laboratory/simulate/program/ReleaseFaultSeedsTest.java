package org.uitto.laboratory.simulate.program;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.laboratory.simulate.program.ProgramReleasesTest.runReleases;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the seeds of {@code simulate --releases} that have found a bug in a rollout under faults. */
class ReleaseFaultSeedsTest {

    @Tag("thorough")
    @Test
    void aFaultyCanaryThatHasLedStaysUnreadyWhileItsPeersCheckTheNewTerm() {
        Set<String> choices = ProgramSimulationTest.run(207_714_976, 207_714_976);

        assertTrue(choices.contains("RELEASE: BUG"));
        assertFalse(choices.contains("RELEASE: CANARY AWAITS PEERS"));
    }

    @Tag("thorough")
    @Test
    void votersCopyTheStateOfALearnerWithoutPassingTheLeadershipBackAndForth() {
        assertTrue(runReleases(1_200_083, 1_200_083).contains("OPERATION: MOVE"));
    }
}
