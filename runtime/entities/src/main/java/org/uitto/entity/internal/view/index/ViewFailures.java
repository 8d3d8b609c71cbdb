package org.uitto.entity.internal.view.index;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.entity.internal.storage.DiskStore;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityStore;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.FailedEntityRecord;
import org.uitto.entity.internal.view.EntityRows;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.kryo.internal.release.VersionDifferences;
import org.uitto.replicated.internal.machine.StateStore;

/**
 * Finds the failure rows of one view for its status, and computes their entities' rows again, because the error may have passed. A query does
 * not rely on its results. Belongs to the replica's thread.
 */
final class ViewFailures {
    private static final Logger LOG = LoggerFactory.getLogger(ViewFailures.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);
    private static final int ENTITIES_PER_RETRY = 100;

    private final ViewIndex index;
    private final ViewState view;
    private final ViewBuilder builder;
    private final StateStore.Setup setup;
    private final EntityStore.Host host;
    private @Nullable BiFunction<EntityTable, String, EntityTable> recovery;

    /** The position after which the next retry continues. */
    private byte[] lastRetried = {};

    private boolean isSearchDue = true;
    private boolean isSearching;
    private boolean isRetrying;

    ViewFailures(ViewIndex index, ViewState view, ViewBuilder builder, StateStore.Setup setup, EntityStore.Host host) {
        this.index = index;
        this.view = view;
        this.builder = builder;
        this.setup = setup;
        this.host = host;
    }

    /** Called after each commit and each task of the replica. */
    void proceed(boolean haveRowsChanged) {
        isSearchDue |= haveRowsChanged;
        if (isSearchDue && !isSearching && view.mayHaveFailures()) {
            isSearchDue = false;
            long failureCount = view.failureCount.get();
            CompletableFuture<?> search = index.read(source -> search(failureCount, source));
            if (index.store != null) {
                isSearching = true;
                var _ = search.thenRun(() -> execute(() -> isSearching = false));
            }
        }
        if (view.failure != null && !isRetrying) {
            isRetrying = true;
            builder.after(RETRY_DELAY, this::retry);
        }
    }

    private boolean search(long failureCount, RowSource source) {
        String found = view.findFailure(source, index.functions.codec()).orElse(null);
        if (found == null) {
            view.cleanCount = failureCount;
        } else if (view.failure == null) {
            LOG.error("In {}, {} {}. See UittoViewFailed in docs/operate/runbook.md.", setup.group(), view.view, found);
        }
        view.failure = found;
        return found != null;
    }

    private void execute(Runnable task) {
        setup.replica().execute(() -> {
            if (!builder.isStopped()) {
                task.run();
            }
        });
    }

    private void retry() {
        if (!builder.isStopped()) {
            byte[] after = lastRetried;
            var _ = index.read(source -> view.failureRows(source, after, ENTITIES_PER_RETRY))
                    .thenAccept(rows -> execute(() -> retry(rows)));
        }
    }

    private void retry(List<ViewReply.Row> failures) {
        lastRetried = failures.size() < ENTITIES_PER_RETRY
                ? new byte[0]
                : failures.getLast().position();
        List<String> ids = failures.stream().map(ViewReply.Row::entityId).toList();
        AtomicBoolean hasRecovered = new AtomicBoolean();
        for (String id : ids) {
            EntityRecord record = index.recordOnHeap(id);
            if (record != null) {
                EntityRows rows = rowsOf(id, record);
                if (rows.failureIn(view.keys) == null) {
                    record.setViewRows(rows);
                    index.put(id, record);
                    hasRecovered.set(true);
                }
            }
        }
        DiskStore store = index.store;
        if (store == null) {
            afterRetry(hasRecovered.get());
        } else {
            store.submit(
                    () -> hasRecovered.compareAndSet(
                            false, StoredViews.of(store).retry(view, ids, this::rowsOf)),
                    () -> afterRetry(hasRecovered.get()));
        }
    }

    /** Continues without a delay for as long as entities recover. */
    private void afterRetry(boolean hasRecovered) {
        isSearchDue = true;
        isRetrying = hasRecovered;
        if (hasRecovered) {
            retry();
        }
    }

    /** A failed entity gets the state that a read of it would see. The disk store calls this too, while the replica's thread does not. */
    private EntityRows rowsOf(String id, EntityRecord record) {
        EntityRecord current = record instanceof FailedEntityRecord ? recovered(id, record) : record;
        return current == null ? EntityRows.NONE : current.computeViewRows(id, index.functions);
    }

    private @Nullable EntityRecord recovered(String id, EntityRecord failed) {
        if (recovery == null) {
            recovery = host.newRecovery(new VersionDifferences());
        }
        int slice = view.view.typeKey().sliceOf(id);
        EntityTable alone = EntityTable.none(index.functions.codec(), null).with(slice, id, null, failed);
        return recovery.apply(alone, id).find(slice, id);
    }
}
