package org.uitto.laboratory.simulate.cluster;

import java.util.Arrays;
import org.uitto.testkit.World;

/** Fails a run when an invariant does not hold. It does not throw, because the code under test might catch that. */
record Violations(World world) {

    void require(boolean holds, String violation, Object... details) {
        if (!holds) {
            world.fail(new AssertionError("Invariant violated: " + violation + ": " + Arrays.asList(details)));
        }
    }
}
