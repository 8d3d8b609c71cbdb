package org.uitto.entity.internal.storage;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.uitto.store.internal.rows.Row;
import org.uitto.store.internal.rows.RowKey;

/** Iterates over all timers of a state on disk without blocking: an element is empty while the next page is being read. */
final class StoredTimers implements Iterator<Optional<EntityTimerDeadline>> {
    private final DiskRecords records;
    private final Queue<Row> page = new ArrayDeque<>();

    /** Null after the last page. */
    private @Nullable CompletableFuture<List<Row>> reading;

    StoredTimers(DiskRecords records) {
        this.records = records;
        this.reading = read(EntityKeys.TIMER.first(0));
    }

    private CompletableFuture<List<Row>> read(RowKey from) {
        return records.store().query(view -> records.indexPage(view, from));
    }

    @Override
    public boolean hasNext() {
        return reading != null;
    }

    /** A read that fails is never followed up, because it halts the replica. */
    @Override
    public Optional<EntityTimerDeadline> next() {
        if (page.isEmpty() && reading != null && reading.isDone() && !reading.isCompletedExceptionally()) {
            List<Row> rows = reading.join();
            page.addAll(rows);
            reading = rows.isEmpty() ? null : read(rows.getLast().key().next());
        }
        return Optional.ofNullable(page.poll()).map(row -> EntityKeys.timerOf(row.key(), row.value()));
    }
}
