package org.uitto.journal.query.internal;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.journal.EncodedEvent;
import org.uitto.journal.JournalAccess;
import org.uitto.journal.ReservedIds;
import org.uitto.journal.segment.JournalFullException;
import org.uitto.journal.segment.Replay;
import org.uitto.journal.segment.SegmentStore;
import org.uitto.journal.segment.StoredEvents;
import org.uitto.journal.segment.WriteOrderScan;

/**
 * Assigns offsets to the application's events, and stores them in the journal as {@link IndexPage}s before any query sees
 * them.
 *
 * <p>When most entries belong to deleted events, the others are copied, with their offsets, to a new <em>generation</em>:
 * another persistence id. The old generation is deleted afterwards, so the oldest one that has records is always complete.
 */
final class EventIndex extends OffsetIndex {
    private static final Logger LOG = LoggerFactory.getLogger(EventIndex.class);

    /** The minimum number of new entries between two checks whether to compact. */
    static final int MIN_CHECK_INTERVAL_ENTRIES = 10_000;

    /** The number of pages after which a batch ends, even if no entry has passed the filter. */
    private static final int BATCH_PAGES = 4096;

    /** The serializer with which Uitto 0.1 would have stored an event inside its {@code Tagged} wrapper. */
    private final OptionalInt wrapperSerializer;

    /** The current generation. It changes before the previous one is deleted. */
    private volatile String indexId = "";

    private long lastGeneration;
    private long lastOffset;
    private long entryCount;
    private long nextCheckEntryCount;

    EventIndex(QueryContext context, JournalAccess journal, OptionalInt wrapperSerializer) {
        super(context, journal, ReservedIds::isApplicationEvents);
        this.wrapperSerializer = wrapperSerializer;
    }

    @Override
    void load(SegmentStore store) throws IOException {
        TreeMap<Long, String> live = new TreeMap<>();
        lastOffset = 0;
        store.forEachPersistenceId((id, highest) -> {
            if (id.startsWith(ReservedIds.INDEX)) {
                long generation = Long.parseLong(id.substring(ReservedIds.INDEX.length()));
                lastGeneration = Math.max(lastGeneration, generation);
                lastOffset = Math.max(lastOffset, highest); // Also of deleted ones: no offset is ever reused.
                if (store.deletedTo(id) < highest) {
                    live.put(generation, id);
                }
            }
        });
        indexId = live.isEmpty() ? nextGeneration() : live.pollFirstEntry().getValue();
        live.values().forEach(this::delete);
        entryCount = 0;
        nextCheckEntryCount = MIN_CHECK_INTERVAL_ENTRIES;
        forEachEntry(store, entry -> {
            indexedTo.put(entry.persistenceId(), entry.sequenceNr());
            entryCount++;
        });
    }

    private String nextGeneration() {
        return ReservedIds.INDEX + ++lastGeneration;
    }

    private void delete(String generation) {
        journal.run(store -> store.delete(generation, Long.MAX_VALUE)).join();
    }

    private void forEachEntry(SegmentStore store, Consumer<IndexEntry> consumer) throws IOException {
        try (Replay replay = store.replay(indexId, 1, Long.MAX_VALUE)) {
            for (Optional<StoredEvents> page = replay.next(); page.isPresent(); page = replay.next()) {
                IndexPage.decode(indexId, page.get()).forEach(consumer);
            }
        }
    }

    @Override
    long add(SegmentStore store, Map<String, WriteOrderScan.Range> ranges) throws IOException {
        IndexWriter writer = new IndexWriter(journal, indexId);
        store.scan(
                ranges,
                (id, stored, location) -> EncodedEvent.readAll(
                        id,
                        stored.firstSequenceNr(),
                        stored.payload(),
                        event -> writer.add(
                                new IndexEntry(++lastOffset, id, event.sequenceNr(), tagsOf(id, event), location))));
        entryCount += writer.finish();
        if (entryCount >= nextCheckEntryCount) {
            compactIfDue(store);
            nextCheckEntryCount = entryCount + Math.max(MIN_CHECK_INTERVAL_ENTRIES, indexedTo.size());
        }
        return lastOffset;
    }

    private Set<String> tagsOf(String persistenceId, EncodedEvent event) {
        if (!event.tags().isEmpty()
                || wrapperSerializer.isEmpty()
                || wrapperSerializer.getAsInt() != event.payload().serializerId()) {
            return event.tags();
        }
        try {
            return journal.wrapperTags(event);
        } catch (Throwable thrown) {
            LOG.warn(
                    "Event {} of persistence id \"{}\" cannot be deserialized, and is indexed without tags: {}",
                    event.sequenceNr(),
                    persistenceId,
                    ApplicationExceptionPolicy.describe(thrown));
            return Set.of();
        }
    }

    private void compactIfDue(SegmentStore store) throws IOException {
        long liveCount = indexedTo.entrySet().stream()
                .mapToLong(indexed -> Math.max(0, indexed.getValue() - store.deletedTo(indexed.getKey())))
                .sum();
        if (entryCount <= 2 * liveCount) {
            return;
        }
        String obsolete = indexId;
        String next = nextGeneration();
        try {
            IndexWriter writer = new IndexWriter(journal, next);
            forEachEntry(store, entry -> {
                if (EventLoader.isLive(store, entry)) {
                    writer.add(entry);
                }
            });
            entryCount = writer.finish();
            indexId = next;
        } catch (CompletionException e) {
            if (!(e.getCause() instanceof JournalFullException)) {
                throw e;
            }
            obsolete = next; // Queries continue with the current generation.
        }
        delete(obsolete);
    }

    @Override
    Feed.Batch<IndexEntry> entries(SegmentStore store, long after, long end, Predicate<IndexEntry> filter)
            throws IOException {
        String generation = indexId;
        Feed.Batch<IndexEntry> batch;
        try (Replay replay = store.replay(generation, after + 1, end)) {
            batch = nextBatch(generation, replay, entry -> entry.offset() > after && filter.test(entry), end);
        }
        // A generation that was replaced meanwhile may have lost pages during the read, so the read is repeated.
        return generation.equals(indexId) ? batch : new Feed.Batch<>(List.of(), after);
    }

    private static Feed.Batch<IndexEntry> nextBatch(
            String generation, Replay replay, Predicate<IndexEntry> filter, long end) throws IOException {
        EntryBuffer batch = new EntryBuffer();
        int pages = 0;
        for (Optional<StoredEvents> page = replay.next(); page.isPresent(); page = replay.next()) {
            for (IndexEntry entry : IndexPage.decode(generation, page.get())) {
                if (entry.offset() <= end && filter.test(entry) && !batch.offer(entry)) {
                    return new Feed.Batch<>(batch.entries(), entry.offset() - 1);
                }
            }
            if (++pages == BATCH_PAGES) {
                return new Feed.Batch<>(
                        batch.entries(), Math.min(end, page.get().lastSequenceNr()));
            }
        }
        return new Feed.Batch<>(batch.entries(), end);
    }
}
