package org.uitto.entity.transactions;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.ViewPage;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.entity.records.RecordCommand;
import org.uitto.replicated.internal.part.TransactionScope;

/** Applies the limits of a procedure to its reads, so that they are the same wherever it runs. Not thread-safe. */
final class ProcedureReads implements Reads {
    private final Reads source;
    private final WriteSteps writes;
    private int stepCount;
    private int valueCount;

    ProcedureReads(Reads source, WriteSteps writes) {
        this.source = source;
        this.writes = writes;
    }

    private <T> T step(Supplier<T> read) {
        writes.requireRoom(stepCount++, "reads");
        return outside(read);
    }

    /** The requests and handlers that serve a read do not bypass the procedure. */
    private static <T> T outside(Supplier<T> read) {
        TransactionScope outer = TransactionScope.OUTSIDE.enter();
        try {
            return read.get();
        } finally {
            outer.enter();
        }
    }

    private void onValues(int values) {
        valueCount += values;
        if (valueCount > Procedure.MAX_READS) {
            throw writes.abort(new IllegalStateException("A procedure can read at most " + Procedure.MAX_READS
                    + " records and rows in all. " + writes.remedy));
        }
    }

    @Override
    public Object read(EntityTypeKey<?> type, EntityCommand<?> command) {
        return step(() -> source.read(type, command));
    }

    @Override
    public RecordCommand.Current<?> get(EntityTypeKey<?> type, String id) {
        onValues(1);
        return step(() -> source.get(type, id));
    }

    /** Their rows or ids have been counted. */
    @Override
    public List<RecordCommand.Current<?>> getSelected(EntityTypeKey<?> type, List<String> ids) {
        return outside(() -> source.getSelected(type, ids));
    }

    @Override
    public <Value> List<ViewRow<Value>> rows(ViewQuery<Value> query, OptionalInt limit) {
        List<ViewRow<Value>> rows = step(() -> source.rows(query, limit));
        onValues(rows.size());
        return rows;
    }

    @Override
    public <Value> ViewPage<Value> page(PageRequest<Value> request) {
        ViewPage<Value> page = step(() -> source.page(request));
        onValues(page.rows().size());
        return page;
    }

    @Override
    public long count(ViewQuery<?> query) {
        return step(() -> source.count(query));
    }

    @Override
    public List<String> entityIds(EntityTypeKey<?> type) {
        List<String> ids = step(() -> source.entityIds(type));
        onValues(ids.size());
        return ids;
    }

    @Override
    public Optional<String> lookup(Unique<?> unique, Key key) {
        return step(() -> source.lookup(unique, key));
    }

    @Override
    public HeldReads held(EntityTypeKey<?> type, WriteSteps steps) {
        return source.held(type, steps);
    }

    @Override
    public void onRepeatedRead() {
        outside(() -> {
            source.onRepeatedRead();
            return true;
        });
    }
}
