package org.uitto.laboratory.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class QueueRunTest {
    @Test
    void losesAndRepeatsNothingWhenLeadersAreKilled() throws Exception {
        try (QueueRun run = new QueueRun(new QueueRun.Plan(3, 2, 3), line -> {})) {
            QueueRun.Outcome outcome = run.run();

            assertEquals(List.of(), outcome.violations());
            assertEquals(3, outcome.failovers().size());
            assertTrue(outcome.checker().done() > 0, outcome::toString);
        }
    }
}
