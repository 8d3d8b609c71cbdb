package org.uitto.entity.internal.view.index;

import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.View;
import org.uitto.entity.ViewRow;
import org.uitto.entity.internal.storage.BatchIterator;
import org.uitto.entity.internal.storage.DiskStore;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.RecordChange;
import org.uitto.entity.internal.storage.StoredEntityCodec;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.part.ProcedureCall;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.store.internal.StoreView;

/** A query of a procedure. It reads the rows of a state that may be uncommitted, on the calling thread. */
public final class ProcedureQuery<Value> {
    private final ProcedureCall.Source source;
    private final EntityTable table;
    private final RecordChange last;
    private final ViewIndex index;
    private final ViewState view;
    private final ViewRange range;

    private ProcedureQuery(
            ProcedureCall.Source source, EntityTable table, RecordChange last, ViewState view, ViewRange range) {
        this.source = source;
        this.table = table;
        this.last = last;
        this.index = ViewIndex.of(last);
        this.view = view;
        this.range = range;
    }

    /** Returns the query of a range in {@code table}, which has all entities of its type. */
    public static <Value> ProcedureQuery<Value> of(
            ProcedureCall.Source source, EntityTable table, View<?, ?> view, ViewRange range) {
        RecordChange last = table.lastChange();
        for (ViewState each : last == null ? List.<ViewState>of() : ViewIndex.of(last).views) {
            if (last != null && each.view.name().equals(view.name()) && each.view.version() == view.version()) {
                return new ProcedureQuery<>(source, table, last, each, range);
            }
        }
        throw source.fail(new RejectionException(new Rejection(
                ErrorCode.VIEW_UNAVAILABLE,
                "The procedure had no effect, because its replica does not have " + view
                        + ". Pass it to Entity.withViews on each node.")));
    }

    public List<ViewRow<Value>> firstRows(int limit) {
        return read(reader -> reader.scan(range, limit)).rows().stream()
                .limit(limit)
                .map(this::decode)
                .toList();
    }

    /** Returns the rows of a part of the range, which it reads in batches. */
    public Iterator<ViewReply.Row> rows(ViewRange part, int batchSize) {
        return new BatchIterator<>() {
            private @Nullable ViewRange rest = part;

            @Override
            protected @Nullable List<ViewReply.Row> nextBatch() {
                ViewRange wanted = rest;
                if (wanted == null) {
                    return null;
                }
                ViewReply batch = read(reader -> reader.scan(wanted, batchSize));
                rest = batch.stoppedAt().length == 0 ? null : wanted.following(batch.stoppedAt());
                return batch.rows();
            }
        };
    }

    public long count() {
        return read(reader -> reader.count(range));
    }

    public ViewRow<Value> decode(ViewReply.Row row) {
        return row.decode(range, valueOf(row));
    }

    private <T> T read(Function<RangeReader, T> query) {
        DiskStore store = index.store;
        if (store != null && source.isRehearsal()) {
            ViewRows recent = index.recentRows();
            return store.copy.read(stored -> run(query, recent, stored, store.codec));
        } else if (source.isRehearsal()) {
            return run(query, index.recentRows(), null, null);
        }
        Rejection refusal = index.refusalOf(view, false);
        if (refusal != null) {
            throw source.fail(new RejectionException(refusal));
        } else if (store == null) {
            return run(query, index.uncommitted.after(last), null, null);
        }
        var _ = index.committedRows(); // The rehearsal sorts them.
        source.beforeStoredQuery();
        ViewRows recent = index.uncommitted.after(last);
        return store.readOnReplica(stored -> run(query, recent, stored, store.codec));
    }

    private <T> T run(
            Function<RangeReader, T> query,
            ViewRows recent,
            @Nullable StoreView stored,
            @Nullable StoredEntityCodec codec) {
        RowSource rows = new RowSource(index.key, table.rangeOrAll(), recent, stored == null, stored, codec);
        boolean mayHaveFailures = view.mayHaveFailures() || index.uncommitted.mayHaveFailures();
        try {
            return query.apply(new RangeReader(index, view, rows, mayHaveFailures, false));
        } catch (RejectionException e) {
            throw source.fail(e);
        }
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
