package org.uitto.laboratory.bank;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class BankResultsTest {
    private final BankResults results = new BankResults(2, _ -> {});

    @Test
    void oneFailedAuditFailsTheRun() {
        results.counted(List.of(900L, 1_000L));
        results.counted(List.of(900L, 1_100L));

        assertFalse(results.verdict().isOk());
        assertTrue(
                results.verdict().toString().contains("audit 1 found a total of 1900, but 2000 were deposited"),
                results.verdict()::toString);
    }

    @Test
    void noAccountMayBeOverdrawn() {
        results.counted(List.of(-1L, 2_001L));

        assertFalse(results.verdict().isOk());
    }

    @Test
    void toleratesFailedCommandsDuringKillsButNotDuringMoves() {
        results.counted(List.of(900L, 1_100L));
        results.failed(new TimeoutException());
        assertTrue(results.verdict().isOk(), results.verdict()::toString);

        results.enterPhase(BankResults.Phase.MOVES);
        results.failed(new TimeoutException());

        assertFalse(results.verdict().isOk());
    }

    @Test
    void aRunWithoutAnAuditFails() {
        assertFalse(results.verdict().isOk());
    }
}
