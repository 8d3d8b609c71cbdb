package org.uitto.log.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogPosition;
import org.uitto.log.Payloads;

/** Tests the terms and indexes of a group that starts from the log of another. */
class LogRewriterTest {
    private static final byte[] EVENT = {1};

    @Test
    void skipsTermsAndIndexesTheFormerGroupMayHaveUsed() {
        InMemoryLog log = new InMemoryLog();
        EntryBatch before = new EntryBatch(new LogPosition(2, 1), Payloads.single(EntryKind.EVENTS, EVENT));
        log.apply(new EntriesAppended(LogPosition.ZERO, List.of(before)));

        long term = LogRewriter.termAfter(log.last().term(), 1_700_000_000_000L);
        EntriesAppended skipped = LogRewriter.noOps(log.last(), term, 25_001);
        log.apply(skipped);

        assertEquals(new LogPosition(term, 25_002), log.last());
        assertTrue(term >= 1_000_000);
        assertEquals(
                25_001,
                log.read(2, log.last().index(), Long.MAX_VALUE).stream()
                        .mapToInt(batch -> batch.payloads().count())
                        .sum());
    }

    @Test
    void skipsAsManyIndexesAsTheLogHasWithinBounds() {
        assertEquals(10_000, LogRewriter.indexesToSkip(new LogPosition(1, 3)));
        assertEquals(70_000, LogRewriter.indexesToSkip(new LogPosition(1, 70_000)));
        assertEquals(1_000_000, LogRewriter.indexesToSkip(new LogPosition(1, 1L << 40)));
    }
}
