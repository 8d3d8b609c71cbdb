package org.uitto.journal.query.internal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.uitto.journal.EncodedEvent;
import org.uitto.journal.JournalAccess;
import org.uitto.journal.segment.Replay;
import org.uitto.journal.segment.SegmentStore;
import org.uitto.journal.segment.StoredEvents;

/** The events of one persistence id, by sequence number. Reads only that id's records, and needs no index. */
record PersistenceIdEventFeed(JournalAccess journal, String persistenceId) implements Feed<LoadedEvent> {
    @Override
    public CompletionStage<Long> end() {
        return journal.store().thenApply(store -> store.highestSequenceNr(persistenceId));
    }

    @Override
    public Batch<LoadedEvent> read(long after, long end) throws IOException {
        SegmentStore store = journal.store().join();
        long from = Math.max(after, store.deletedTo(persistenceId)) + 1;
        List<LoadedEvent> events = new ArrayList<>();
        long bytes = 0;
        try (Replay replay = store.replay(persistenceId, from, end)) {
            for (Optional<StoredEvents> next = replay.next(); next.isPresent(); next = replay.next()) {
                bytes += next.get().payload().remaining();
                for (EncodedEvent event : LoadedEvent.decode(persistenceId, next.get())) {
                    if (event.sequenceNr() >= from && event.sequenceNr() <= end) {
                        events.add(new LoadedEvent(event.sequenceNr(), persistenceId, event));
                    }
                }
                if (events.size() >= BATCH_EVENTS || bytes >= BATCH_BYTES) {
                    return new Batch<>(events, Math.min(end, next.get().lastSequenceNr()));
                }
            }
        }
        return new Batch<>(events, end);
    }

    @Override
    public Runnable subscribe(Runnable listener) {
        return journal.listeners().add(persistenceId, listener);
    }
}
