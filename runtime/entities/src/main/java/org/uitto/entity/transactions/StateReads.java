package org.uitto.entity.transactions;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityPage;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.Unique;
import org.uitto.entity.ViewPage;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.entity.internal.host.PlainRecords;
import org.uitto.entity.internal.routing.SplitCommand;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.FailedEntityRecord;
import org.uitto.entity.internal.transaction.OpenPart;
import org.uitto.entity.internal.unique.UniqueCommand;
import org.uitto.entity.internal.view.index.ProcedureQuery;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.ProcedureCall;
import org.uitto.replicated.internal.part.ProcedureRun;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;

/** Serves the reads of a procedure from one state of its log, so that nothing has to be checked later. */
final class StateReads implements Reads {
    /** The version of each record. No copy can lack a field, because the replica's own classes have read it. */
    static final String VERSION = "";

    /** A rehearsal knows no behavior, and assumes plain records. */
    private record Part(String name, EntityTable table, boolean hasRecords, boolean isPlain) {}

    private final TransactionClient client;
    private final ProcedureCall.Source source;
    private final WriteSteps writes;
    private final Function<EntityTypeKey<?>, String> partNames;
    private final Map<EntityTypeKey<?>, Part> parts = new HashMap<>();

    StateReads(
            TransactionClient client,
            ProcedureCall.Source source,
            WriteSteps writes,
            Function<EntityTypeKey<?>, String> partNames) {
        this.client = client;
        this.source = source;
        this.writes = writes;
        this.partNames = partNames;
    }

    private Part open(EntityTypeKey<?> type) {
        Part part = parts.get(type);
        if (part == null) {
            String name = partNames.apply(type);
            Class<?> behavior = source.isRehearsal()
                    ? null
                    : (Class<?>) source.read(new InPart(name, new OpenPart<>(client.noReplyTo())));
            part = new Part(
                    name,
                    (EntityTable) source.stateOf(name),
                    behavior == null || RecordBehavior.class.isAssignableFrom(behavior),
                    behavior == null || PlainRecords.isPlain(behavior));
            parts.put(type, part);
        }
        return part;
    }

    @Override
    public Object read(EntityTypeKey<?> type, EntityCommand<?> command) {
        return source.read(new InPart(partNames.apply(type), command));
    }

    @Override
    public RecordCommand.Current<?> get(EntityTypeKey<?> type, String id) {
        var _ = new ShardingEnvelope<>(id, id); // Refuses an invalid id.
        return getSelected(type, List.of(id)).getFirst();
    }

    @Override
    public List<RecordCommand.Current<?>> getSelected(EntityTypeKey<?> type, List<String> ids) {
        Part part = open(type);
        if (!part.hasRecords && !ids.isEmpty()) {
            // Only its handler can show whether a wrapped behavior has records.
            throw source.run()
                    .interrupt(new ProcedureRun.NeedsCaller(type.name() + " is not known to be a type of records"));
        }
        List<@Nullable EntityRecord> records = recordsOf(type, part, ids);
        List<RecordCommand.Current<?>> values = new ArrayList<>(ids.size());
        for (int i = 0; i < ids.size(); i++) {
            EntityRecord record = records.get(i);
            boolean needsBehavior =
                    (record != null && record.orFailed(ids.get(i)) instanceof FailedEntityRecord) || !part.isPlain;
            Optional<?> value = needsBehavior
                    ? ((RecordCommand.Current<?>) source.read(getOf(part, ids.get(i)))).value()
                    : valueOf(type, ids.get(i), record);
            values.add(new RecordCommand.Current<>(value, VERSION));
        }
        return values;
    }

    private InPart getOf(Part part, String id) {
        return new InPart(part.name, new ShardingEnvelope<>(id, new RecordCommand.Get<>(client.noReplyTo())));
    }

    private List<@Nullable EntityRecord> recordsOf(EntityTypeKey<?> type, Part part, List<String> ids) {
        if (part.table.isOnDisk()) {
            List<InPart> missing = ids.stream()
                    .filter(id -> source.isRehearsal() || !part.table.isLoaded(id))
                    .map(id -> getOf(part, id))
                    .toList();
            if (!missing.isEmpty()) {
                source.load(missing);
            }
            if (source.isRehearsal()) {
                return part.table.disk().readAll(ids);
            }
        }
        List<@Nullable EntityRecord> records = new ArrayList<>(ids.size());
        for (String id : ids) {
            records.add(part.table.find(type.sliceOf(id), id));
        }
        return records;
    }

    /** The attempt copies a mutable value before the procedure gets it. */
    private Optional<?> valueOf(EntityTypeKey<?> type, String id, @Nullable EntityRecord record) {
        try {
            return record == null ? Optional.empty() : Optional.of(record.state(client.kryo));
        } catch (KryoSerializationException e) {
            throw source.fail(new RejectionException(Rejection.of("The procedure had no effect, because the record "
                    + TransactionStep.describe(type, id) + " cannot be read: " + e.getMessage())));
        }
    }

    @Override
    public <Value> List<ViewRow<Value>> rows(ViewQuery<Value> query, OptionalInt limit) {
        return page(query, limit, writes, count -> this.<Value>prepare(query).firstRows(count));
    }

    private <Value> ProcedureQuery<Value> prepare(ViewQuery<?> query) {
        return ProcedureQuery.of(source, open(query.view().typeKey()).table, query.view(), query.rangeInTransaction());
    }

    /** Applies the limits of a page to {@code firstRows}, which returns up to a number of rows. */
    static <Value> List<ViewRow<Value>> page(
            ViewQuery<Value> query, OptionalInt limit, WriteSteps writes, IntFunction<List<ViewRow<Value>>> firstRows) {
        limit.ifPresent(PageRequest::requireValidSize);
        List<ViewRow<Value>> rows = firstRows.apply(limit.orElse(ViewQuery.MAX_PAGE_ROWS + 1));
        if (rows.size() > ViewQuery.MAX_PAGE_ROWS) {
            throw writes.tooMany("rows of the " + query.view());
        }
        return rows;
    }

    @Override
    public <Value> ViewPage<Value> page(PageRequest<Value> request) {
        ProcedureQuery<Value> query = prepare(request.query);
        return request.pageOf(query.rows(request.rest(), request.limit + 1), query::decode);
    }

    @Override
    public long count(ViewQuery<?> query) {
        return prepare(query).count();
    }

    @Override
    public List<String> entityIds(EntityTypeKey<?> type) {
        Set<String> ids = new TreeSet<>();
        Optional<String> next = Optional.empty();
        if (open(type).table.count() > ViewQuery.MAX_PAGE_ROWS) {
            throw writes.tooMany("records of " + type.name());
        }
        do {
            EntityPage page = (EntityPage) read(
                    type,
                    new SplitCommand.ListSlices<>(
                            EntityTypeKey.SLICES, next, ViewQuery.MAX_PAGE_ROWS, client.noReplyTo()));
            ids.addAll(page.entityIds());
            next = page.next();
        } while (next.isPresent());
        return List.copyOf(ids);
    }

    @Override
    public Optional<String> lookup(Unique<?> unique, Key key) {
        UniqueCommand.Owner owner = (UniqueCommand.Owner) read(
                unique.typeKey(),
                new UniqueCommand.Lookup<>(unique.name(), unique.version(), key.toBytes(), client.noReplyTo()));
        if (!owner.delay().isEmpty()) {
            throw source.fail(new RejectionException(new Rejection(ErrorCode.READ_DELAYED, owner.delay())));
        }
        return Optional.of(owner.entityId()).filter(id -> !id.isEmpty());
    }

    @Override
    public HeldReads held(EntityTypeKey<?> type, WriteSteps steps) {
        if (steps.purpose != WriteSteps.Purpose.READ) {
            return Reads.super.held(type, steps);
        }
        var _ = partNames.apply(type);
        throw source.run().interrupt(new ProcedureRun.NeedsHeldState());
    }
}
