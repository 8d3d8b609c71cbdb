package org.uitto.laboratory.bank;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** The verdict is ok only if it is. */
class BooksTest {
    private final BankResults books = new BankResults(2, line -> {});

    @Test
    void moneyThatWasMissingOnceIsNotForgotten() {
        books.counted(List.of(900L, 1_000L));
        books.counted(List.of(900L, 1_100L));

        assertFalse(books.isOk());
        assertTrue(books.verdict().contains("audit 1 found a total of 1900, but 2000 were deposited"), books::verdict);
    }

    @Test
    void noAccountMayBeOverdrawn() {
        books.counted(List.of(-1L, 2_001L));

        assertFalse(books.isOk());
    }

    @Test
    void aCommandMayFailWhileLeadersAreKilledAndNotWhileReplicasMove() {
        books.counted(List.of(900L, 1_100L));
        books.failed(new TimeoutException());
        assertTrue(books.isOk(), books::verdict);

        books.enterPhase(BankResults.Phase.MOVES);
        books.failed(new TimeoutException());

        assertFalse(books.isOk());
    }

    @Test
    void nothingIsShownByNoCount() {
        assertFalse(books.isOk());
    }
}
