package org.uitto.laboratory.simulate.program;

import static org.uitto.laboratory.simulate.program.SharedLogSimulationTest.assertChoices;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.laboratory.simulate.ClusterPreset;

/** Runs programs whose seeds enable the {@link LiveQueryChecker}. */
@Tag("thorough")
class LiveQueryModelTest {
    @Test
    void streamsEndAtTheResultOfARead() {
        assertChoices(ClusterPreset.SHARED_PROGRAMS.run(11).faults().keySet(), "LIVE: CHANGED");
        assertChoices(ClusterPreset.SHARED_RELEASES.run(11).faults().keySet(), "LIVE: CHANGED");
    }
}
