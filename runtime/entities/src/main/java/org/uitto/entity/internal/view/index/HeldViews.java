package org.uitto.entity.internal.view.index;

import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.internal.storage.BatchIterator;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.HeldRecords;
import org.uitto.entity.internal.storage.RecordChange;
import org.uitto.entity.internal.storage.SliceRange;
import org.uitto.entity.internal.storage.StoredEntityCodec;
import org.uitto.entity.internal.view.ExtendedViewRequest;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.entity.internal.view.ViewRequest;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.protocol.Rejection;

/** The rows of the views in a committed state, which stay readable while the replica continues. Thread-safe. */
public final class HeldViews {
    /** @param refusal why it could not serve a query at that moment; null if it could */
    record HeldView(ViewState state, @Nullable Rejection refusal) {}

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
                    .map(view -> new HeldView(view, own.refusalOf(view, false, false)))
                    .toList();
            this.recent = own.committedRows();
        }
    }

    /**
     * Returns the rows in a range, in its order. The iterator blocks, and throws like this method.
     *
     * @param version {@link ViewRequest#LATEST} for the highest
     * @param records supplies the entities of the same moment, or throws if they are no longer held
     * @throws RejectionException if this replica cannot serve the view
     */
    public Iterator<ViewReply.Row> rows(String name, int version, ViewRange range, Supplier<HeldRecords> records) {
        ViewState view = ViewIndex.find(views.stream().map(HeldView::state).toList(), name, version)
                .orElseThrow(() -> new RejectionException(ViewIndex.missing(key, slices, index, name, version)));
        for (HeldView each : views) {
            if (each.state().equals(view) && each.refusal() != null) {
                throw new RejectionException(each.refusal());
            }
        }
        return new BatchIterator<>() {
            private @Nullable ViewRange rest = range;

            @Override
            protected @Nullable List<ViewReply.Row> nextBatch() {
                ViewRange wanted = rest;
                if (wanted == null) {
                    return null;
                }
                ViewReply page = scan(view, wanted, records.get());
                rest = page.stoppedAt().length == 0 ? null : wanted.following(page.stoppedAt());
                return page.rows();
            }
        };
    }

    private ViewReply scan(ViewState view, ViewRange range, HeldRecords records) {
        ViewIndex own = Objects.requireNonNull(index);
        ViewRequest<?> basic = new ViewRequest<>(
                view.view.name(),
                view.view.version(),
                slices.endSlice(),
                range.lowest(),
                range.end(),
                range.isDescending(),
                ViewQuery.MAX_PAGE_ROWS,
                own.context.system().ignoreRef());
        var request = new ExtendedViewRequest<>(
                basic, false, range.merged(), range.after(), new byte[0], 0, ExtendedViewRequest.NOT_DISTINCT);
        ViewRows rows = recent.get();
        StoredEntityCodec codec = own.store == null ? null : own.store.codec;
        Object reply = records.read(stored ->
                own.scan(view, new RowSource(key, slices, rows, stored == null, stored, codec), request, true));
        if (reply instanceof Rejection rejection) {
            throw new RejectionException(rejection);
        }
        return (ViewReply) reply;
    }

    /** Sorts the unwritten rows, which must happen once; see {@link UnwrittenRows#snapshot}. Blocks. */
    public void sortRecentRows() {
        var unused = recent.get();
    }
}
