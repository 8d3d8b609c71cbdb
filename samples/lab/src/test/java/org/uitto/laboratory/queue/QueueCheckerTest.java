package org.uitto.laboratory.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.uitto.laboratory.queue.QueueChecker.JobId;

class QueueCheckerTest {
    private static final JobId ONE = JobId.of("1-0");
    private static final JobId TWO = JobId.of("1-1");

    private final QueueChecker checker = new QueueChecker();

    @Test
    void acceptsRedeliveryBeforeAcknowledgement() {
        checker.added(ONE, checker.lastAdded());
        checker.delivered(ONE, checker.lastDelivered());
        checker.redelivered(ONE, System.nanoTime());
        assertFalse(checker.isComplete());
        checker.acknowledged(ONE);

        assertTrue(checker.isComplete());
        assertEquals(List.of(), checker.violations(true));
    }

    @Test
    void detectsRedeliveryAfterAcknowledgement() {
        checker.delivered(ONE, checker.lastDelivered());
        long askedBefore = System.nanoTime();
        checker.acknowledged(ONE);
        checker.redelivered(ONE, askedBefore); // Both requests were in flight concurrently.
        assertEquals(List.of(), checker.violations(true));

        checker.redelivered(ONE, System.nanoTime() + 1);

        assertEquals(List.of("entry 1-0 was redelivered after its XACK had succeeded"), checker.violations(true));
    }

    @Test
    void detectsLostAndReorderedEntries() {
        checker.added(TWO, checker.lastAdded());
        checker.added(ONE, checker.lastAdded());
        checker.delivered(TWO, checker.lastDelivered());
        checker.delivered(ONE, checker.lastDelivered());
        checker.delivered(ONE, JobId.NONE);
        checker.acknowledged(TWO);

        assertEquals(
                List.of(
                        "entry 1-0 was added after 1-1 but does not have a higher id",
                        "entry 1-0 was delivered after 1-1 but does not have a higher id",
                        "entry 1-0 was delivered as new to a second worker",
                        "entry 1-0 was acknowledged to its producer and is lost"),
                checker.violations(true));
    }
}
