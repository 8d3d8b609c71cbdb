package org.uitto.entity.transactions;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class TransactionClientTest {
    @Test
    void aReadThatTimesOutDoesNotClaimThatItMayTakeEffect() {
        Throwable failure = TransactionClient.ofRead(TransactionSender.timedOut(Duration.ofSeconds(3)));

        assertEquals(
                "This call of the transaction had no effect, because one of its reads has failed: "
                        + "The transaction timed out after 3 s",
                failure.getMessage());
    }
}
