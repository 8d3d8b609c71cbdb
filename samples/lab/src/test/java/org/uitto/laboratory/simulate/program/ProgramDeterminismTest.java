package org.uitto.laboratory.simulate.program;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.laboratory.simulate.ClusterPreset;

/** Checks that a seed of the generated programs can be replayed. */
class ProgramDeterminismTest {
    @Tag("thorough")
    @Test
    void aSeedRunsTheSameEachTime() {
        for (ClusterPreset preset : List.of(ClusterPreset.PROGRAMS, ClusterPreset.RELEASES)) {
            assertEquals(preset.run(1).traceHash(), preset.run(1).traceHash());
        }
    }
}
