package org.uitto.rocksdb.internal;

import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;
import org.uitto.store.internal.StoreView;

/** A view on a RocksDB snapshot. Immutable states share views and have no end of life, so an unreachable view closes itself. */
final class RocksView implements StoreView {
    private static final Cleaner CLEANER = Cleaner.create();

    /** The native part of a view, which the store tracks without keeping the view reachable. */
    static final class Handle {
        private final ReadOptions options;
        private final ReferenceCount references;
        private final long sequenceNumber;
        private final CompletableFuture<Boolean> released = new CompletableFuture<>();

        Handle(RocksDB db, String group, Consumer<Handle> onReleased) {
            Snapshot snapshot = db.getSnapshot();
            sequenceNumber = snapshot.getSequenceNumber();
            options = new ReadOptions().setSnapshot(snapshot);
            references = new ReferenceCount("A view of the disk store of group " + group, () -> {
                options.close();
                db.releaseSnapshot(snapshot);
                released.complete(true);
                onReleased.accept(this);
            });
        }

        void close() {
            if (references.close()) {
                references.release();
            }
        }

        /** Closes the view if it precedes a write, and waits for its reads. */
        void releaseIfBefore(long writeSequenceNumber) {
            if (sequenceNumber < writeSequenceNumber) {
                close();
                released.join();
            }
        }
    }

    private final RocksStore store;
    private final Handle handle;
    private final EmptyRanges emptyRanges;
    private final LongAdder reads;
    private final Cleaner.Cleanable cleanable;
    private final @Nullable RocksIterator shared;

    RocksView(RocksStore store, Handle handle, EmptyRanges emptyRanges, LongAdder reads) {
        this.store = store;
        this.handle = handle;
        this.emptyRanges = emptyRanges;
        this.reads = reads;
        this.cleanable = CLEANER.register(this, handle::close);
        this.shared = null;
    }

    private RocksView(RocksView view, RocksIterator shared) {
        this.store = view.store;
        this.handle = view.handle;
        this.emptyRanges = view.emptyRanges;
        this.reads = view.reads;
        this.cleanable = view.cleanable;
        this.shared = shared;
    }

    @Override
    public <T> T withSharedIterator(Function<StoreView, T> query) {
        return read(db -> {
            try (ReadOptions options =
                            new ReadOptions(handle.options).setMaxSkippableInternalKeys(RocksScan.MAX_DELETED_KEYS);
                    RocksIterator entries = db.newIterator(options)) {
                return query.apply(new RocksView(this, entries));
            }
        });
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        reads.increment();
        return read(db -> Optional.ofNullable(db.get(handle.options, key))).orElse(null);
    }

    @Override
    public List<byte @Nullable []> getAll(List<byte[]> keys) {
        reads.add(keys.size());
        return read(db -> {
            List<byte @Nullable []> values =
                    new ArrayList<>(keys.isEmpty() ? List.of() : db.multiGetAsList(handle.options, keys));
            for (int i = 0; i < keys.size(); i++) {
                if (values.get(i) == null) {
                    // multiGetAsList returns null for a failed read too. For an absent key, this only repeats the
                    // filter lookups.
                    values.set(i, db.get(handle.options, keys.get(i)));
                }
            }
            return values;
        });
    }

    @Override
    public void scan(byte[] from, byte[] until, BiPredicate<byte[], byte[]> visitor) {
        scan(from, until, false, (key, value) -> visitor.test(key, value.get()));
    }

    private void scan(byte[] from, byte[] until, boolean isDescending, BiPredicate<byte[], Supplier<byte[]>> visitor) {
        read(db -> {
            new RocksScan(db, handle.options, emptyRanges, isDescending, visitor)
                    .run(new EmptyRanges.Range(from, until), shared);
            return true;
        });
    }

    @Override
    public void scanDescending(byte[] from, byte[] until, BiPredicate<byte[], byte[]> visitor) {
        scan(from, until, true, (key, value) -> visitor.test(key, value.get()));
    }

    @Override
    public void scanKeys(byte[] from, byte[] until, boolean isDescending, Predicate<byte[]> visitor) {
        scan(from, until, isDescending, (key, _) -> visitor.test(key));
    }

    private <T> T read(RocksStore.Operation<T> operation) {
        handle.references.retain();
        try {
            return store.run("read", operation);
        } finally {
            handle.references.release();
            Reference.reachabilityFence(this);
        }
    }

    @Override
    public void close() {
        cleanable.clean();
    }
}
