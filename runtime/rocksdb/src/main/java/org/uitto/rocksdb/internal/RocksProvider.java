package org.uitto.rocksdb.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.store.internal.KeyValueStore;
import org.uitto.store.internal.LocalStoreFiles;
import org.uitto.store.internal.StoreException;
import org.uitto.store.internal.StoreFile;
import org.uitto.store.internal.StoreFiles;
import org.uitto.store.internal.StoreProvider;
import org.uitto.store.internal.StoreSettings;
import org.uitto.store.internal.StoreUsage;

/** The RocksDB stores of a node. The runtime loads this class by name. */
public final class RocksProvider implements StoreProvider {
    private static final Logger LOG = LoggerFactory.getLogger(RocksProvider.class);
    private static final int READ_THREADS = 16;
    private static final int WRITE_THREADS = 8;
    private static final int CLOSE_TIMEOUT_SECONDS = 30;

    private interface Contents {
        void writeTo(Path workingCopy) throws IOException;
    }

    private final StoreDirectory directory;
    private final LocalStoreFiles files;
    private final RocksOptions options;
    private final ExecutorService readers = pool("read", READ_THREADS);
    private final ExecutorService writers = pool("write", WRITE_THREADS);
    private final ExecutorService purgers = pool("purge", WRITE_THREADS);
    private final ScheduledExecutorService monitor = Executors.newSingleThreadScheduledExecutor(threads("monitor"));
    private final ReferenceCount references = new ReferenceCount("The disk store", writers::shutdown);
    private final Set<RocksStore> stores = ConcurrentHashMap.newKeySet();
    private final LongAdder reads = new LongAdder();

    /** The groups that have met corruption. Their checkpoints may share the file, so the next one is verified in full. */
    private final Set<String> suspectGroups = ConcurrentHashMap.newKeySet();

    private volatile Optional<StoreUsage> usage = Optional.empty();

    public RocksProvider(StoreSettings settings) throws IOException {
        directory = new StoreDirectory(settings);
        files = settings.checkpoints();
        options = new RocksOptions(settings.memoryBytes());
        measure();
        var _ = monitor.scheduleWithFixedDelay(this::measure, 1, 1, TimeUnit.SECONDS);
        LOG.info(
                "Disk store started in {}, with up to {} MiB of native memory",
                directory.path(),
                settings.memoryBytes() >> 20);
    }

    private static ExecutorService pool(String name, int size) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                size,
                size,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(),
                threads(name),
                new ThreadPoolExecutor.DiscardPolicy());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    private static ThreadFactory threads(String name) {
        return Thread.ofPlatform().daemon().name("uitto-store-" + name).factory();
    }

    @Override
    public KeyValueStore create(String group) {
        return openWorkingCopy(group, _ -> {});
    }

    @Override
    public KeyValueStore open(String group, String folder, List<StoreFile> expected) {
        return openWorkingCopy(group, workingCopy -> {
            checkpoints().restore(folder, expected, workingCopy, suspectGroups.contains(group));
            suspectGroups.remove(group);
        });
    }

    private KeyValueStore openWorkingCopy(String group, Contents contents) {
        references.retain();
        Path created = null;
        try {
            Path folder = directory.createWorkingFolder();
            created = folder;
            contents.writeTo(folder);
            RocksStore store = new RocksStore(this, group, options.open(folder), disposed -> {
                stores.remove(disposed);
                release(folder);
            });
            stores.add(store);
            if (references.isClosed()) {
                store.close();
            }
            return store;
        } catch (RocksDBException | IOException | StoreException e) {
            release(created);
            throw e instanceof StoreException explained ? explained : failure("open", group, e);
        }
    }

    private void release(@Nullable Path workingCopy) {
        if (workingCopy != null) {
            directory.deleteWorkingFolder(workingCopy);
        }
        references.release();
    }

    /** Classifies a failure, and remembers corruption. */
    StoreException failure(String verb, String group, Exception cause) {
        Status status = cause instanceof RocksDBException rocks ? rocks.getStatus() : null;
        // A corrupt footer can also read as an unsupported format or an invalid argument.
        boolean isCorrupt = status != null
                && Set.of(Status.Code.Corruption, Status.Code.NotSupported, Status.Code.InvalidArgument)
                        .contains(status.getCode());
        if (isCorrupt) {
            suspectGroups.add(group);
        }
        return new StoreException(
                isCorrupt ? StoreException.Kind.CORRUPT : StoreException.Kind.IO,
                "Cannot " + verb + " the disk store of group " + group + (isCorrupt ? ", which is corrupt: " : ": ")
                        + cause,
                cause);
    }

    private void measure() {
        try {
            long free = directory.measureFreeBytes();
            long used = stores.stream().mapToLong(RocksStore::sizeBytes).sum();
            usage = Optional.of(new StoreUsage(used, free, options.usedBytes(), reads.sum()));
        } catch (IOException | StoreException e) {
            LOG.warn("Cannot measure the disk store in {}: {}", directory.path(), e.toString());
        }
    }

    RocksCheckpoints checkpoints() {
        return new RocksCheckpoints(files);
    }

    LongAdder reads() {
        return reads;
    }

    @Override
    public StoreFiles files() {
        return files;
    }

    @Override
    public Executor readExecutor() {
        return readers;
    }

    @Override
    public Executor writeExecutor() {
        return writers;
    }

    @Override
    public Executor purgeExecutor() {
        return purgers;
    }

    @Override
    public Optional<String> diskShortage() {
        return directory.shortage();
    }

    @Override
    public boolean isReclaiming() {
        return directory.shortage().isPresent() && directory.measuredBytes() >= RocksReclaimer.RESERVE_BYTES;
    }

    long usableBytes() throws IOException {
        return directory.usableBytes();
    }

    @Override
    public Optional<StoreUsage> usage() {
        return usage;
    }

    @Override
    public void close() {
        if (!references.close()) {
            return;
        }
        monitor.shutdown();
        readers.shutdown();
        purgers.shutdown();
        stores.forEach(RocksStore::close);
        references.release();
        try {
            if (writers.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    && monitor.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                options.close();
                directory.close();
            } else {
                LOG.warn(
                        "The disk store in {} is still busy, and stays locked until the process exits",
                        directory.path());
            }
        } catch (IOException e) {
            LOG.warn("Cannot release the lock on {}: {}", directory.path(), e.toString());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
