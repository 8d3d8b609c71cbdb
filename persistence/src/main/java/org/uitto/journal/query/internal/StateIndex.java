package org.uitto.journal.query.internal;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import org.uitto.journal.EncodedEvent;
import org.uitto.journal.JournalAccess;
import org.uitto.journal.segment.SegmentStore;
import org.uitto.journal.segment.WriteOrderScan;

/** Orders the latest revisions of the durable states by their offsets, in memory. The first update reads every state. */
final class StateIndex extends OffsetIndex {
    private final NavigableMap<Long, IndexEntry> byOffset = new ConcurrentSkipListMap<>();
    private final Map<String, Long> offsets = new HashMap<>();

    /** The sum of the indexed revisions; see {@link StateWriter}. */
    private long lastOffset;

    StateIndex(QueryContext context, JournalAccess journal) {
        super(context, journal, StateRecord::isStoredId);
    }

    @Override
    void load(SegmentStore store) {
        lastOffset = 0; // The entries stay for running queries, and the update replaces them.
    }

    @Override
    long add(SegmentStore store, Map<String, WriteOrderScan.Range> ranges) throws IOException {
        store.scan(
                ranges,
                (id, stored, location) ->
                        EncodedEvent.readAll(id, stored.firstSequenceNr(), stored.payload(), state -> {
                            long offset = StateRecord.offsetOf(state);
                            byOffset.put(
                                    offset, new IndexEntry(offset, id, state.sequenceNr(), state.tags(), location));
                            Long previous = offsets.put(id, offset);
                            if (previous != null && previous != offset) {
                                byOffset.remove(previous);
                            }
                        }));
        ranges.values().forEach(range -> lastOffset += range.last() - range.first() + 1);
        return lastOffset;
    }

    @Override
    Feed.Batch<IndexEntry> entries(SegmentStore store, long after, long end, Predicate<IndexEntry> filter) {
        EntryBuffer batch = new EntryBuffer();
        for (IndexEntry entry : byOffset.subMap(after, false, end, true).values()) {
            if (filter.test(entry) && !batch.offer(entry)) {
                return new Feed.Batch<>(batch.entries(), entry.offset() - 1);
            }
        }
        return new Feed.Batch<>(batch.entries(), end);
    }
}
