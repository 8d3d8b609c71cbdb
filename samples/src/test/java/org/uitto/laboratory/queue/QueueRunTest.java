package org.uitto.laboratory.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.laboratory.internal.run.Run;

@Tag("long")
class QueueRunTest {
    @Test
    void losesAndRepeatsNothingWhenLeadersAreKilled() throws Exception {
        List<String> lines = new ArrayList<>();

        int exitCode =
                Run.execute(QueueRun.newCluster(), lines::add, run -> new QueueRun(run, new QueueRun.Plan(3, 2, 3)));

        assertEquals(0, exitCode, lines::toString);
        assertTrue(lines.getLast().matches("verdict: ok kills=3 .* done=[1-9].*"), lines::toString);
    }
}
