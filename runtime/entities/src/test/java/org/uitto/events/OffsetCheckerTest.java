package org.uitto.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.replicated.internal.Lineages.ORIGINAL;
import static org.uitto.replicated.internal.Lineages.RESTORED;
import static org.uitto.replicated.internal.Lineages.RESTORED_AGAIN;
import static org.uitto.replicated.internal.Lineages.UNRELATED;

import java.util.Collections;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.log.Lineage;

/** Tests the validation of offsets against the history that a stream's pages come from. */
class OffsetCheckerTest {
    private static OffsetChecker after(String offset) {
        return new OffsetChecker("group", EventOffset.parse(offset));
    }

    private static Optional<String> lastShared(OffsetChecker checker, Lineage lineage) {
        return assertThrows(HistoryDivergedException.class, () -> checker.enter(lineage, 1))
                .lastShared()
                .map(EventOffset::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "100:111", "100", "160", "160.2:222"})
    void acceptsAnOffsetThatMayBeInTheHistory(String offset) {
        assertEquals(200, after(offset).enter(RESTORED, 200));
    }

    @ParameterizedTest
    @ValueSource(strings = {"101:111", "90000:111", "101", "150"})
    void refusesAnOffsetLostInTheRestore(String offset) {
        assertEquals(Optional.of("100:111"), lastShared(after(offset), RESTORED));
    }

    @Test
    void refusesAnOffsetOfAnUnrelatedHistory() {
        assertEquals(Optional.empty(), lastShared(after("5:111"), UNRELATED));
        assertEquals(Optional.empty(), lastShared(after("160:222"), RESTORED_AGAIN));
    }

    @Test
    void aRunningStreamFindsWhereTwoRestoresDiverge() {
        OffsetChecker checker = after("0");
        checker.enter(RESTORED, 1);
        assertEquals("160:222", checker.emitted(160, 0).toString());

        assertEquals(Optional.of("100:111"), lastShared(checker, RESTORED_AGAIN));
    }

    @Test
    void aStreamRewindsIfTheLostEntriesHadNoEvents() {
        OffsetChecker checker = after("0");
        checker.enter(ORIGINAL, 1);
        checker.emitted(90, 0);

        assertEquals(101, checker.enter(RESTORED, 500));
    }

    @Test
    void neverOffersASkippedIndexAsTheOldestOffset() {
        OffsetChecker checker = after("0");
        checker.enter(RESTORED, 1);

        assertEquals("151:222", checker.at(120).toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"4711:830271645", "4711.2:5", "4711:300:7/4711.2:8/0"})
    void theTextKeepsTheHistories(String text) {
        assertEquals(text, EventOffset.parse(text).toString());
    }

    @Test
    void theHistoryChangesNeitherEqualityNorOrder() {
        assertEquals(EventOffset.parse("7:3/7"), EventOffset.parse("7:3:111/7:222"));
        assertEquals(0, EventOffset.parse("7:3/7").compareTo(EventOffset.parse("7:3:111/7:222")));
    }

    @ParameterizedTest
    @ValueSource(ints = {12, 13, 24})
    void historiesDoNotOutgrowTheColumnOfAProjection(int groupCount) {
        EventOffset one = EventOffset.parse("999999999:999999999");

        assertTrue(
                one.withGroups(Collections.nCopies(groupCount, one)).toString().length() <= 255);
    }
}
