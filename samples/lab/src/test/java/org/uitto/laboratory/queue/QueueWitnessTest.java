package org.uitto.laboratory.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.uitto.laboratory.queue.QueueChecker.JobId;

class QueueWitnessTest {
    private static final JobId ONE = JobId.of("1-0");
    private static final JobId TWO = JobId.of("1-1");

    private final QueueChecker ledger = new QueueChecker();

    @Test
    void isContentWithWhatWasGivenAgainBeforeItsAcknowledgement() {
        ledger.added(ONE, ledger.lastAdded());
        ledger.delivered(ONE, ledger.lastDelivered());
        ledger.redelivered(ONE, System.nanoTime());
        assertFalse(ledger.isComplete());
        ledger.acknowledged(ONE);

        assertTrue(ledger.isComplete());
        assertEquals(List.of(), ledger.violations(true));
    }

    @Test
    void noticesWhatIsGivenAgainAfterItsAcknowledgement() {
        ledger.delivered(ONE, ledger.lastDelivered());
        long askedBefore = System.nanoTime();
        ledger.acknowledged(ONE);
        ledger.redelivered(ONE, askedBefore); // Both were under way.
        assertEquals(List.of(), ledger.violations(true));

        ledger.redelivered(ONE, System.nanoTime() + 1);

        assertEquals(List.of("entry 1-0 was redelivered after its XACK had succeeded"), ledger.violations(true));
    }

    @Test
    void noticesWhatIsLostOrOutOfOrder() {
        ledger.added(TWO, ledger.lastAdded());
        ledger.added(ONE, ledger.lastAdded());
        ledger.delivered(TWO, ledger.lastDelivered());
        ledger.delivered(ONE, ledger.lastDelivered());
        ledger.delivered(ONE, JobId.NONE);
        ledger.acknowledged(TWO);

        assertEquals(
                List.of(
                        "entry 1-0 was added after 1-1 but does not have a higher id",
                        "entry 1-0 was delivered after 1-1 but does not have a higher id",
                        "entry 1-0 was delivered as new to a second worker",
                        "entry 1-0 was acknowledged to its producer and is lost"),
                ledger.violations(true));
    }
}
