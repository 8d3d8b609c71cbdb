package org.uitto.testkit.internal.store;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.uitto.store.internal.KeyValueStore;
import org.uitto.store.internal.StoreException;
import org.uitto.store.internal.StoreFile;
import org.uitto.store.internal.StoreFiles;
import org.uitto.store.internal.StoreProvider;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.world.SimulatedFault;
import org.uitto.testkit.internal.world.SimulatedNode;
import org.uitto.testkit.internal.world.World;

/** The stores of one simulated process. Each task runs after a random delay, unless the process has crashed by then. */
public final class SimulatedStoreProvider implements StoreProvider {
    private static final long READ_NANOS = 300_000;
    private static final long WRITE_NANOS = 5_000_000;
    private static final long PURGE_NANOS = 200_000_000;

    /** One task in this many takes up to this many times as long. */
    private static final int OUTLIER = 30;

    private final World world;
    private final SimulatedNode node;
    private final int incarnation;
    private final SeededRandom random;
    private final long maxChangeBytes;
    private final List<SimulatedKeyValueStore> openStores = new ArrayList<>();

    /** False while an invariant inspects a store. */
    private boolean isInTask;

    private long failsUntilNanos = Long.MIN_VALUE;
    private double failureChance;
    private long extraReadNanos;

    /** Creates the stores of the process that {@code node} runs now. */
    public SimulatedStoreProvider(World world, SimulatedNode node) {
        this.world = world;
        this.node = node;
        this.incarnation = node.incarnationNumber();
        this.random = SeededRandom.named(world.seed(), "store of " + node);
        this.maxChangeBytes = 128L << random.nextInt(8);
    }

    /** Corrupts the working copies that are read within {@code period}. */
    public void corrupt(Duration period) {
        world.trace().add("corrupt stores of " + node.id());
        long endNanos = world.nowNanos() + period.toNanos();
        openStores.forEach(store -> store.corruptWhile(() -> isInTask && world.nowNanos() < endNanos));
    }

    /** Makes each read, write and opening of a store fail with {@code chance} for {@code period}. The journal keeps working. */
    public void fail(Duration period, double chance) {
        world.trace().add("failing stores of " + node.id());
        failsUntilNanos = world.nowNanos() + period.toNanos();
        failureChance = chance;
    }

    /** Makes each read from now on take {@code extra} longer. */
    public void slowReads(Duration extra) {
        extraReadNanos = extra.toNanos();
    }

    @Override
    public KeyValueStore create(String group) {
        return load("", List.of());
    }

    @Override
    public KeyValueStore open(String group, String folder, List<StoreFile> files) {
        if (files.isEmpty()) { // RocksDB reports corruption, whose repair would hide this fault.
            throw new AssertionError("The store of " + group + " is opened from a checkpoint without files");
        }
        return load(folder, files);
    }

    private KeyValueStore load(String folder, List<StoreFile> files) {
        requireWorking();
        SimulatedKeyValueStore store = new SimulatedKeyValueStore(this);
        files.forEach(file -> store.load(folder, file));
        openStores.add(store);
        return store;
    }

    void onClosed(SimulatedKeyValueStore store) {
        openStores.remove(store);
    }

    void requireWorking() {
        if (isInTask && world.nowNanos() < failsUntilNanos && random.chance(failureChance)) {
            throw ioError("The simulated store has an I/O error");
        }
    }

    void requireWritable() {
        requireWorking();
        if (world.disks().of(node.id()).rejectsWrites()) {
            throw ioError("The simulated disk rejects writes");
        }
    }

    private static StoreException ioError(String message) {
        return new StoreException(StoreException.Kind.IO, message, new SimulatedFault(message));
    }

    @Override
    public StoreFiles files() {
        return world.disks().of(node.id()).storeFiles();
    }

    @Override
    public boolean runsClassPath() {
        return false;
    }

    @Override
    public Executor readExecutor() {
        return task -> schedule(extraReadNanos + durationOf(READ_NANOS), task);
    }

    @Override
    public Executor writeExecutor() {
        return task -> schedule(durationOf(WRITE_NANOS), task);
    }

    @Override
    public Executor purgeExecutor() {
        return task -> schedule(durationOf(PURGE_NANOS), task);
    }

    private long durationOf(long usualNanos) {
        return random.nextLong(random.nextInt(OUTLIER) == 0 ? OUTLIER * usualNanos : usualNanos);
    }

    private void schedule(long delayNanos, Runnable task) {
        world.after(delayNanos, () -> {
            if (node.incarnationNumber() == incarnation) {
                node.execute(() -> {
                    isInTask = true;
                    task.run();
                    isInTask = false;
                });
            }
        });
    }

    @Override
    public Optional<String> diskShortage() {
        return Optional.empty();
    }

    @Override
    public long maxChangeBytes() {
        return maxChangeBytes;
    }

    @Override
    public void onBlockingRead(String subject) {
        world.fail(new AssertionError("A replica reads " + subject + " from disk on its own thread"));
    }
}
