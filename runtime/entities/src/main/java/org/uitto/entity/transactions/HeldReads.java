package org.uitto.entity.transactions;

import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.entity.ViewPage;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.entity.internal.scan.HeldEntities;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.entity.internal.view.index.HeldViews;
import org.uitto.entity.records.RecordCommand;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.part.ProcedureRun;
import org.uitto.replicated.internal.protocol.Rejection;

/** Serves the reads of a {@link HeldCall}. They may block, and their number is unlimited. Not thread-safe. */
final class HeldReads implements Reads {
    private static final long MAX_CACHED_BYTES = Runtime.getRuntime().maxMemory() / (16 * HeldCall.MAX_RUNNING);
    private static final int OVERHEAD_BYTES_PER_RECORD = 200;

    /** A cautious estimate of a deserialized record: a boxed number of 2 bytes takes about 28. */
    private static final long HEAP_BYTES_PER_BYTE = 16;

    private final TransactionClient client;
    private final WriteSteps writes;
    private final ProcedureRun run;
    private final Function<EntityTypeKey<?>, @Nullable HeldEntities> states;
    private @Nullable HeldEntities last;
    private long cachedBytes;

    HeldReads(
            TransactionClient client,
            WriteSteps writes,
            ProcedureRun run,
            Function<EntityTypeKey<?>, @Nullable HeldEntities> states) {
        this.run = run;
        this.client = client;
        this.writes = writes;
        this.states = states;
    }

    private HeldEntities stateOf(EntityTypeKey<?> type) {
        HeldEntities held = states.apply(type);
        if (held == null) {
            throw run.interrupt(new ProcedureRun.NeedsType(type.name()));
        }
        last = held;
        return held;
    }

    private HeldEntities recordsOf(EntityTypeKey<?> type) {
        HeldEntities held = stateOf(type);
        if (!held.type().hasRecords()) {
            throw writes.abort(new IllegalStateException("The procedure had no effect, because " + type.name()
                    + " is not known to be a type of records. Use streamRows for other entities."));
        }
        return held;
    }

    /** A procedure must not continue with a part of the data, even if it catches exceptions. */
    private <T> T guarded(Supplier<T> read) {
        try {
            return read.get();
        } catch (RejectionException e) {
            throw run.interrupt(new ProcedureRun.Failed(e));
        }
    }

    /** Guards each step of a stream, but not the procedure's own operations on it. */
    private <T> Stream<T> guardedStream(Supplier<Stream<T>> stream) {
        Iterator<T> elements = guarded(stream).iterator();
        return HeldEntities.sequential(
                () -> {
                    writes.requireOpen();
                    return guarded(elements::hasNext);
                },
                elements::next);
    }

    @Override
    public HeldReads held(EntityTypeKey<?> type, WriteSteps steps) {
        return this;
    }

    <T> Stream<Map.Entry<String, T>> stream(EntityTypeKey<?> type) {
        HeldEntities held = recordsOf(type);
        return guardedStream(() -> held.entities(0, "", EntityTypeKey.SLICES)
                .map(entity -> entryOf(held, entity.getKey(), entity.getValue())));
    }

    <T> Stream<Map.Entry<String, T>> stream(ViewQuery<?> query) {
        HeldEntities held = recordsOf(query.view().typeKey());
        ViewRange range = query.rangeInTransaction();
        return guardedStream(() -> held.firstRows(heldQuery(query))
                .map(row -> HeldEntities.idOf(row, range))
                .map(id -> entryOf(held, id, Objects.requireNonNull(held.find(id)))));
    }

    private static HeldViews.Query heldQuery(ViewQuery<?> query) {
        return new HeldViews.Query(query.view().name(), query.view().version(), query.rangeInTransaction(), null);
    }

    @SuppressWarnings("unchecked") // The type stores this class.
    private static <T> Map.Entry<String, T> entryOf(HeldEntities held, String id, EntityRecord entity) {
        return Map.entry(id, (T) held.record(id, entity, _ -> {}));
    }

    <Value> Stream<ViewRow<Value>> streamRows(ViewQuery<Value> query) {
        View<?, ?> view = query.view();
        HeldEntities held = stateOf(view.typeKey());
        ViewRange range = query.rangeInTransaction();
        return guardedStream(() -> held.rows(heldQuery(query)).map(row -> decode(view, range, row)));
    }

    @SuppressWarnings("unchecked") // The same function has returned it.
    private <Value> ViewRow<Value> decode(View<?, ?> view, ViewRange range, ViewReply.Row row) {
        try {
            return row.decode(range, (Value) row.value().value(client.kryo));
        } catch (KryoSerializationException e) {
            throw new RejectionException(Rejection.of(
                    "The procedure had no effect, because a value of " + view + " cannot be read: " + e.getMessage()));
        }
    }

    @Override
    public RecordCommand.Current<?> get(EntityTypeKey<?> type, String id) {
        var _ = new ShardingEnvelope<>(id, id); // Refuses an invalid id.
        HeldEntities held = recordsOf(type);
        cachedBytes += OVERHEAD_BYTES_PER_RECORD + Character.BYTES * id.length();
        return new RecordCommand.Current<>(
                guarded(() -> Optional.ofNullable(held.find(id))
                        .map(entity -> held.record(id, entity, bytes -> cachedBytes += HEAP_BYTES_PER_BYTE * bytes))),
                StateReads.VERSION);
    }

    /** Returns whether the attempt must forget the records that it has got. It writes none, so it can read them again. */
    boolean mustForgetRecords() {
        boolean isFull = cachedBytes >= MAX_CACHED_BYTES;
        cachedBytes = isFull ? 0 : cachedBytes;
        return isFull;
    }

    @Override
    public List<RecordCommand.Current<?>> getSelected(EntityTypeKey<?> type, List<String> ids) {
        return ids.stream().<RecordCommand.Current<?>>map(id -> get(type, id)).toList();
    }

    @Override
    public <Value> List<ViewRow<Value>> rows(ViewQuery<Value> query, OptionalInt limit) {
        return StateReads.page(
                query, limit, writes, count -> streamRows(query).limit(count).toList());
    }

    @Override
    public <Value> ViewPage<Value> page(PageRequest<Value> request) {
        View<?, ?> view = request.query.view();
        HeldEntities held = stateOf(view.typeKey());
        var rest = new HeldViews.Query(view.name(), view.version(), request.rest(), null);
        return guarded(
                () -> request.pageOf(held.rows(rest).iterator(), row -> decode(view, request.query.range(), row)));
    }

    @Override
    public long count(ViewQuery<?> query) {
        HeldEntities held = stateOf(query.view().typeKey());
        return guarded(() -> held.countRows(heldQuery(query)));
    }

    @Override
    public List<String> entityIds(EntityTypeKey<?> type) {
        HeldEntities held = stateOf(type);
        if (guarded(held::count) > ViewQuery.MAX_PAGE_ROWS) {
            throw writes.tooMany("records of " + type.name());
        }
        return guarded(() -> held.entities(0, "", EntityTypeKey.SLICES)
                .map(Map.Entry::getKey)
                .sorted()
                .toList());
    }

    @Override
    public Object read(EntityTypeKey<?> type, EntityCommand<?> command) {
        throw unsupported("read an entity of " + type.name());
    }

    @Override
    public Optional<String> lookup(Unique<?> unique, Key key) {
        throw unsupported("find a key of " + unique.name());
    }

    private RuntimeException unsupported(String action) {
        return writes.abort(
                new IllegalStateException(
                        "A procedure that streams cannot " + action
                                + ", because it does not run on the replica's thread. Use only records and views, or do that in another call."));
    }

    /** Ends an endless loop once the caller has given up. */
    @Override
    public void onRepeatedRead() {
        var _ = guarded(Objects.requireNonNull(last)::count);
    }
}
