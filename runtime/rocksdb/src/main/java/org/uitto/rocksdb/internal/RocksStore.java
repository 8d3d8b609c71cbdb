package org.uitto.rocksdb.internal;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.uitto.store.internal.KeyValueStore;
import org.uitto.store.internal.StoreException;
import org.uitto.store.internal.StoreFile;
import org.uitto.store.internal.StoreView;

/** A working copy in one RocksDB database. It has no write-ahead log, because the Raft log holds all that follows a checkpoint. */
final class RocksStore implements KeyValueStore {
    /** A call of the native library. */
    interface Operation<T> {
        T apply(RocksDB db) throws RocksDBException, IOException;
    }

    /** A batch is native memory outside the budget, so a large write is divided. */
    private static final int BATCH_BYTES = 1 << 20;

    /** The group's changes wait during a step. */
    private static final Duration RECLAIM_STEP_TIME = Duration.ofSeconds(10);

    private static final byte[] NO_KEY = {};

    private final RocksProvider provider;
    private final String group;
    private final RocksDB database;
    private final WriteOptions writeOptions = new WriteOptions().setDisableWAL(true);
    private final RocksReclaimer reclaimer;
    private final ReferenceCount references;
    private final Set<RocksView.Handle> views = ConcurrentHashMap.newKeySet();
    private volatile long lastChangeSequenceNumber;

    /** Those of the latest view or write, which the next one inherits; null during a write. Guarded by this object's lock. */
    private @Nullable EmptyRanges emptyRanges = new EmptyRanges();

    RocksStore(RocksProvider provider, String group, RocksDB database, Consumer<RocksStore> onDisposed) {
        this.provider = provider;
        this.group = group;
        this.database = database;
        this.reclaimer = new RocksReclaimer(database, provider::usableBytes, RECLAIM_STEP_TIME);
        this.references = new ReferenceCount(
                "The disk store of group " + group,
                () -> provider.writeExecutor().execute(() -> {
                    database.close();
                    writeOptions.close();
                    onDisposed.accept(this);
                }));
    }

    @Override
    public synchronized StoreView view() {
        references.retain();
        RocksView.Handle handle = new RocksView.Handle(database, group, released -> {
            views.remove(released);
            references.release();
        });
        views.add(handle);
        EmptyRanges own = copyOfEmptyRanges();
        emptyRanges = emptyRanges == null ? null : own;
        return new RocksView(this, handle, own, provider.reads());
    }

    private EmptyRanges copyOfEmptyRanges() {
        return emptyRanges == null ? new EmptyRanges() : emptyRanges.copy();
    }

    @Override
    public void write(Consumer<Batch> changes) {
        EmptyRanges remaining;
        synchronized (this) {
            remaining = copyOfEmptyRanges();
            emptyRanges = null;
        }
        lastChangeSequenceNumber = run("write", db -> {
            try (WriteBatch batch = new WriteBatch()) {
                changes.accept(new DividedBatch(batch, remaining));
                db.write(writeOptions, batch);
            }
            return db.getLatestSequenceNumber();
        });
        synchronized (this) {
            emptyRanges = remaining;
        }
    }

    @Override
    public List<StoreFile> checkpoint(String folder) {
        return run("checkpoint", db -> {
            flush();
            if (provider.isReclaiming()) {
                reclaimer.step();
            }
            return provider.checkpoints().save(db, folder);
        });
    }

    /** RocksDB's own clipColumnFamily would rewrite all that remains. */
    @Override
    public void clip(byte[] from, byte[] until) {
        lastChangeSequenceNumber = run("clip", db -> {
            flush();
            byte[] last = db.getLiveFilesMetaData().stream()
                    .map(LiveFileMetaData::largestKey)
                    .max(Arrays::compareUnsigned)
                    .orElse(NO_KEY);
            drop(NO_KEY, from);
            drop(
                    until,
                    last.length > 0 && last[0] == SHARED ? new byte[] {SHARED} : Arrays.copyOf(last, last.length + 1));
            return db.getLatestSequenceNumber();
        });
    }

    @Override
    public void deleteRange(byte[] from, byte[] until) {
        lastChangeSequenceNumber = run("write", db -> {
            drop(from, until);
            return db.getLatestSequenceNumber();
        });
    }

    private void drop(byte[] from, byte[] until) throws RocksDBException {
        if (Arrays.compareUnsigned(from, until) < 0) {
            database.deleteFilesInRanges(database.getDefaultColumnFamily(), List.of(from, until), false);
            database.deleteRange(writeOptions, from, until);
        }
    }

    @Override
    public Runnable startPurge(List<byte[]> keys) {
        openViews().forEach(view -> view.releaseIfBefore(lastChangeSequenceNumber));
        return () -> run("purge", db -> {
            flush();
            new RocksPurge(db).run(keys);
            startNewManifest();
            return true;
        });
    }

    /**
     * The MANIFEST names the first and last keys of replaced tables until the next flush or compaction. Other changes replace it only after
     * it has grown by a quarter, so this flushes a temporary column family.
     */
    private void startNewManifest() throws RocksDBException {
        try (ColumnFamilyOptions options = new ColumnFamilyOptions();
                ColumnFamilyHandle temporary =
                        database.createColumnFamily(new ColumnFamilyDescriptor(new byte[] {'x'}, options))) {
            database.put(temporary, writeOptions, NO_KEY, NO_KEY);
            flush(temporary);
            database.dropColumnFamily(temporary);
        }
    }

    private synchronized List<RocksView.Handle> openViews() {
        return List.copyOf(views);
    }

    private void flush() throws RocksDBException {
        flush(database.getDefaultColumnFamily());
    }

    private void flush(ColumnFamilyHandle family) throws RocksDBException {
        try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
            database.flush(options, family);
        }
    }

    /** Returns the size of the tables; 0 once the store is closed. */
    synchronized long sizeBytes() {
        return references.isClosed() ? 0 : run("measure", db -> db.getLongProperty("rocksdb.live-sst-files-size"));
    }

    /** Runs an operation, during which the database stays open. */
    <T> T run(String verb, Operation<T> operation) {
        references.retain();
        try {
            return operation.apply(database);
        } catch (RocksDBException | IOException e) {
            throw failure(verb, e);
        } finally {
            references.release();
        }
    }

    private StoreException failure(String verb, Exception cause) {
        return references.isClosed()
                ? new StoreException(
                        StoreException.Kind.CLOSED, "The disk store of group " + group + " is closed", cause)
                : provider.failure(verb, group, cause);
    }

    @Override
    public synchronized void close() {
        if (references.close()) {
            provider.writeExecutor().execute(() -> {
                database.cancelAllBackgroundWork(false); // Ends a purge, which may take minutes.
                views.forEach(RocksView.Handle::close);
                references.release();
            });
        }
    }

    private final class DividedBatch implements Batch {
        private final WriteBatch batch;
        private final EmptyRanges remaining;
        private long sizeBytes;

        DividedBatch(WriteBatch batch, EmptyRanges remaining) {
            this.batch = batch;
            this.remaining = remaining;
        }

        @Override
        public void put(byte[] key, byte[] value) {
            add(key, value);
        }

        @Override
        public void delete(byte[] key) {
            add(key, null);
        }

        private void add(byte[] key, byte @Nullable [] value) {
            if (!batch.isOwningHandle()) {
                throw new IllegalStateException("The batch is used after its write");
            }
            try {
                if (value == null) {
                    batch.delete(key);
                } else {
                    batch.put(key, value);
                    remaining.onPut(key);
                }
                sizeBytes += key.length + (value == null ? 0 : value.length);
                if (sizeBytes >= BATCH_BYTES) {
                    database.write(writeOptions, batch);
                    batch.clear();
                    sizeBytes = 0;
                }
            } catch (RocksDBException e) {
                throw failure("write", e);
            }
        }
    }
}
