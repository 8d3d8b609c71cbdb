package org.uitto.log.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryMetadata;
import org.uitto.log.GroupIdentity;
import org.uitto.log.Lineage;
import org.uitto.log.LogPosition;

/** Lineages as a replica derives them from the entries that leaders, restores and recoveries write. */
class LineageTest {
    private static final long NOW_MILLIS = 1_700_000_000_000L;
    private static final EntryBatch FIRST_ENTRY =
            new EntryBatch(new LogPosition(1, 1), identity(111).toEntry());
    private static final Lineage ORIGINAL = after(Lineage.UNKNOWN, FIRST_ENTRY);

    private static GroupIdentity identity(int historyId) {
        return new GroupIdentity(historyId - 1);
    }

    private static Lineage after(Lineage before, EntryBatch entry) {
        Lineage[] after = {before};
        entry.payloads()
                .forEach((_, array, offset, length) -> after[0] =
                        LineageFormat.after(before, entry.first(), EntryMetadata.ofBytes(array, offset, length)));
        return after[0];
    }

    private static EntryBatch start(int historyId, long backupIndex, long nowMillis) {
        long term = LogRewriter.termAfter(1, nowMillis);
        return LogRewriter.historyStart(new LogPosition(1, backupIndex), term, identity(historyId), 10, nowMillis)
                .batches()
                .getFirst();
    }

    @Test
    void containsAnAncestorOnlyUpToWhereItWasCut() {
        Lineage restored = after(ORIGINAL, start(222, 8, NOW_MILLIS));

        assertTrue(restored.contains(111, 8));
        assertFalse(restored.contains(111, 9));
        assertTrue(restored.contains(222, 20_000));
        assertFalse(restored.contains(333, 1));
        assertEquals(111, restored.idAt(8));
        assertEquals(222, restored.idAt(9));
    }

    @Test
    void aRecoverySharesOnlyTheEntriesThatWereKnownToBeCommitted() {
        EntryBatch start = LogRewriter.historyStart(new LogPosition(1, 8), 5, 1_000, identity(222), 10, NOW_MILLIS)
                .batches()
                .getFirst();

        Lineage recovered = after(ORIGINAL, start);

        assertTrue(recovered.contains(111, 5));
        assertFalse(recovered.contains(111, 6));
        assertEquals(111, recovered.idAt(5));
        assertEquals(222, recovered.idAt(6));
        assertEquals(OptionalLong.of(5), ORIGINAL.lastSharedIndex(recovered));
    }

    @Test
    void ordersTwoRestoresOfOneBackup() {
        Lineage first = after(ORIGINAL, start(222, 8, NOW_MILLIS));
        Lineage second = after(ORIGINAL, start(333, 8, NOW_MILLIS + 1));

        assertTrue(first.supersedes(ORIGINAL));
        assertTrue(second.supersedes(first));
        assertFalse(first.supersedes(second));
        assertFalse(ORIGINAL.supersedes(first));
        assertEquals(OptionalLong.of(8), second.lastSharedIndex(first));
    }

    @Test
    void restoresOfDifferentBackupsPartAtTheEarlierOne() {
        Lineage first = after(ORIGINAL, start(222, 5, NOW_MILLIS));
        Lineage second = after(ORIGINAL, start(333, 8, NOW_MILLIS + 1));

        assertEquals(OptionalLong.of(5), second.lastSharedIndex(first));
        assertEquals(OptionalLong.of(5), first.lastSharedIndex(second));
    }

    @Test
    void aFreshStartIsUnrelated() {
        Lineage fresh = after(
                Lineage.UNKNOWN,
                new EntryBatch(new LogPosition(7, 1), identity(444).toEntry()));
        Lineage restored = after(fresh, start(555, 8, NOW_MILLIS));

        assertEquals(OptionalLong.empty(), fresh.lastSharedIndex(ORIGINAL));
        assertFalse(restored.supersedes(ORIGINAL));
    }

    @Test
    void aRestoreKeepsTheLineageOfTheInheritedEntries() {
        EntryBatch start = start(222, 8, NOW_MILLIS);

        Lineage inherited = after(after(Lineage.UNKNOWN, LogRewriter.cleaned(FIRST_ENTRY)), LogRewriter.cleaned(start));

        assertEquals(after(ORIGINAL, start), inherited);
    }

    @Test
    void anUnrecordedAncestorMatchesAnyHistoryUpToTheCut() {
        Lineage restored = after(Lineage.UNKNOWN, start(222, 8, NOW_MILLIS));

        assertTrue(restored.contains(111, 8));
        assertFalse(restored.contains(111, 9));
        assertTrue(restored.supersedes(ORIGINAL));
    }

    @Test
    void aRestoreHasAHigherTermEvenIfItsClockIsBehind() {
        assertEquals(NOW_MILLIS + 1_000, LogRewriter.termAfter(NOW_MILLIS, 0));
    }

    @Test
    void keepsABoundedNumberOfHistories() {
        Lineage lineage = ORIGINAL;
        for (int i = 1; i <= 2 * LineageFormat.MAX_HISTORIES; i++) {
            lineage = after(lineage, start(1_000 + i, 100L * i, NOW_MILLIS + i));
        }

        assertEquals(LineageFormat.MAX_HISTORIES, lineage.histories().size());
        assertEquals(1_000 + 2 * LineageFormat.MAX_HISTORIES, lineage.currentId());
        assertEquals(lineage, LineageFormat.ofBytes(LineageFormat.toBytes(lineage)));
        assertThrows(IllegalArgumentException.class, () -> LineageFormat.ofBytes(new byte[5]));
    }
}
