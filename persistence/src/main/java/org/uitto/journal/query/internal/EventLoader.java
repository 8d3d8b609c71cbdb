package org.uitto.journal.query.internal;

import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.uitto.journal.EncodedEvent;
import org.uitto.journal.segment.RecordReader;
import org.uitto.journal.segment.Replay;
import org.uitto.journal.segment.SegmentStore;
import org.uitto.journal.segment.StoredEvents;

/** Reads the events of a batch of index entries: from their indexed locations, or with a replay if they have moved. */
final class EventLoader {
    private final SegmentStore store;
    private final List<IndexEntry> entries;

    /** The event of each entry; null until it is found. */
    private final LoadedEvent[] loaded;

    private EventLoader(SegmentStore store, List<IndexEntry> entries) {
        this.store = store;
        this.entries = entries;
        this.loaded = new LoadedEvent[entries.size()];
    }

    /** Returns the events of {@code entries} that are not deleted, in the same order. Blocks. */
    static List<LoadedEvent> load(SegmentStore store, List<IndexEntry> entries) throws IOException {
        EventLoader loader = new EventLoader(
                store, entries.stream().filter(entry -> isLive(store, entry)).toList());
        loader.readInPlace();
        loader.replayMoved();
        return Arrays.stream(loader.loaded).filter(Objects::nonNull).toList();
    }

    static boolean isLive(SegmentStore store, IndexEntry entry) {
        return entry.sequenceNr() > store.deletedTo(entry.persistenceId());
    }

    private void readInPlace() throws IOException {
        try (RecordReader reader =
                store.reader(entries.stream().map(IndexEntry::location).toList())) {
            List<EncodedEvent> write = List.of();
            int next = 0;
            for (int index = 0; index < entries.size(); index++) {
                IndexEntry entry = entries.get(index);
                if (index == 0 || !entry.isInWriteOf(entries.get(index - 1))) {
                    write = reader.read(index, entry.persistenceId())
                            .map(stored -> LoadedEvent.decode(entry.persistenceId(), stored))
                            .orElse(List.of());
                    next = 0;
                }
                while (next < write.size() && write.get(next).sequenceNr() < entry.sequenceNr()) {
                    next++;
                }
                if (next < write.size() && write.get(next).sequenceNr() == entry.sequenceNr()) {
                    found(index, write.get(next));
                }
            }
        }
    }

    private void replayMoved() throws IOException {
        Map<String, NavigableMap<Long, Integer>> moved = new HashMap<>();
        for (int index = 0; index < entries.size(); index++) {
            IndexEntry entry = entries.get(index);
            if (loaded[index] == null) {
                moved.computeIfAbsent(entry.persistenceId(), _ -> new TreeMap<>())
                        .put(entry.sequenceNr(), index);
            }
        }
        for (Map.Entry<String, NavigableMap<Long, Integer>> each : moved.entrySet()) {
            replay(each.getKey(), each.getValue());
        }
    }

    /** @param indexes the index of the entry for each sequence number */
    private void replay(String persistenceId, NavigableMap<Long, Integer> indexes) throws IOException {
        try (Replay replay = store.replay(persistenceId, indexes.firstKey(), indexes.lastKey())) {
            for (Optional<StoredEvents> next = replay.next(); next.isPresent(); next = replay.next()) {
                for (EncodedEvent event : LoadedEvent.decode(persistenceId, next.get())) {
                    Integer index = indexes.get(event.sequenceNr());
                    if (index != null) {
                        found(index, event);
                    }
                }
            }
        }
    }

    private void found(int index, EncodedEvent event) {
        IndexEntry entry = entries.get(index);
        loaded[index] = new LoadedEvent(entry.offset(), entry.persistenceId(), event);
    }
}
