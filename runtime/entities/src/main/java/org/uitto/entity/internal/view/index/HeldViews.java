package org.uitto.entity.internal.view.index;

import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.storage.BatchIterator;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.HeldRecords;
import org.uitto.entity.internal.storage.RecordChange;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.entity.internal.view.ViewRequest;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.protocol.Rejection;

/** The rows of the views in a committed state, which stay readable while the replica continues. Thread-safe. */
public final class HeldViews {
    /**
     * A range of a view.
     *
     * @param version {@link ViewRequest#LATEST} for the highest
     * @param onSkipped receives the failed entities, with each batch of rows; null if one of them fails the query
     */
    public record Query(
            String name,
            int version,
            ViewRange range,
            @Nullable Consumer<List<String>> onSkipped) {}

    /** @param refusal why it could not serve a query at that moment; null if it could */
    private record HeldView(
            ViewState state,
            @Nullable Rejection refusal,
            @Nullable Rejection refusalIfSkipping) {}

    private static final int FIRST_BATCH_SIZE = 32;

    private final EntityTypeKey<?> key;
    private final SliceRange slices;
    private final @Nullable ViewIndex index;
    private final List<HeldView> views;
    private final Supplier<ViewRows> recent;

    /** Called on the replica's thread, before the store is pinned: a view that is ready then has all its rows. */
    public HeldViews(EntityTypeKey<?> key, EntityTable committed) {
        RecordChange change = committed.lastChange();
        this.key = key;
        this.slices = committed.rangeOrAll();
        this.index = change == null ? null : ViewIndex.of(change);
        if (index == null) {
            this.views = List.of();
            this.recent = () -> ViewRows.EMPTY;
        } else {
            ViewIndex own = index;
            own.onCommitted(committed);
            this.views = own.views.stream()
                    .map(view -> new HeldView(view, own.refusalOf(view, false), own.refusalOf(view, true)))
                    .toList();
            this.recent = own.committedRows();
        }
    }

    /**
     * Returns the rows of a query, in its order. The iterator blocks, and throws like this method.
     *
     * @param isFirstOnly whether it omits all but the first row of each entity
     * @param records supplies the entities of the same moment, or throws if they are no longer held
     * @throws RejectionException if this replica cannot serve the view
     */
    public Iterator<ViewReply.Row> rows(Query query, boolean isFirstOnly, Supplier<HeldRecords> records) {
        ViewState view = servedView(query);
        ViewIndex own = Objects.requireNonNull(index);
        FirstRowFilter filter = new FirstRowFilter(view.keys, query.range);
        return new BatchIterator<>() {
            private @Nullable ViewRange rest = query.range;

            // It grows, because many readers want only the first rows of a large range.
            private int batchSize = FIRST_BATCH_SIZE;

            @Override
            protected @Nullable List<ViewReply.Row> nextBatch() {
                ViewRange wanted = rest;
                if (wanted == null) {
                    return null;
                }
                HeldRecords held = records.get();
                return held.read(stored -> {
                    RowSource source = own.sourceOf(recent.get(), held, stored);
                    ViewReply page =
                            new RangeReader(own, view, source, true, query.onSkipped != null).scan(wanted, batchSize);
                    batchSize = Math.min(4 * batchSize, ViewQuery.MAX_PAGE_ROWS);
                    if (query.onSkipped != null) {
                        query.onSkipped.accept(page.skipped());
                    }
                    rest = page.stoppedAt().length == 0 ? null : wanted.following(page.stoppedAt());
                    return page.rows().stream()
                            .filter(row -> !isFirstOnly || filter.isFirst(row, source))
                            .toList();
                });
            }
        };
    }

    /** Counts the rows of a query without {@code onSkipped}. Blocks, and throws like {@link #rows}. */
    public long count(Query query, HeldRecords held) {
        ViewState view = servedView(query);
        ViewIndex own = Objects.requireNonNull(index);
        return held.read(stored ->
                new RangeReader(own, view, own.sourceOf(recent.get(), held, stored), true, false).count(query.range));
    }

    private ViewState servedView(Query query) {
        ViewState view = ViewIndex.find(views.stream().map(HeldView::state).toList(), query.name, query.version)
                .orElseThrow(
                        () -> new RejectionException(ViewIndex.missing(key, slices, index, query.name, query.version)));
        for (HeldView each : views) {
            Rejection refusal = query.onSkipped == null ? each.refusal : each.refusalIfSkipping;
            if (each.state.equals(view) && refusal != null) {
                throw new RejectionException(refusal);
            }
        }
        return view;
    }

    /** Sorts the unwritten rows, which must happen once; see {@link UnwrittenRows#snapshot}. Blocks. */
    public void sortRecentRows() {
        var _ = recent.get();
    }
}
