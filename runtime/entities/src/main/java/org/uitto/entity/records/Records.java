package org.uitto.entity.records;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Field;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.internal.table.Deletions;
import org.uitto.entity.internal.table.FieldRef;
import org.uitto.entity.internal.table.TableCatalog;
import org.uitto.entity.records.RecordCall.Options;
import org.uitto.entity.records.RecordCommand.Create;
import org.uitto.entity.records.RecordCommand.Delete;
import org.uitto.replicated.InvalidArgumentException;
import org.uitto.replicated.ReplicationException;

/**
 * Creates, reads, updates and deletes the records of a {@link org.uitto.entity.Table} or a {@link RecordBehavior}, on any node or client. Each call is linearizable for each record.
 * Thread-safe. Share one instance and its copies: they queue the updates of a record, which would otherwise conflict.
 *
 * <p>A call fails with a {@link ReplicationException}, which is {@link ReplicationException.UnknownOutcome} after its timeout. An id has 1 to 1,000
 * characters; any other causes an {@link InvalidArgumentException}. A write stores the value at its call: mutable records are copied.
 *
 * <p>During a rollout, a call fails if the caller or the leader refuses the other's value. An update also fails whenever the two read a
 * record differently, if its class reuses a field's former name, or has parts other than non-generic records, sealed interfaces, enums, and
 * the JDK's values and typed collections.
 *
 * @param <T> the record class
 */
public final class Records<T> {
    /** The maximum number of ids in one call of {@link #getAll}. */
    public static final int MAX_IDS = 1_000;

    /** Added to the time for which Uitto retries a command, so that a failure names its cause. */
    private static final Duration TIMEOUT_MARGIN = Duration.ofSeconds(5);

    private final ActorSystem<?> system;
    final EntityTypeKey<RecordCommand<T>> typeKey;
    final Options options;

    /** The last of the pending updates of each record. */
    private final Map<String, CompletableFuture<Done>> lastUpdates;

    private Records(
            ActorSystem<?> system,
            EntityTypeKey<RecordCommand<T>> typeKey,
            Options options,
            Map<String, CompletableFuture<Done>> lastUpdates) {
        this.system = system;
        this.typeKey = typeKey;
        this.options = options;
        this.lastUpdates = lastUpdates;
    }

    /** Returns the records of a type. The timeout is {@code uitto.proxy.give-up-after} plus 5 s, which is 15 s by default. */
    public static <T> Records<T> of(ActorSystem<?> system, EntityTypeKey<RecordCommand<T>> typeKey) {
        Duration timeout = system.settings()
                .config()
                .getDuration("uitto.proxy.give-up-after")
                .plus(TIMEOUT_MARGIN);
        Executor callbacks = system.classicSystem().dispatchers().lookup("uitto.callback-dispatcher");
        return new Records<>(
                system,
                typeKey,
                new Options(timeout, callbacks, Optional.empty(), Optional.empty()),
                new ConcurrentHashMap<>());
    }

    /**
     * Like {@link #of(ActorSystem, EntityTypeKey)}, for a table.
     *
     * @throws IllegalArgumentException if the class is no table
     */
    public static <T> Records<T> of(ActorSystem<?> system, Class<T> table) {
        return of(system, Tables.keyOf(table));
    }

    /** Returns the form whose methods wait for their results. */
    public BlockingRecords<T> blocking() {
        return new BlockingRecords<>(this);
    }

    /** Returns a copy with another timeout for each call, including all attempts of an update. */
    public Records<T> withTimeout(Duration timeout) {
        if (timeout.toMillis() < 1) {
            throw new InvalidArgumentException(
                    "The timeout must be at least 1 ms, but is " + timeout.toMillis() + " ms");
        }
        return with(new Options(timeout, options.executor(), options.key(), options.fingerprint()));
    }

    /**
     * Returns a copy for one write to a record, which takes effect once however often it is repeated; see {@link EntityRef#withIdempotencyKey}. The
     * repeat of a stored update calls its function with the same value as before, only to compare: it must not return another result. Reads ignore the key.
     *
     * <p>Another result causes {@code IdempotencyKeyReused}, and an exception is ignored. For that comparison, the key stores the old
     * record too. An update or a {@code put} that its function or a unique key refuses leaves the key unused, and no call with that key
     * that has ended before takes effect.
     */
    public Records<T> withIdempotencyKey(String key) {
        return with(new Options(options.timeout(), options.executor(), Optional.of(key), Optional.empty()));
    }

    /** Like {@link #withIdempotencyKey(String)}, but compares only {@code fingerprint}, so a repeat may have another timestamp, for example. The repeat of a stored update does not call its function. */
    public Records<T> withIdempotencyKey(String key, String fingerprint) {
        if (fingerprint.isEmpty()) {
            throw new InvalidArgumentException("The fingerprint of a write must not be empty");
        }
        return with(new Options(options.timeout(), options.executor(), Optional.of(key), Optional.of(fingerprint)));
    }

    Records<T> on(Executor executor) {
        return with(new Options(options.timeout(), executor, options.key(), options.fingerprint()));
    }

    private Records<T> with(Options changed) {
        return new Records<>(system, typeKey, changed, lastUpdates);
    }

    /** Stores a new record. Returns false, and changes nothing, if the id already has one. */
    public CompletionStage<Boolean> create(String id, T value) {
        T own = copyOf(Objects.requireNonNull(value, "The record to create is null"));
        requireNoTransaction();
        return run(call -> call.ask(refFor(id), "create", 0, replyTo -> new Create<>(own, replyTo)));
    }

    /** Reads a record. */
    public CompletionStage<Optional<T>> get(String id) {
        return read(call -> call.get(id));
    }

    /** Reads up to {@value #MAX_IDS} records, and returns those that exist, in the order of {@code ids}. It sees one moment of each group. */
    public CompletionStage<Map<String, T>> getAll(Collection<String> ids) {
        return typed(ClusterSharding.get(system).getRecords(typeKey, ids, options.timeout()));
    }

    /**
     * Reads the records of all rows that a query selects, by id and in its order. A record with several rows has the place of the first. It sees
     * one moment of each group. The result must fit in memory and in the timeout.
     *
     * <p>It reads at the level of the query, and finds the end of a {@code skip} first. A result of more than 1,000 records or 128 KiB
     * comes from a state that the replica holds, and starts again if that is released. A record that cannot be read fails it with
     * {@code Rejected}.
     *
     * @throws IllegalArgumentException if the view belongs to another type
     */
    public CompletionStage<Map<String, T>> list(ViewQuery<?> query) {
        return typed(ClusterSharding.get(system).readRecords(typeKey, Optional.of(query), options.timeout()));
    }

    /** Reads all records, in the order of their ids as strings. As for {@link #list}, they are from one moment of each group, and must fit in memory and the timeout. */
    public CompletionStage<Map<String, T>> all() {
        return typed(ClusterSharding.get(system).readRecords(typeKey, Optional.empty(), options.timeout()));
    }

    @SuppressWarnings("unchecked") // The states of this type are records.
    private CompletionStage<Map<String, T>> typed(CompletionStage<Map<String, Object>> records) {
        return read(_ -> records.thenApply(found -> Collections.unmodifiableMap((Map<String, T>) found)));
    }

    /** Reads the record that has a unique key. */
    public CompletionStage<Optional<T>> find(Unique<T> unique, Key key) {
        requireOwn(unique);
        return read(call -> call.find(unique, key).thenApply(found -> found.map(Map.Entry::getValue)));
    }

    /** Like {@link #find}, but returns the record with its id. */
    public CompletionStage<Optional<Map.Entry<String, T>>> findEntry(Unique<T> unique, Key key) {
        requireOwn(unique);
        return read(call -> call.find(unique, key));
    }

    private void requireOwn(Unique<T> unique) {
        if (!unique.typeKey().equals(typeKey)) {
            throw new IllegalArgumentException("The unique key " + unique.name() + " belongs to "
                    + unique.typeKey().name() + ", not to " + typeKey.name());
        }
    }

    /**
     * Replaces a record atomically with the result of a function, and returns that; empty if the id has no record. It takes two round
     * trips, and replicates the whole record. It compares a hash of the serialized record, so it also notices a repair, and a record that
     * was deleted and created again.
     *
     * @param change runs in this process, and again whenever the record has changed meanwhile. So it must have no side effects, and must not
     *     block. If it throws, the call fails with that exception and has no effect
     */
    public CompletionStage<Optional<T>> update(String id, UnaryOperator<T> change) {
        requireNoTransaction();
        UnaryOperator<T> onCopies = stored -> copyOf(Objects.requireNonNull(
                change.apply(copyOf(stored)),
                "The function of an update returned null. Use delete to remove a record"));
        return write(id, onCopies, Optional.empty(), stored -> stored);
    }

    /**
     * Stores a record, whether or not the id has one. It overwrites concurrent changes, so use {@link #update} for a value that is computed from the
     * stored one. Like an update, it takes two round trips, and is rejected if it would lose a field that this process lacks.
     */
    public CompletionStage<Done> put(String id, T value) {
        T own = copyOf(Objects.requireNonNull(value, "The record to put is null"));
        requireNoTransaction();
        return write(id, _ -> own, Optional.of(own), _ -> Done.done());
    }

    private <R> CompletionStage<R> write(
            String id, UnaryOperator<T> change, Optional<T> initial, Function<Optional<T>, R> toResult) {
        EntityRef<RecordCommand<T>> ref = refFor(id);
        CompletableFuture<Done> turn = new CompletableFuture<>();
        CompletableFuture<R> result = run(call -> call.onExecutor(turn)
                .thenCompose(_ -> new RecordUpdate<>(call, ref, change, initial).start())
                .thenApply(toResult));
        CompletableFuture<Done> ended = result.handle((_, _) -> Done.done());
        CompletionStage<Done> previous =
                Objects.requireNonNullElse(lastUpdates.put(id, ended), completedFuture(Done.done()));
        previous.thenAccept(turn::complete);
        var _ = ended.thenRun(() -> lastUpdates.remove(id, ended));
        return result;
    }

    /**
     * Deletes a record, and returns whether it existed. Its id can be used again. For a table, it applies the {@code onDelete} of each
     * reference in the same transaction, and fails with an {@link IllegalStateException} if that would have more than 1,000 writes. Such a
     * deletion is a procedure, so wait for it before you write the record again.
     */
    public CompletionStage<Boolean> delete(String id) {
        requireNoTransaction();
        EntityRef<RecordCommand<T>> ref = refFor(id);
        return run(call -> TableCatalog.of(system).cascades(typeKey)
                ? deletions().atomically(typeKey, id, options.key(), options.fingerprint(), options.timeout())
                : call.ask(ref, "delete", 0, Delete::new));
    }

    /**
     * Like {@link #delete}, for a cascade of any size. It is not atomic: it deletes the children before their parents, in many
     * transactions, each with the timeout. It never leaves an orphan. If it fails, repeat it.
     *
     * <ul>
     *   <li>It first looks for a {@code RESTRICT} at any depth, and then deletes nothing. One that is written later stops it midway.
     *   <li>It spares a record that has got another parent meanwhile, and checks at least the nearest 100 ancestors for that.
     *   <li>It keeps the ids in memory, except for cleared records, and for tables without children and without a {@code RESTRICT} of their
     *       own.
     *   <li>Records in a cycle go in one transaction, which has room for about 200. A longer cycle is refused before any deletion.
     * </ul>
     *
     * @throws InvalidArgumentException if this instance has an idempotency key
     */
    public CompletionStage<Boolean> deleteInBatches(String id) {
        requireNoTransaction();
        if (options.key().isPresent()) {
            throw new InvalidArgumentException("deleteInBatches takes no idempotency key. Repeat it without one");
        }
        return TableCatalog.of(system).cascades(typeKey)
                ? deletions().inBatches(typeKey, id, options.timeout(), options.executor())
                : delete(id);
    }

    private Deletions deletions() {
        return ClusterSharding.get(system).deletions();
    }

    /**
     * Returns the query of a table's index, in the order of its fields.
     *
     * @param field such as {@code Pet::name}
     * @throws InvalidArgumentException for a lambda, or a field without an index
     */
    public ViewQuery<Done> query(Field<T> field) {
        return query(FieldRef.resolve(field).view());
    }

    /**
     * Like {@link #list}, for the records whose indexed field has a value, or contains it. Null selects the empty fields.
     *
     * @throws InvalidArgumentException as {@link #query(Field)} does, or if the field has another type than the value
     */
    public CompletionStage<Map<String, T>> listBy(Field<T> field, @Nullable Object value) {
        return list(query(field).prefix(FieldRef.resolve(field).prefixOf(value)));
    }

    /**
     * Like {@link #find}, for the unique key that starts with a table's field.
     *
     * @param others the values of its further fields
     * @throws InvalidArgumentException if there is no such key, or the values do not fit its fields
     */
    public CompletionStage<Optional<T>> findBy(Field<T> field, @Nullable Object value, @Nullable Object... others) {
        FieldRef<T> first = FieldRef.resolve(field);
        return find(first.unique(), first.keyOf(value, others));
    }

    /** Like {@link #findBy}, but returns the record with its id. */
    public CompletionStage<Optional<Map.Entry<String, T>>> findEntryBy(
            Field<T> field, @Nullable Object value, @Nullable Object... others) {
        FieldRef<T> first = FieldRef.resolve(field);
        return findEntry(first.unique(), first.keyOf(value, others));
    }

    /** Returns {@link ClusterSharding#query} for a view of these records. */
    public <Value> ViewQuery<Value> query(View<T, Value> view) {
        return ClusterSharding.get(system).query(view);
    }

    private void requireNoTransaction() {
        ClusterSharding.requireNoForeignTransaction(typeKey);
        if (ClusterSharding.isInTransaction()) {
            throw new IllegalStateException(
                    "A write to the records of " + typeKey.name()
                            + " would bypass the transaction, and be repeated with each attempt. Use tx.create, tx.update, tx.put or tx.delete.");
        }
    }

    private T copyOf(T value) {
        return ClusterSharding.get(system).copyOf(value);
    }

    private EntityRef<RecordCommand<T>> refFor(String id) {
        return ClusterSharding.get(system).entityRefFor(typeKey, id);
    }

    <R> CompletableFuture<R> run(Function<RecordCall<T, R>, CompletionStage<R>> steps) {
        return new RecordCall<T, R>(system, typeKey, options, true).run(steps);
    }

    private <R> CompletableFuture<R> read(Function<RecordCall<T, R>, CompletionStage<R>> steps) {
        return new RecordCall<T, R>(system, typeKey, options, false).run(steps);
    }
}
