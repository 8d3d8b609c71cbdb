package org.uitto.entity.transactions;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.annotation.DoNotInherit;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Field;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.entity.ViewPage;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.entity.internal.table.FieldRef;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Tables;

/**
 * The reads and writes of a {@link Procedure}, or of one attempt of {@link Transactions#run}. In the latter, each read
 * waits for the leader, and is checked again at the commit. Valid only inside the function; not thread-safe.
 *
 * <p>{@link #get} and {@link #count} see the attempt's own writes to records. Any other read throws an {@link IllegalStateException} after a write that could change its result.
 *
 * <p>Mutable records are copied in both directions. A write stores the value at its call, and a change of a record that
 * was read has no effect until it is written.
 */
@DoNotInherit
public interface Transaction extends Writes {
    /** Returns an entity for {@link #read}, {@link #write} or {@link #tell}. */
    default <Command> EntityRef<Command> entityRefFor(EntityTypeKey<Command> type, String id) {
        throw new UnsupportedOperationException("Only the transactions of Uitto implement this method");
    }

    /** Returns the query of all rows of a view, to be narrowed and passed to {@link #list} or {@link #rows}. */
    default <Value> ViewQuery<Value> query(View<?, Value> view) {
        throw new UnsupportedOperationException("Only the transactions of Uitto implement this method");
    }

    /** Runs a command that persists nothing. The transaction commits only if its reply is still the same. */
    <Command, Reply> Reply read(EntityRef<Command> entity, Function<ActorRef<Reply>, Command> command);

    /** Reads a record. */
    <T> Optional<T> get(EntityTypeKey<RecordCommand<T>> type, String id);

    /** Reads the record that has a unique key. An empty result is protected too. */
    <T> Optional<T> find(Unique<T> unique, Key key);

    /** Like {@link #find}, but returns the record with its id. */
    default <T> Optional<Map.Entry<String, T>> findEntry(Unique<T> unique, Key key) {
        throw new UnsupportedOperationException("findEntry");
    }

    /**
     * Counts the rows that a query selects, without reading them. It includes the effect of the attempt's own writes to
     * records. No row may enter or leave the range before the commit.
     *
     * @throws IllegalStateException if the query has {@code skip} or {@code skipFailed}
     */
    default long count(ViewQuery<?> query) {
        throw new UnsupportedOperationException("count");
    }

    /**
     * Reads a page of rows, like {@link ViewQuery#page(int, Optional, java.time.Duration)}, whose cursors it shares. A
     * procedure may return the page.
     *
     * @param limit the maximum number of rows, from 1 to {@value ViewQuery#MAX_PAGE_ROWS}
     * @param cursor the {@link ViewPage#next} of the previous page; empty for the first
     * @throws IllegalArgumentException if the limit or the cursor is invalid
     */
    default <Value> ViewPage<Value> page(ViewQuery<Value> query, int limit, Optional<String> cursor) {
        throw new UnsupportedOperationException("page");
    }

    /** Like {@link #page(ViewQuery, int, Optional)}, but the value of each row is its record. */
    default <T> ViewPage<T> page(
            EntityTypeKey<RecordCommand<T>> type, ViewQuery<?> query, int limit, Optional<String> cursor) {
        throw new UnsupportedOperationException("page");
    }

    /**
     * Reads the records of the rows that a query selects, by id and in its order. No row may enter or leave its range before the commit.
     *
     * @param <T> the record class of the view's type
     * @throws IllegalStateException if there are more than {@value ViewQuery#MAX_PAGE_ROWS} rows, or the query has {@code skip} or {@code skipFailed}
     */
    <T> Map<String, T> list(ViewQuery<?> query);

    /** Like {@link #list(ViewQuery)}, for the first 1 to {@value ViewQuery#MAX_PAGE_ROWS} records, which must have at most that many rows. It protects the range that it has read. */
    <T> Map<String, T> list(ViewQuery<?> query, int limit);

    /** Like {@link #list(ViewQuery)}, but returns the rows, and so works for any entities. */
    <Value> List<ViewRow<Value>> rows(ViewQuery<Value> query);

    /** Like {@link #list(ViewQuery, int)}, but counts and returns the rows. */
    <Value> List<ViewRow<Value>> rows(ViewQuery<Value> query, int limit);

    /**
     * Reads all records of a small type, in the order of their ids. Any change of the type before the commit is a conflict.
     *
     * @throws IllegalStateException if there are more than {@value ViewQuery#MAX_PAGE_ROWS}
     */
    <T> Map<String, T> all(EntityTypeKey<RecordCommand<T>> type);

    /**
     * Streams all records of a type by id, in no useful order. Only a procedure that is passed to
     * {@link Transactions#read} can stream. It then runs on another thread, from one moment of the log, without a limit
     * on the number of its reads. It cannot use {@link #read} or {@link #find}. Consume the stream before it returns.
     *
     * <p>What the procedure keeps must fit on the node's heap. A failed entity, an erasure or a full heap fails it with {@code Rejected},
     * and the timeout with {@code NotLeader}. Cancelling its result ends it. If its node stops, it starts again on another. A node runs
     * four at a time, and further ones are retried. {@code list}, {@code rows} and {@code all} keep their limits.
     */
    default <T> Stream<Map.Entry<String, T>> stream(EntityTypeKey<RecordCommand<T>> type) {
        throw new UnsupportedOperationException("stream");
    }

    /** Like {@link #stream(EntityTypeKey)}, for the records of the rows that a query selects, each once and in its order. */
    default <T> Stream<Map.Entry<String, T>> stream(EntityTypeKey<RecordCommand<T>> type, ViewQuery<?> query) {
        throw new UnsupportedOperationException("stream");
    }

    /** Like {@link #stream(EntityTypeKey, ViewQuery)}, but streams the rows, and so works for any entities. */
    default <Value> Stream<ViewRow<Value>> streamRows(ViewQuery<Value> query) {
        throw new UnsupportedOperationException("streamRows");
    }

    /** Replaces a record with the result of a function, and returns that; empty if the id has no record. */
    <T> Optional<T> update(EntityTypeKey<RecordCommand<T>> type, String id, UnaryOperator<T> change);

    /** Stores a record, whether or not the id has one. */
    <T> void put(EntityTypeKey<RecordCommand<T>> type, String id, T value);

    /** Deletes a record, and returns whether it existed. For a table, it applies the {@code onDelete} of each reference, whose writes count towards {@link #MAX_STEPS}. */
    <T> boolean delete(EntityTypeKey<RecordCommand<T>> type, String id);

    /** Like {@link #get(EntityTypeKey, String)}, for a table. */
    default <T> Optional<T> get(Class<T> table, String id) {
        return get(Tables.keyOf(table), id);
    }

    /** Like {@link #all(EntityTypeKey)}, for a table. */
    default <T> Map<String, T> all(Class<T> table) {
        return all(Tables.keyOf(table));
    }

    /** Like {@link #stream(EntityTypeKey)}, for a table. */
    default <T> Stream<Map.Entry<String, T>> stream(Class<T> table) {
        return stream(Tables.keyOf(table));
    }

    /** Like {@link #stream(EntityTypeKey, ViewQuery)}, for a table. */
    default <T> Stream<Map.Entry<String, T>> stream(Class<T> table, ViewQuery<?> query) {
        return stream(Tables.keyOf(table), query);
    }

    /** Like {@link #page(EntityTypeKey, ViewQuery, int, Optional)}, for a table. */
    default <T> ViewPage<T> page(Class<T> table, ViewQuery<?> query, int limit, Optional<String> cursor) {
        return page(Tables.keyOf(table), query, limit, cursor);
    }

    /** Like {@link #update(EntityTypeKey, String, UnaryOperator)}, for a table. */
    default <T> Optional<T> update(Class<T> table, String id, UnaryOperator<T> change) {
        return update(Tables.keyOf(table), id, change);
    }

    /** Like {@link #put(EntityTypeKey, String, Object)}, for a table. */
    default <T> void put(Class<T> table, String id, T value) {
        put(Tables.keyOf(table), id, value);
    }

    /** Like {@link #delete(EntityTypeKey, String)}, for a table. */
    default <T> boolean delete(Class<T> table, String id) {
        return delete(Tables.keyOf(table), id);
    }

    /** Like {@link #query(View)}, for the index of a table's field, such as {@code Pet::name}. */
    default <T> ViewQuery<Done> query(Field<T> field) {
        return query(FieldRef.resolve(field).view());
    }

    /** Like {@link #list(ViewQuery)}, for the records whose indexed field has a value, or contains it. */
    default <T> Map<String, T> listBy(Field<T> field, @Nullable Object value) {
        return list(query(field).prefix(FieldRef.resolve(field).prefixOf(value)));
    }

    /** Like {@link #find}, for the unique key that starts with a table's field. {@code others} are the values of its further fields. */
    default <T> Optional<T> findBy(Field<T> field, @Nullable Object value, @Nullable Object... others) {
        FieldRef<T> first = FieldRef.resolve(field);
        return find(first.unique(), first.keyOf(value, others));
    }

    /** Like {@link #findBy}, but returns the record with its id. */
    default <T> Optional<Map.Entry<String, T>> findEntryBy(
            Field<T> field, @Nullable Object value, @Nullable Object... others) {
        FieldRef<T> first = FieldRef.resolve(field);
        return findEntry(first.unique(), first.keyOf(value, others));
    }
}
