package org.uitto.entity.transactions;

import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.entity.ViewPage;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.entity.internal.table.TableCatalog;
import org.uitto.entity.records.RecordCommand;

/** One run of a transaction's function. It keeps the records that it has read or written, so that it sees its own writes. Not thread-safe. */
final class Attempt implements Transaction, TableCatalog.Provider {
    private record Id(String type, String entityId) {
        Id(EntityTypeKey<?> type, String entityId) {
            this(type.name(), entityId);
        }
    }

    /**
     * A record as this attempt knows it. The function has no reference to a mutable part of either value.
     *
     * @param before its value before the transaction
     * @param version that of {@code before}
     */
    private record Known(Optional<?> before, String version, Optional<?> value, boolean isWritten) {}

    private final Reads reads;
    final WriteSteps writes;
    private final TransactionClient client;

    /** The versions of records whose copies are known to have lost no field. */
    private final Set<String> completeVersions;

    private final Map<Id, Known> records = new HashMap<>();

    /** The entities that have got a command whose result is unknown here. */
    private final Set<Id> commanded = new HashSet<>();

    /** The first of them in each type. */
    private final Map<String, Id> commandedByType = new HashMap<>(0);

    private final Map<String, WrittenRecords> writtenByType = new HashMap<>();

    Attempt(TransactionClient client, WriteSteps writes, Reads reads, Set<String> completeVersions) {
        this.client = client;
        this.completeVersions = completeVersions;
        this.writes = writes;
        this.reads = writes.purpose == WriteSteps.Purpose.CLOSURE || reads instanceof HeldReads
                ? reads
                : new ProcedureReads(reads, writes);
    }

    @Override
    public <Command> EntityRef<Command> entityRefFor(EntityTypeKey<Command> type, String id) {
        writes.beforeHarmlessUse();
        return client.sharding.entityRefFor(type, id);
    }

    @Override
    public <Value> ViewQuery<Value> query(View<?, Value> view) {
        writes.beforeHarmlessUse();
        return client.sharding.query(view);
    }

    @Override
    public <Command, Reply> Pending<Reply> write(
            EntityRef<Command> entity, Function<ActorRef<Reply>, Command> command) {
        onCommanded(entity);
        return writes.write(entity, command);
    }

    @Override
    public <Command> Pending<Done> tell(EntityRef<Command> entity, Command command) {
        onCommanded(entity);
        return writes.tell(entity, command);
    }

    @Override
    public void schedule(String name, Instant time, Procedure<?> procedure) {
        writes.schedule(name, time, procedure);
    }

    @Override
    public void unschedule(String name) {
        writes.unschedule(name);
    }

    @Override
    public Instant now() {
        return writes.now();
    }

    private void onCommanded(EntityRef<?> entity) {
        Id id = new Id(entity.getTypeKey(), entity.getEntityId());
        commanded.add(id);
        commandedByType.putIfAbsent(id.type, id);
    }

    @Override
    @SuppressWarnings("unchecked") // The command's reference has this type.
    public <Command, Reply> Reply read(EntityRef<Command> entity, Function<ActorRef<Reply>, Command> command) {
        writes.requireOpen();
        Id id = new Id(entity.getTypeKey(), entity.getEntityId());
        if (commanded.contains(id) || (records.containsKey(id) && records.get(id).isWritten)) {
            throw afterWrite("read", id);
        }
        writes.used.add(entity.getTypeKey(), id.entityId);
        return (Reply)
                reads.read(entity.getTypeKey(), new ShardingEnvelope<>(id.entityId, command.apply(client.noReplyTo())));
    }

    private RuntimeException afterWrite(String method, Id written) {
        return writes.abortIfProcedure(
                new IllegalStateException(
                        "A transaction cannot " + method + " after its write to " + written.type + " \""
                                + written.entityId
                                + "\", which could change the result, but is handled only at the commit. Read first, and then write."));
    }

    /** Refuses a query whose result a write of this attempt could change. */
    private void requireUnaffected(
            String method, EntityTypeKey<?> type, Function<WrittenRecords, Optional<String>> findSelected) {
        writes.requireOpen();
        Optional<Id> written = Optional.ofNullable(commandedByType.get(type.name()))
                .or(() -> Optional.ofNullable(writtenByType.get(type.name()))
                        .flatMap(findSelected)
                        .map(id -> new Id(type, id)));
        if (written.isPresent()) {
            throw afterWrite(method, written.get());
        }
    }

    private static Known known(RecordCommand.Current<?> current) {
        return new Known(current.value(), current.version(), current.value(), false);
    }

    private Known load(EntityTypeKey<?> type, String entityId) {
        writes.requireOpen();
        Id id = new Id(type, entityId);
        if (commanded.contains(id)) {
            throw afterWrite("get", id);
        }
        Known known = records.get(id);
        if (known == null) {
            forgetIfMany();
            writes.used.add(type, entityId);
            known = known(reads.get(type, entityId));
            records.put(id, known);
        } else {
            reads.onRepeatedRead();
        }
        return known;
    }

    /** Returns a value that the function may keep and change. */
    @SuppressWarnings("unchecked") // The type stores this class.
    private <T> Optional<T> copyOf(Known known) {
        return (Optional<T>) known.value.map(client.results::copy);
    }

    @Override
    public <T> Optional<T> get(EntityTypeKey<RecordCommand<T>> type, String id) {
        return copyOf(load(type, id));
    }

    @Override
    public <T> Optional<T> find(Unique<T> unique, Key key) {
        return findEntry(unique, key).map(Map.Entry::getValue);
    }

    @Override
    public <T> Optional<Map.Entry<String, T>> findEntry(Unique<T> unique, Key key) {
        Predicate<T> hasKey = value -> unique.keyOf(value).equals(Optional.of(key));
        requireUnaffected("find", unique.typeKey(), written -> written.findOwner(unique, key));
        return reads.lookup(unique, key)
                .flatMap(id -> this.<T>copyOf(load(unique.typeKey(), id))
                        .filter(hasKey)
                        .map(value -> Map.entry(id, value)));
    }

    @Override
    public long count(ViewQuery<?> query) {
        EntityTypeKey<?> type = query.view().typeKey();
        requireProtectable(query);
        requireUnaffected("count", type, _ -> Optional.empty());
        WrittenRecords written = writtenByType.get(type.name());
        return reads.count(query) + (written == null ? 0 : written.addedRowCount(query));
    }

    @Override
    public <Value> ViewPage<Value> page(ViewQuery<Value> query, int limit, Optional<String> cursor) {
        View<?, ?> view = query.view();
        requireProtectable(query);
        PageRequest<Value> request = new PageRequest<>(query, limit, cursor);
        requireUnaffected("read a page", view.typeKey(), written -> written.findSelected(view, request.rest()));
        ViewPage<Value> page = reads.page(request);
        page.rows().forEach(row -> writes.used.add(view.typeKey(), row.entityId()));
        return page;
    }

    @Override
    public <T> ViewPage<T> page(
            EntityTypeKey<RecordCommand<T>> type, ViewQuery<?> query, int limit, Optional<String> cursor) {
        requireViewOf(type, query);
        ViewPage<?> page = page(query, limit, cursor);
        Map<String, T> found = recordsOf(query, page.rows());
        return new ViewPage<>(
                page.rows().stream()
                        .filter(row -> found.containsKey(row.entityId()))
                        .map(row -> new ViewRow<>(
                                row.entityId(), row.key(), Objects.requireNonNull(found.get(row.entityId()))))
                        .toList(),
                page.next());
    }

    private static void requireViewOf(EntityTypeKey<?> type, ViewQuery<?> query) {
        if (!query.view().typeKey().equals(type)) {
            throw new IllegalArgumentException("The records of " + type.name() + " cannot list the " + query.view());
        }
    }

    @Override
    public <T> Map<String, T> list(ViewQuery<?> query) {
        return recordsOf(query, rows(query));
    }

    @Override
    public <T> Map<String, T> list(ViewQuery<?> query, int limit) {
        // A record may have several rows, but a caller takes a short result for the end of the range.
        for (int rowLimit = limit; ; rowLimit = Math.min(2 * rowLimit, ViewQuery.MAX_PAGE_ROWS)) {
            List<? extends ViewRow<?>> rows = rows(query, rowLimit);
            List<String> ids =
                    rows.stream().map(ViewRow::entityId).distinct().limit(limit).toList();
            if (ids.size() == limit || rows.size() < rowLimit) {
                return recordsOf(query.view().typeKey(), ids);
            } else if (rowLimit == ViewQuery.MAX_PAGE_ROWS) {
                throw writes.tooMany("rows of the " + query.view() + ", which are too few for " + limit + " records,");
            }
        }
    }

    @Override
    public <Value> List<ViewRow<Value>> rows(ViewQuery<Value> query) {
        return rows(query, OptionalInt.empty());
    }

    @Override
    public <Value> List<ViewRow<Value>> rows(ViewQuery<Value> query, int limit) {
        return rows(query, OptionalInt.of(limit));
    }

    private <Value> List<ViewRow<Value>> rows(ViewQuery<Value> query, OptionalInt limit) {
        requireProtectable(query);
        requireUnaffected("list", query.view().typeKey(), written -> written.findSelected(query.view(), query.range()));
        List<ViewRow<Value>> rows = reads.rows(query, limit);
        rows.forEach(row -> writes.used.add(query.view().typeKey(), row.entityId()));
        return rows;
    }

    private void requireProtectable(ViewQuery<?> query) {
        try {
            var _ = query.rangeInTransaction();
        } catch (IllegalStateException e) {
            throw writes.abortIfProcedure(e);
        }
    }

    private <T> Map<String, T> recordsOf(ViewQuery<?> query, List<? extends ViewRow<?>> rows) {
        return recordsOf(
                query.view().typeKey(),
                rows.stream().map(ViewRow::entityId).distinct().toList());
    }

    @Override
    public <T> Map<String, T> all(EntityTypeKey<RecordCommand<T>> type) {
        requireUnaffected("list all records", type, WrittenRecords::findAny);
        return recordsOf(type, reads.entityIds(type));
    }

    @Override
    public <T> Stream<Map.Entry<String, T>> stream(EntityTypeKey<RecordCommand<T>> type) {
        writes.requireOpen();
        return reads.held(type, writes).stream(type);
    }

    @Override
    public <T> Stream<Map.Entry<String, T>> stream(EntityTypeKey<RecordCommand<T>> type, ViewQuery<?> query) {
        writes.requireOpen();
        requireViewOf(type, query);
        requireProtectable(query);
        return reads.held(type, writes).stream(query);
    }

    @Override
    public <Value> Stream<ViewRow<Value>> streamRows(ViewQuery<Value> query) {
        writes.requireOpen();
        requireProtectable(query);
        return reads.held(query.view().typeKey(), writes).streamRows(query);
    }

    private void forgetIfMany() {
        if (reads instanceof HeldReads held && held.mustForgetRecords()) {
            records.clear();
        }
    }

    /** Reads the records of a protected query. If one has gone since, the commit finds that conflict. */
    private <T> Map<String, T> recordsOf(EntityTypeKey<?> type, List<String> ids) {
        forgetIfMany();
        List<String> unknown = ids.stream()
                .filter(id -> !records.containsKey(new Id(type, id)))
                .toList();
        List<RecordCommand.Current<?>> replies = reads.getSelected(type, unknown);
        for (int i = 0; i < unknown.size(); i++) {
            writes.used.add(type, unknown.get(i));
            records.put(new Id(type, unknown.get(i)), known(replies.get(i)));
        }
        Map<String, T> found = new LinkedHashMap<>();
        for (String id : ids) {
            this.<T>copyOf(Objects.requireNonNull(records.get(new Id(type, id))))
                    .ifPresent(value -> found.put(id, value));
        }
        return Collections.unmodifiableMap(found);
    }

    @Override
    public <T> Pending<Done> create(EntityTypeKey<RecordCommand<T>> type, String id, T value) {
        T own = client.results.copyOfRecord(Objects.requireNonNull(value, "The record to create is null"));
        Pending<Done> done = writes.add(type, id, new RecordCommand.Create<>(own, client.noReplyTo()), true);
        onWritten(type, id, Optional.of(own));
        return done;
    }

    private void onWritten(EntityTypeKey<?> type, String entityId, Optional<?> value) {
        Known known = records.merge(
                new Id(type, entityId),
                new Known(Optional.empty(), "", value, true),
                (earlier, _) -> new Known(earlier.before, earlier.version, value, true));
        writtenByType.computeIfAbsent(type.name(), _ -> new WrittenRecords()).add(entityId, known.before, value);
    }

    @Override
    public <T> Optional<T> update(EntityTypeKey<RecordCommand<T>> type, String id, UnaryOperator<T> change) {
        return get(type, id).map(stored -> {
            T value = Objects.requireNonNull(
                    change.apply(stored), "The function of an update returned null. Use delete to remove a record");
            replace(type, id, value);
            return value;
        });
    }

    @SuppressWarnings("unchecked") // The type stores this class.
    <T> void replace(EntityTypeKey<RecordCommand<T>> type, String id, T value) {
        Known known = Objects.requireNonNull(records.get(new Id(type, id)));
        Optional<T> received = known.isWritten || completeVersions.contains(known.version)
                ? Optional.empty()
                : (Optional<T>) known.before;
        T own = client.results.copyOfRecord(value);
        writes.add(
                type,
                id,
                new RecordCommand.Replace<>(RecordCommand.Replace.ANY_VERSION, received, own, client.noReplyTo()),
                true);
        onWritten(type, id, Optional.of(own));
    }

    @Override
    public <T> void put(EntityTypeKey<RecordCommand<T>> type, String id, T value) {
        Objects.requireNonNull(value, "The record to put is null");
        if (load(type, id).value.isPresent()) {
            replace(type, id, value);
        } else {
            create(type, id, value);
        }
    }

    @Override
    public <T> boolean delete(EntityTypeKey<RecordCommand<T>> type, String id) {
        boolean exists = load(type, id).value.isPresent();
        if (exists) {
            remove(type, id);
            if (catalog().cascades(type)) {
                new Cascade(this, reads, catalog()).run(type, id);
            }
        }
        return exists;
    }

    /** Deletes a record that exists, without its cascades. */
    <T> void remove(EntityTypeKey<RecordCommand<T>> type, String id) {
        writes.add(type, id, new RecordCommand.Delete<>(client.noReplyTo()), true);
        onWritten(type, id, Optional.empty());
    }

    /** Returns the present values of the records that a query has selected, and of those that this attempt has written. They must not be changed. */
    Map<String, Object> withWritten(EntityTypeKey<?> type, Set<String> selected) {
        for (String id : selected) {
            if (commanded.contains(new Id(type, id))) {
                throw afterWrite("cascade a deletion", new Id(type, id));
            }
        }
        Map<String, Object> found = new LinkedHashMap<>(recordsOf(type, List.copyOf(selected)));
        for (TransactionStep step : writes.steps) {
            if (step.type().equals(type) && step.command() instanceof ShardingEnvelope<?> write) {
                Known known = records.get(new Id(type, write.entityId()));
                if (known != null) {
                    known.value.ifPresent(value -> found.putIfAbsent(write.entityId(), value));
                }
            }
        }
        return found;
    }

    @Override
    public TableCatalog catalog() {
        return TableCatalog.of(client.node.system());
    }

    /** Returns the versions of the records of one class that this attempt has read. */
    List<String> versionsOf(Class<?> recordClass) {
        return records.values().stream()
                .filter(known -> known.before.map(Object::getClass).equals(Optional.of(recordClass)))
                .map(Known::version)
                .toList();
    }
}
