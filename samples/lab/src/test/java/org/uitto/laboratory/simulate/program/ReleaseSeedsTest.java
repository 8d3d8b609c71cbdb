package org.uitto.laboratory.simulate.program;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.laboratory.simulate.program.ProgramReleasesTest.runReleases;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the seeds of {@code simulate --releases} that have found a bug in a change of classes. */
class ReleaseSeedsTest {

    @Tag("thorough")
    @Test
    void oneReleaseRemovesAFieldOfDurableStates() {
        assertTrue(runReleases(27, 27).contains("RELEASE: OMIT_ANNOUNCEMENT"));
    }

    @Tag("thorough")
    @Test
    void theRollbackOfAMigrationOfDurableStatesKeepsItsVersion() {
        assertTrue(runReleases(30, 30).contains("RELEASE: KEEP_VERSION"));
    }

    @Tag("thorough")
    @Test
    void aRefusedCanaryFailsNoRead() {
        assertTrue(runReleases(1099, 1099).contains("RELEASE: SKIPPED MIGRATION"));
    }
}
