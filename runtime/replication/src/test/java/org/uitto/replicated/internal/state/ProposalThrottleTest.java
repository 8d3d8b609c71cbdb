package org.uitto.replicated.internal.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.uitto.replicated.internal.state.ProposalThrottle.Due;

class ProposalThrottleTest {
    private long nowMillis;
    private final ProposalThrottle throttle = new ProposalThrottle(() -> nowMillis);

    private void commitsTake(long... millis) {
        for (long each : millis) {
            throttle.onAdded(1);
            throttle.onProposed();
            nowMillis += each;
            throttle.onCommitted();
        }
    }

    private Due dueAfterAdding(int lengthBytes) {
        throttle.onAdded(lengthBytes);
        return throttle.due();
    }

    @Test
    void aDistantGroupKeepsItsPipeliningEvenAfterTheClockWasSetBack() {
        commitsTake(80, -5_000, 120);

        assertEquals(Due.NOW, dueAfterAdding(1));
        throttle.onProposed();
        assertEquals(Due.NOW, dueAfterAdding(1));
    }

    @Test
    void entriesWaitForTheEarlierCommandsWhileCommitsAreSlow() {
        commitsTake(2, 20);

        assertEquals(Due.AFTER_MAILBOX, dueAfterAdding(1));
        throttle.onProposed();
        assertEquals(Due.AFTER_COMMIT, dueAfterAdding(1));
        nowMillis += 20;
        throttle.onCommitted();
        assertEquals(Due.AFTER_MAILBOX, throttle.due());
    }

    @Test
    void oneFastCommitEndsTheWaiting() {
        commitsTake(2, 20, 3);

        assertEquals(Due.NOW, dueAfterAdding(1));
    }

    @Test
    void aFullProposalDoesNotWait() {
        commitsTake(2, 20);

        assertEquals(Due.NOW, dueAfterAdding(ProposalThrottle.FULL_BYTES));
        throttle.onProposed();
        for (int i = 1; i < ProposalThrottle.FULL_COUNT; i++) {
            assertEquals(Due.AFTER_COMMIT, dueAfterAdding(1));
        }
        assertEquals(Due.NOW, dueAfterAdding(1));
    }
}
