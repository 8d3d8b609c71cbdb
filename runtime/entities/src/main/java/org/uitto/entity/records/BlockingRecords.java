package org.uitto.entity.records;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.Field;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.entity.ViewQuery;
import org.uitto.replicated.ReplicationException;

/**
 * The form of {@link Records} that waits for each result, for controllers. It throws the failure itself, not a {@link CompletionException}. An
 * interrupt causes {@link ReplicationException.UnknownOutcome}. Do not call it in an actor, a handler or a simulation. Thread-safe.
 *
 * @param <T> the record class
 */
public final class BlockingRecords<T> {
    private final Records<T> records;

    BlockingRecords(Records<T> records) {
        this.records = records;
    }

    /** Returns a copy with another timeout for each call. */
    public BlockingRecords<T> withTimeout(Duration timeout) {
        return records.withTimeout(timeout).blocking();
    }

    /** Returns a copy for one repeatable write; see {@link Records#withIdempotencyKey(String)}. */
    public BlockingRecords<T> withIdempotencyKey(String key) {
        return records.withIdempotencyKey(key).blocking();
    }

    /** Returns a copy for one repeatable write; see {@link Records#withIdempotencyKey(String, String)}. */
    public BlockingRecords<T> withIdempotencyKey(String key, String fingerprint) {
        return records.withIdempotencyKey(key, fingerprint).blocking();
    }

    /** Stores a new record. Returns false, and changes nothing, if the id already has one. */
    public boolean create(String id, T value) {
        return call(true, own -> own.create(id, value));
    }

    /** Reads a record. */
    public Optional<T> get(String id) {
        return call(false, own -> own.get(id));
    }

    /** Reads several records; see {@link Records#getAll}. */
    public Map<String, T> getAll(Collection<String> ids) {
        return call(false, own -> own.getAll(ids));
    }

    /** Reads the records that a query selects; see {@link Records#list}. */
    public Map<String, T> list(ViewQuery<?> query) {
        return call(false, own -> own.list(query));
    }

    /** Reads all records; see {@link Records#all}. */
    public Map<String, T> all() {
        return call(false, Records::all);
    }

    /** Reads the record that has a unique key. */
    public Optional<T> find(Unique<T> unique, Key key) {
        return call(false, own -> own.find(unique, key));
    }

    /** Like {@link #find}, but returns the record with its id. */
    public Optional<Map.Entry<String, T>> findEntry(Unique<T> unique, Key key) {
        return call(false, own -> own.findEntry(unique, key));
    }

    /** Replaces a record atomically; see {@link Records#update}. The function runs on the calling thread. */
    public Optional<T> update(String id, UnaryOperator<T> change) {
        return call(true, own -> own.update(id, change));
    }

    /** Stores a record, whether or not the id has one; see {@link Records#put}. */
    public void put(String id, T value) {
        call(true, own -> own.put(id, value));
    }

    /** Deletes a record, and returns whether it existed. */
    public boolean delete(String id) {
        return call(true, own -> own.delete(id));
    }

    /** Deletes a record with a cascade of any size; see {@link Records#deleteInBatches}. */
    public boolean deleteInBatches(String id) {
        return call(true, true, own -> own.deleteInBatches(id));
    }

    /** Reads the records whose indexed field has a value; see {@link Records#listBy}. */
    public Map<String, T> listBy(Field<T> field, @Nullable Object value) {
        return call(false, own -> own.listBy(field, value));
    }

    /** Reads the record that has the unique key of a field; see {@link Records#findBy}. */
    public Optional<T> findBy(Field<T> field, @Nullable Object value, @Nullable Object... others) {
        return call(false, own -> own.findBy(field, value, others));
    }

    /** Like {@link #findBy}, but returns the record with its id. */
    public Optional<Map.Entry<String, T>> findEntryBy(
            Field<T> field, @Nullable Object value, @Nullable Object... others) {
        return call(false, own -> own.findEntryBy(field, value, others));
    }

    /** Returns the query of a table's index; see {@link Records#query(Field)}. */
    public ViewQuery<Done> query(Field<T> field) {
        return records.query(field);
    }

    /** Returns the query of a view of these records, to run with {@link #list} or {@link #await}. */
    public <Value> ViewQuery<Value> query(View<T, Value> view) {
        return records.query(view);
    }

    /** Passes the timeout to a request and waits for its result, as in {@code await(query::count)}. */
    public <R> R await(Function<Duration, CompletionStage<R>> request) {
        // The request may be a write.
        return call(true, own -> own.<R>run(_ -> request.apply(own.options.timeout())));
    }

    private <R> R call(boolean isWrite, Function<Records<T>, CompletionStage<R>> method) {
        return call(isWrite, false, method);
    }

    /**
     * Runs the callbacks of a call on this thread. It has a deadline of its own, because the actor system may terminate.
     *
     * @param isLong whether the timeout starts again after each callback
     */
    private <R> R call(boolean isWrite, boolean isLong, Function<Records<T>, CompletionStage<R>> method) {
        BlockingQueue<Runnable> callbacks = new LinkedBlockingQueue<>();
        long endNanos = System.nanoTime() + records.options.timeout().toNanos();
        CompletableFuture<R> result = method.apply(records.on(callbacks::add)).toCompletableFuture();
        try {
            while (!result.isDone()) {
                Runnable next = callbacks.poll(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                if (next == null) {
                    throw RecordCall.timedOut(records.typeKey, records.options.timeout(), isWrite)
                            .withCaller();
                }
                next.run();
                endNanos =
                        isLong ? System.nanoTime() + records.options.timeout().toNanos() : endNanos;
            }
            return result.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw RecordCall.unfinished(records.typeKey, "was interrupted", isWrite)
                    .withCaller();
        } catch (CompletionException e) {
            throw withCaller(e.getCause() instanceof RuntimeException cause ? cause : e);
        } finally {
            result.cancel(false); // Lets the next update of the record start.
        }
    }

    /** Makes a failure show the calling method, unless it was thrown on this thread. */
    private static RuntimeException withCaller(RuntimeException failure) {
        if (Arrays.stream(failure.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals(BlockingRecords.class.getName()))) {
            return failure;
        } else if (failure instanceof ReplicationException own) {
            return own.withCaller();
        } else if (failure.getSuppressed().length == 0) { // The application may throw one instance many times.
            failure.addSuppressed(new Exception("The blocking call that failed"));
        }
        return failure;
    }
}
