package org.uitto.entity.internal.view.index;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.View;
import org.uitto.entity.ViewRow;
import org.uitto.entity.internal.storage.DiskStore;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.RecordChange;
import org.uitto.entity.internal.view.ExtendedViewRequest;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.entity.internal.view.ViewRequest;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.part.ProcedureCall;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;

/** A query of a procedure. It reads the rows of a state that may be uncommitted, on the calling thread. */
public final class ProcedureQuery<Value> {
    private static final byte[] NO_POSITION = {};

    private final ProcedureCall.Source source;
    private final ViewIndex index;
    private final ViewState view;
    private final ViewRange range;
    private final int limit;
    private final ExtendedViewRequest<?> request;

    private ProcedureQuery(ProcedureCall.Source source, ViewIndex index, ViewState view, ViewRange range, int limit) {
        this.source = source;
        this.index = index;
        this.view = view;
        this.range = range;
        this.limit = limit;
        var basic = new ViewRequest<>(
                view.view.name(),
                view.view.version(),
                EntityTypeKey.SLICES,
                range.lowest(),
                range.end(),
                range.isDescending(),
                limit,
                source.system().<ViewReply>ignoreRef());
        this.request = new ExtendedViewRequest<>(
                basic, false, range.merged(), range.after(), NO_POSITION, 0, ExtendedViewRequest.NOT_DISTINCT);
    }

    /** Returns the first rows of a range in {@code table}, which has all entities of its type. */
    public static <Value> List<ViewRow<Value>> run(
            ProcedureCall.Source source, EntityTable table, View<?, ?> view, ViewRange range, int limit) {
        RecordChange last = table.lastChange();
        for (ViewState each : last == null ? List.<ViewState>of() : ViewIndex.of(last).views) {
            if (last != null && each.view.name().equals(view.name()) && each.view.version() == view.version()) {
                return new ProcedureQuery<Value>(source, ViewIndex.of(last), each, range, limit).run(table, last);
            }
        }
        throw source.fail(new RejectionException(new Rejection(
                ErrorCode.VIEW_UNAVAILABLE,
                "The procedure had no effect, because its replica does not have " + view
                        + ". Pass it to Entity.withViews on each node.")));
    }

    private List<ViewRow<Value>> run(EntityTable table, RecordChange last) {
        DiskStore store = index.store;
        if (store != null && source.isRehearsal()) {
            ViewRows recent = index.recentRows();
            return store.copy.read(
                    stored -> scan(new RowSource(index.key, table.rangeOrAll(), recent, false, stored, store.codec)));
        } else if (source.isRehearsal()) {
            return scan(new RowSource(index.key, table.rangeOrAll(), index.recentRows(), true, null, null));
        }
        Rejection refusal = index.refusalOf(view, request);
        if (refusal != null) {
            throw source.fail(new RejectionException(refusal));
        } else if (store == null) {
            return scan(new RowSource(index.key, table.rangeOrAll(), index.uncommitted.after(last), true, null, null));
        }
        var _ = index.committedRows(); // The rehearsal sorts them.
        source.beforeStoredQuery();
        ViewRows recent = index.uncommitted.after(last);
        return store.readOnReplica(
                stored -> scan(new RowSource(index.key, table.rangeOrAll(), recent, false, stored, store.codec)));
    }

    private List<ViewRow<Value>> scan(RowSource rows) {
        boolean mayHaveFailures = view.mayHaveFailures() || index.uncommitted.mayHaveFailures();
        Object result = index.scan(view, rows, request, mayHaveFailures);
        if (!(result instanceof ViewReply reply)) {
            throw source.fail(new RejectionException((Rejection) result));
        }
        List<ViewRow<Value>> found = new ArrayList<>();
        for (ViewReply.Row row :
                reply.rows().subList(0, Math.min(limit, reply.rows().size()))) {
            found.add(row.decode(range, valueOf(row)));
        }
        return Collections.unmodifiableList(found);
    }

    @SuppressWarnings("unchecked") // The same function has returned it.
    private Value valueOf(ViewReply.Row row) {
        try {
            return (Value) row.value().value(index.functions.codec());
        } catch (KryoSerializationException e) {
            throw source.fail(new RejectionException(Rejection.of("The procedure had no effect, because a value of "
                    + view.view + " cannot be read: " + e.getMessage())));
        }
    }
}
