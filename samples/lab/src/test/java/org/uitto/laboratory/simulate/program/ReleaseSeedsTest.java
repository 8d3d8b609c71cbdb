package org.uitto.laboratory.simulate.program;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.laboratory.simulate.program.ProgramReleasesTest.JACKSON_SEED;
import static org.uitto.laboratory.simulate.program.ProgramReleasesTest.runReleases;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the seeds of {@code simulate --releases} that have found a bug in a change of classes. */
class ReleaseSeedsTest {
    @Tag("thorough")
    @Test
    void oldEventsAreReadByTheReleaseBeforeAJacksonMigration() {
        assertTrue(
                runReleases(JACKSON_SEED, JACKSON_SEED).containsAll(Set.of("RELEASE: FILL_FIELD", "PROGRAM: JACKSON")));
    }

    @Tag("thorough")
    @Test
    void theRejectionOfAStashedDuplicateMayBeLost() {
        assertTrue(runReleases(1135, 1135).containsAll(Set.of("PROGRAM: STASH", "UNIQUE: DUPLICATE")));
    }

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
