package org.uitto.store.internal;

import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A {@link KeyValueStore} with the order of its use: one {@linkplain #submit task} at a time changes it, and any thread reads the result of the
 * last complete write.
 */
public final class WorkingCopy {
    private final StoreProvider provider;
    private final String group;

    // Guarded by this object's lock.
    private CompletableFuture<?> lastTask = CompletableFuture.completedFuture(null);
    private @Nullable KeyValueStore store;
    private volatile boolean isClosed;

    /** Null until there is a store, which is created for the first write. */
    private volatile @Nullable StoreView view;

    /** The number of pins of each view that has some. Guarded by this object's lock. */
    private final Map<StoreView, Integer> pinCounts = new HashMap<>();

    /** Incremented by a task before it drops whole files, which even an earlier view then lacks. */
    private final AtomicInteger dropCount = new AtomicInteger();

    // Only for tasks.
    private final Set<byte[]> keysToPurge = new TreeSet<>(Arrays::compareUnsigned);
    private boolean isClipped;
    private @Nullable StoreException failure;
    private CompletableFuture<Void> lastPurge = CompletableFuture.completedFuture(null);

    public WorkingCopy(StoreProvider provider, String group) {
        this.provider = provider;
        this.group = group;
    }

    /** Runs a task that may block, after all earlier ones. Only a task may call the methods that change the store. */
    public synchronized <T> CompletableFuture<T> submit(Supplier<T> task) {
        CompletableFuture<T> result = lastTask.handleAsync((_, _) -> task.get(), provider.writeExecutor());
        lastTask = result.thenRun(() -> {}); // Does not retain the result.
        return result;
    }

    /** Runs a query, and repeats it if a write has replaced its view. Blocks. */
    public <T> T read(Function<StoreView, T> query) {
        while (true) {
            StoreView used = view;
            try {
                return query.apply(used == null ? EmptyView.INSTANCE : used);
            } catch (StoreException e) {
                if (e.kind() != StoreException.Kind.CLOSED || Objects.equals(used, view)) {
                    throw e;
                }
            }
        }
    }

    /** Keeps the result of the last complete write readable during later ones. Does not block. */
    public synchronized Pin pin() {
        StoreView pinned = Objects.requireNonNullElse(view, EmptyView.INSTANCE);
        pinCounts.merge(pinned, 1, Integer::sum);
        return new Pin(pinned);
    }

    /** The contents of the store at one moment. Thread-safe. It must be closed exactly once. */
    public final class Pin implements AutoCloseable {
        private final StoreView pinned;
        private final int dropsBefore = dropCount.get();

        private Pin(StoreView pinned) {
            this.pinned = pinned;
        }

        /** Runs a query. Blocks, and throws a {@link StoreException} if the data has been purged or dropped since. */
        public <T> T read(Function<StoreView, T> query) {
            T result = query.apply(pinned);
            if (dropCount.get() != dropsBefore) {
                throw new StoreException(
                        StoreException.Kind.CLOSED, "The store of " + group + " has dropped keys", null);
            }
            return result;
        }

        @Override
        public void close() {
            synchronized (WorkingCopy.this) {
                pinCounts.computeIfPresent(pinned, (_, count) -> count == 1 ? null : count - 1);
            }
            closeIfUnused(pinned);
        }
    }

    private void closeIfUnused(StoreView candidate) {
        synchronized (this) {
            if (candidate.equals(view) || pinCounts.containsKey(candidate)) {
                return;
            }
        }
        candidate.close();
    }

    /** Starts from a checkpoint instead of an empty store. */
    public void open(String folder, List<StoreFile> files) {
        use(provider.open(group, folder, files));
    }

    /** Starts from the contents of {@code parent}, in a task of that one, through a temporary checkpoint in {@code folder}. */
    public void openCopyOf(WorkingCopy parent, String folder) {
        try {
            open(folder, parent.store().checkpoint(folder));
            keysToPurge.addAll(parent.keysToPurge);
        } finally {
            provider.files().delete(folder);
        }
    }

    private synchronized KeyValueStore use(KeyValueStore opened) {
        store = opened;
        view = opened.view();
        if (isClosed) {
            opened.close();
        }
        return opened;
    }

    private KeyValueStore store() {
        return store == null ? use(provider.create(group)) : store;
    }

    /** Applies changes. If that fails, the store may have a part of them, so all later writes fail too. */
    public void write(Consumer<KeyValueStore.Batch> changes) {
        if (failure != null) {
            throw failure;
        }
        try {
            store().write(changes);
            replaceView();
        } catch (RuntimeException | Error e) {
            failure = StoreException.of(e);
            throw failure;
        }
    }

    public void deleteRange(byte[] from, byte[] until) {
        dropCount.incrementAndGet();
        store().deleteRange(from, until);
        replaceView();
    }

    /** See {@link KeyValueStore#clip}. */
    public void clip(byte[] from, byte[] until) {
        dropCount.incrementAndGet();
        store().clip(from, until);
        isClipped = true;
        replaceView();
    }

    private void replaceView() {
        StoreView earlier = view;
        view = store().view();
        closeIfUnused(Objects.requireNonNull(earlier));
    }

    /** Adds the keys that start with {@code prefix} to the next purge. */
    public void purgeLater(byte[] prefix) {
        keysToPurge.add(prefix);
    }

    /** Removes erased data from the files, and clipped data, which another group may have to erase. */
    public void purge() {
        startPurge().ifPresent(Runnable::run);
    }

    /** Like {@link #purge}, but later tasks do not wait for it. They must take no checkpoint before it has succeeded. */
    public CompletableFuture<Void> purgeInBackground() {
        startPurge().ifPresent(rest -> lastPurge = lastPurge.thenRunAsync(rest, provider.purgeExecutor()));
        return lastPurge;
    }

    private Optional<Runnable> startPurge() {
        if (!isClipped && keysToPurge.isEmpty()) {
            return Optional.empty();
        }
        Runnable rest = store().startPurge(List.copyOf(keysToPurge));
        keysToPurge.clear();
        isClipped = false;
        return Optional.of(rest);
    }

    public List<StoreFile> checkpoint(String folder) {
        return store().checkpoint(folder);
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** Makes reads and tasks fail, and deletes the store. Does not block. */
    public synchronized void close() {
        isClosed = true;
        if (store != null) {
            store.close();
        }
    }

    private enum EmptyView implements StoreView {
        INSTANCE;

        @Override
        public byte @Nullable [] get(byte[] key) {
            return null;
        }

        @Override
        public List<byte @Nullable []> getAll(List<byte[]> keys) {
            return Collections.nCopies(keys.size(), null);
        }

        @Override
        public void scan(byte[] from, byte[] until, BiPredicate<byte[], byte[]> visitor) {}

        @Override
        public void scanDescending(byte[] from, byte[] until, BiPredicate<byte[], byte[]> visitor) {}

        @Override
        public void close() {}
    }
}
