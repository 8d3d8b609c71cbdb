package org.uitto.journal.query.internal;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.uitto.journal.JournalAccess;
import org.uitto.journal.segment.SegmentStore;
import org.uitto.journal.segment.WriteOrderScan;

/**
 * Orders the records of many persistence ids by offset. It is updated when a query asks for its end. One update runs at a
 * time, concurrently with reads, and serves all queries that asked before it started.
 */
abstract class OffsetIndex {
    final JournalAccess journal;

    /** The highest indexed sequence number of each persistence id. Used by updates only. */
    final Map<String, Long> indexedTo = new HashMap<>();

    private final QueryContext context;
    private final ChangeTracker tracker;

    /** Guarded by this. The latest update, which may be running or done. */
    private CompletableFuture<Long> latest = CompletableFuture.completedFuture(0L);

    /** Guarded by this. The update that has not started yet, if there is one. */
    private @Nullable CompletableFuture<Long> queued;

    OffsetIndex(QueryContext context, JournalAccess journal, Predicate<String> isIndexed) {
        this.context = context;
        this.journal = journal;
        this.tracker = new ChangeTracker(journal, isIndexed);
        journal.listeners().add(tracker);
    }

    /** Discards what is in memory, and fills {@link #indexedTo} with what is indexed durably. */
    abstract void load(SegmentStore store) throws IOException;

    /** Indexes the given records, and returns the last offset. */
    abstract long add(SegmentStore store, Map<String, WriteOrderScan.Range> ranges) throws IOException;

    /** Returns the next entries after offset {@code after} and up to {@code end}, inclusive, that pass the filter. */
    abstract Feed.Batch<IndexEntry> entries(SegmentStore store, long after, long end, Predicate<IndexEntry> filter)
            throws IOException;

    /**
     * Returns the records after {@code offset} whose entries pass the filter.
     *
     * @throws IllegalArgumentException if {@code offset} is neither a {@link Sequence} nor {@code NoOffset}
     */
    static Source<LoadedEvent, NotUsed> source(
            QueryContext context,
            Function<JournalAccess, OffsetIndex> index,
            Predicate<IndexEntry> filter,
            Offset offset,
            boolean isLive) {
        if (!(offset instanceof Sequence) && !Offset.noOffset().equals(offset)) {
            throw new IllegalArgumentException("The journal `" + context.writePlugin() + "` cannot start at " + offset
                    + ". Pass Offset.noOffset(), or the Sequence offset of one of its earlier results.");
        }
        long after = offset instanceof Sequence sequence ? Math.max(0, sequence.value()) : 0;
        FeedSource.Bounds bounds = new FeedSource.Bounds(after, Long.MAX_VALUE, isLive);
        return FeedSource.of(context, bounds, journal -> index.apply(journal).new FilteredFeed(filter, bounds));
    }

    private synchronized CompletableFuture<Long> requestUpdate() {
        if (queued == null) {
            latest = latest.exceptionally(_ -> 0L).thenCompose(_ -> context.blocking(this::update));
            queued = latest;
        }
        return latest;
    }

    private long update() throws IOException {
        synchronized (this) {
            queued = null;
        }
        try {
            ChangeTracker.Changes changes = tracker.take();
            if (changes.isReset()) {
                indexedTo.clear();
                load(changes.store());
            }
            Map<String, WriteOrderScan.Range> ranges = new HashMap<>();
            changes.highest().forEach((persistenceId, highest) -> {
                long indexed = indexedTo.getOrDefault(persistenceId, 0L);
                if (highest > indexed) {
                    ranges.put(persistenceId, new WriteOrderScan.Range(indexed + 1, highest));
                    indexedTo.put(persistenceId, highest);
                }
            });
            return add(changes.store(), ranges);
        } catch (IOException | RuntimeException | Error e) {
            tracker.reset(); // The next update starts again from what is durable.
            throw e;
        }
    }

    /** The view of one query. */
    private final class FilteredFeed implements Feed<LoadedEvent> {
        private final Predicate<IndexEntry> filter;
        private final FeedSource.Bounds bounds;

        FilteredFeed(Predicate<IndexEntry> filter, FeedSource.Bounds bounds) {
            this.filter = filter;
            this.bounds = bounds;
        }

        @Override
        public CompletionStage<Long> end() {
            return requestUpdate().thenApply(end -> {
                if (bounds.isLive() && bounds.after() > end) {
                    throw new IllegalArgumentException("Offset " + bounds.after()
                            + " is beyond the last offset of the journal in " + journal.location() + ", " + end
                            + ", so the query would skip new data. The offset is from another journal, or this one"
                            + " was restored from an older copy. Reset the consumer's stored offset.");
                }
                return end;
            });
        }

        @Override
        public Batch<LoadedEvent> read(long after, long end) throws IOException {
            SegmentStore store = journal.store().join();
            Batch<IndexEntry> entries = entries(store, after, end, filter);
            return new Batch<>(EventLoader.load(store, entries.items()), entries.position());
        }

        @Override
        public Runnable subscribe(Runnable listener) {
            return tracker.subscribe(listener);
        }
    }
}
