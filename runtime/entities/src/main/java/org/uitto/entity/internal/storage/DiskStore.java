package org.uitto.entity.internal.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.EntityPage;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.release.RecordRewriter;
import org.uitto.entity.internal.release.RewriteScheduler;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.internal.release.VersionListener;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.store.internal.StoreException;
import org.uitto.store.internal.StoreProvider;
import org.uitto.store.internal.StoreView;
import org.uitto.store.internal.WorkingCopy;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.StoredRows;

/**
 * The store below the {@link DiskRecords} of one replica, from a snapshot until another is restored. A background task opens it. From its first
 * committed state on, it belongs to the replica's thread.
 *
 * <p>Writing the changes after 2 MiB, before the garbage collector copies them, would take more CPU time for each
 * command.
 */
public final class DiskStore implements StoredRows.Source {
    /** The stores in use in this JVM, whose changes share a part of the heap. */
    private static final AtomicInteger IN_USE = new AtomicInteger();

    private static final AtomicLong ALL_CHANGE_BYTES = new AtomicLong();
    private static final long SHARED_CHANGE_BYTES = Runtime.getRuntime().maxMemory() / 48;
    private static final long MIN_SHARE_BYTES = 64 << 10;

    /** Commands and events wait while the changes exceed their limit by this factor. */
    private static final int BACKPRESSURE_FACTOR = 4;

    private static final int CHANGE_BYTES_PER_TIMER = 4_096;

    public final EntityTypeKey<?> key;
    public final WorkingCopy copy;
    public final StoredEntityCodec codec;
    public final ChangeWriter writer;
    final LoadedValues loaded;
    final RecordRewriter rewriter;
    public final DiskViews views;

    final RewriteScheduler rewrites;
    private final StateStore.Setup setup;
    private final StoreProvider provider;
    private final int maxTimerCount;
    private final List<Runnable> waitingForWrite = new ArrayList<>();

    /** The last write that the replica knows of. */
    private ChangeWriter.Write lastWrite = new ChangeWriter.Write(0, null, null);

    /** The size of the changes that remained after a write that could not serialize all. */
    private long unwritableBytes;

    /** Its part of {@link #ALL_CHANGE_BYTES}. */
    private long changeBytes;

    private int pendingWriteCount;
    private long submittedWriteCount;
    private volatile long startedWriteCount;
    private boolean isInUse;

    /** @param differences receives, on any thread, how the records that are read differ from the classes */
    public DiskStore(
            EntityTypeKey<?> key,
            ActorSystem<?> system,
            StateStore.Setup setup,
            Predicate<String> isActive,
            Function<DiskStore, DiskViews> newViews,
            VersionListener differences) {
        KryoCodec kryo = KryoCodec.get(system);
        this.key = key;
        this.setup = setup;
        this.provider = setup.stores().provider();
        this.copy = new WorkingCopy(provider, setup.group());
        this.codec = new StoredEntityCodec(kryo, differences);
        this.rewriter = new RecordRewriter(copy, codec, kryo, differences);
        rewriter.postpone();
        this.rewrites = new RewriteScheduler(rewriter, copy, this::submit, system, setup);
        this.views = newViews.apply(this);
        this.writer = new ChangeWriter(copy, codec, views);
        this.loaded = new LoadedValues(this, isActive);
        this.maxTimerCount = (int) Math.max(2, provider.maxChangeBytes() / CHANGE_BYTES_PER_TIMER);
    }

    /** See {@link StoreProvider#runsClassPath}. */
    public boolean runsClassPath() {
        return provider.runsClassPath();
    }

    /** Returns how many timers are kept on the heap. */
    public int maxTimerCount() {
        return maxTimerCount;
    }

    /** Returns the size at which changes are written: an equal share, or more if the other stores leave room. */
    long maxChangeBytes() {
        return Math.max(
                shareBytes(),
                Math.min(provider.maxChangeBytes(), SHARED_CHANGE_BYTES - ALL_CHANGE_BYTES.get() + changeBytes));
    }

    private void setChangeBytes(long bytes) {
        ALL_CHANGE_BYTES.addAndGet(bytes - changeBytes);
        changeBytes = bytes;
    }

    /** Returns the size at which loaded values are evicted. */
    long shareBytes() {
        return Math.min(
                provider.maxChangeBytes(), Math.max(MIN_SHARE_BYTES, SHARED_CHANGE_BYTES / Math.max(1, IN_USE.get())));
    }

    static long changeBytesOf(EntityTable table) {
        return table.disk().changedBytes()
                + table.disk().indexes().rows().heapBytes()
                + table.rows().stored().heapBytes();
    }

    StoredEntity entity(String id) {
        return (StoredEntity) valueOf(id);
    }

    @Override
    public byte @Nullable [] get(RowKey row) {
        return (byte[]) ((Optional<?>) valueOf(row)).orElse(null);
    }

    private Object valueOf(Object idOrRow) {
        Object value = loaded.find(idOrRow);
        return value != null
                ? value
                : readNow(
                        idOrRow,
                        view -> loaded.read(view, List.of(idOrRow)).getFirst().getValue());
    }

    EntityPage page(DiskRecords records, PageQuery query) {
        EntityPage page = loaded.find(query) instanceof StoredIds ids ? ids.page(records, query) : null;
        return page != null
                ? page
                : Objects.requireNonNull(readNow(query, view -> StoredIds.read(view, records, query))
                        .page(records, query));
    }

    /** Blocks. That is intended while the store is opened. Later, it keeps a read that was not announced correct. */
    private <T> T readNow(Object subject, Function<StoreView, T> query) {
        if (!isInUse) {
            return copy.read(query);
        }
        if (!UniqueRows.isReadDirectly(subject)) {
            provider.onBlockingRead(subject + " of " + setup.group());
        }
        return readOnReplica(query);
    }

    /** Reads the store on the replica's thread, and so blocks it. */
    public <T> T readOnReplica(Function<StoreView, T> query) {
        try {
            return copy.read(query);
        } catch (StoreException e) {
            report(e); // The replica halts before it could send a rejection.
            throw e;
        }
    }

    @Override
    public <T> CompletableFuture<T> query(Function<StoreView, T> query) {
        return CompletableFuture.supplyAsync(() -> copy.read(query), provider.readExecutor())
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        report(StoreException.of(failure));
                    }
                });
    }

    /** Runs a task of the working copy, and after it {@code then} on the replica's thread. Thread-safe. */
    public void submit(Runnable task, Runnable then) {
        var _ = copy.submit(() -> {
                    task.run();
                    return then;
                })
                .whenComplete((next, failure) -> {
                    if (failure == null) {
                        setup.replica().execute(next);
                    } else {
                        report(StoreException.of(failure));
                    }
                });
    }

    /** Tells the replica that this store has failed. Thread-safe. */
    void report(StoreException failure) {
        setup.replica().execute(() -> {
            if (!copy.isClosed()) {
                setup.onFailure().accept(failure);
            }
        });
    }

    boolean mustWaitForWrite(EntityTable table) {
        return pendingWriteCount > 0 && changeBytesOf(table) > BACKPRESSURE_FACTOR * maxChangeBytes();
    }

    void load(EntityTable table, List<Object> keys, Runnable then) {
        if (mustWaitForWrite(table)) {
            waitingForWrite.add(then);
            return;
        }
        loaded.load(table, keys)
                .whenComplete((addValues, failure) -> setup.replica().execute(() -> {
                    if (failure == null) {
                        addValues.run();
                    }
                    then.run();
                }));
    }

    public void loadNow(EntityTable table, List<Object> keys) {
        readOnReplica(view -> {
            loaded.loadNow(view, table, keys);
            return true;
        });
    }

    /** Reads the records of these entities in the store, with null for none. Blocks; thread-safe. */
    List<@Nullable EntityRecord> storedRecords(List<String> ids) {
        List<@Nullable EntityRecord> records = new ArrayList<>(ids.size());
        copy.read(view -> loaded.read(view, List.copyOf(ids)))
                .forEach(entry -> records.add(((StoredEntity) entry.getValue()).record));
        return records;
    }

    EntityTable trim(EntityTable table) {
        return table.disk().indexes().trimmedBy() < lastWrite.number() ? table.trimmed(lastWrite) : table;
    }

    EntityTable onCommitted(EntityTable committed) {
        if (!isInUse) {
            isInUse = true;
            IN_USE.incrementAndGet();
            rewrites.proceed();
        }
        EntityTable table = trim(committed);
        setChangeBytes(changeBytesOf(table));
        boolean isDue =
                changeBytes > maxChangeBytes() + unwritableBytes || table.disk().needsTimers();
        if (isDue && pendingWriteCount == 0) {
            write(table, written -> written);
        }
        return table;
    }

    /** Writes the committed state in the background, and runs {@code then} while the store has exactly that state. */
    <T> CompletionStage<T> write(EntityTable table, Function<ChangeWriter.Write, T> then) {
        pendingWriteCount++;
        long number = ++submittedWriteCount;
        AtomicBoolean isWritten = new AtomicBoolean();
        return copy.submit(() -> {
                    startedWriteCount = number;
                    ChangeWriter.Write written = writer.write(table);
                    isWritten.set(true);
                    setup.replica().execute(() -> onWritten(table, written));
                    return then.apply(written);
                })
                .whenComplete((_, failure) -> {
                    // Commands would wait forever for a write that has failed, whatever the cause.
                    if (failure != null
                            && (!isWritten.get() || StageFailures.causeOf(failure) instanceof StoreException)) {
                        report(StoreException.of(failure));
                    }
                });
    }

    /** Writes the committed state, and removes its erased entities from the files. Later writes do not wait for that. */
    CompletionStage<Void> purge(EntityTable table) {
        return write(table, _ -> copy.purgeInBackground())
                .thenCompose(purge -> purge.whenComplete((_, failure) -> {
                    if (failure != null) {
                        report(StoreException.of(failure));
                    }
                }));
    }

    /** Returns the number of writes so far, none of which has a later state than the committed one. */
    public long submittedWriteCount() {
        return submittedWriteCount;
    }

    /** Returns the number of writes that a query may see. Thread-safe. */
    public long startedWriteCount() {
        return startedWriteCount;
    }

    private void onWritten(EntityTable table, ChangeWriter.Write written) {
        pendingWriteCount--;
        lastWrite = written;
        unwritableBytes = written.error() == null ? 0 : changeBytesOf(table.trimmed(written));
        loaded.onWritten(table.disk());
        releaseWaiting();
    }

    private void releaseWaiting() {
        List<Runnable> released = List.copyOf(waitingForWrite);
        waitingForWrite.clear();
        released.forEach(Runnable::run); // One may have to wait again.
    }

    void close() {
        if (isInUse && !copy.isClosed()) {
            IN_USE.decrementAndGet();
            setChangeBytes(0);
        }
        copy.close();
        releaseWaiting();
    }
}
