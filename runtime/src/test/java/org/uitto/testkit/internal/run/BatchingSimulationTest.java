package org.uitto.testkit.internal.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the Raft simulation at protocol version 3, whose messages travel in batches. A run throws at a violation. */
class BatchingSimulationTest {
    private static void run(long firstSeed, long lastSeed) {
        int sharedBatches = LongStream.rangeClosed(firstSeed, lastSeed)
                .mapToInt(RaftRun::runUpgraded)
                .sum();

        assertTrue(sharedBatches > 0, "no batch had several messages");
    }

    @Tag("thorough")
    @Test
    void keepsTheInvariants() {
        run(1, 10);
        assertEquals(RaftRun.runUpgraded(1), RaftRun.runUpgraded(1));
    }

    @Tag("long")
    @Test
    void moreSeedsKeepTheInvariants() {
        run(11, Long.getLong("uitto.last-seed", 100));
    }
}
