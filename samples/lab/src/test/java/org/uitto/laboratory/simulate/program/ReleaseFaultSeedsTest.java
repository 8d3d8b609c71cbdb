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
    void aRolloutContinuesIfANodeIsKilledDuringItsReadinessCheck() {
        assertTrue(runReleases(2171, 2171).contains("NO_SPLIT: CRASH_OF_ALL"));
    }

    @Tag("thorough")
    @Test
    void aKilledProcessMayHaltAtTheWriteThatItsCrashHasFailed() {
        assertTrue(runReleases(237_607_550, 237_607_550).contains("PLANNED: CRASH"));
    }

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

    @Tag("thorough")
    @Test
    void theMembersOfAnEmptyGroupAreReadyWhenAllHaveRemovedAMigration() {
        assertTrue(runReleases(237_607_762, 237_607_762)
                .containsAll(Set.of("CUT: MEMBERS_OF_NEW_GROUP", "RELEASE: REMOVE_MIGRATION")));
    }

    @Tag("thorough")
    @Test
    void aMigrationIsRemovedAfterFormerMembersHaveDeletedTheirCopies() {
        assertTrue(runReleases(237_607_763, 237_607_763)
                .containsAll(Set.of("NO_SPLIT: MEMBERS_OF_FIRST_GROUP", "RELEASE: REMOVE_MIGRATION")));
    }
}
