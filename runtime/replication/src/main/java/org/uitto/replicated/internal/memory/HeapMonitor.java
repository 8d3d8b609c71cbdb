package org.uitto.replicated.internal.memory;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.log.internal.InMemoryLog;
import org.uitto.platform.Heap;
import org.uitto.platform.Platform;
import org.uitto.store.internal.StoreProvider;
import org.uitto.store.internal.Stores;

/**
 * Monitors the heap for the replicas of an actor system, and notifies them when it reaches or leaves the memory limit. Does
 * nothing if the limit is off, or in a simulation, whose result must not depend on the real heap. It also passes on a
 * shortage of space for the disk store, which has the same effect. Thread-safe.
 */
public final class HeapMonitor implements Extension {
    /** The path of the limit. */
    public static final String SETTING = "uitto.memory.limit";

    private static final Logger LOG = LoggerFactory.getLogger(HeapMonitor.class);
    private static final Id ID = new Id();
    private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(100);
    private static final int MAX_PERCENT = 85;

    /** A replica stops loading its data at this share of the heap, before another thread fails to allocate. */
    private static final int EXHAUSTED_PERCENT = 92;

    /** Held during a forced collection. The actor systems of a process share the heap, and one collection serves all. */
    private static final Object COLLECTING = new Object();

    private final ActorSystem<?> system;
    private final @Nullable Heap heap;
    private final @Nullable HeapLimit limit;
    private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
    private final LongAdder rejections = new LongAdder();

    /** The bytes by the id of their move. Guarded by its own lock. */
    private final Map<Long, Long> reservations = new HashMap<>();

    private volatile boolean hasDataChanged;
    private volatile boolean isFull;
    private volatile boolean isCritical;
    private volatile boolean isMeasuring;
    private volatile Optional<String> diskShortage = Optional.empty();
    private boolean isStarted;

    private HeapMonitor(ActorSystem<?> system) {
        this.system = system;
        Platform platform = Platform.of(system);
        OptionalInt percent = percentIn(system.settings().config());
        this.heap = percent.isEmpty() ? null : platform.heap().orElse(null);
        this.limit = heap == null ? null : new HeapLimit(heap, percent.getAsInt(), platform::nanoTime);
    }

    public static HeapMonitor get(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /**
     * Returns the configured share of the heap; empty if the limit is off.
     *
     * @throws IllegalArgumentException if the setting is invalid
     */
    public static OptionalInt percentIn(Config config) {
        String text = config.getString(SETTING);
        if (text.equals("off")) {
            return OptionalInt.empty();
        }
        int percent = text.matches("\\d{1,3} ?%") ? Integer.parseInt(text.replaceAll("\\D", "")) : 0;
        if (percent < 1 || percent > MAX_PERCENT) {
            throw new IllegalArgumentException("\"" + text + "\" is not a share of the maximum heap from 1% to "
                    + MAX_PERCENT + "%. Write a value such as 70%, or off.");
        }
        return OptionalInt.of(percent);
    }

    /** Returns whether this node has reached its limit. */
    public boolean isFull() {
        return isFull;
    }

    /** Returns whether the heap is so far beyond the limit that only writes which shrink a state are safe. */
    public boolean isCritical() {
        return isCritical;
    }

    /** Returns the estimated size of the live objects; NaN if the limit is off. */
    public double liveBytes() {
        return limit == null ? Double.NaN : (double) limit.estimatedBytes();
    }

    /** Returns the limit; NaN if it is off. */
    public double limitBytes() {
        return limit == null ? Double.NaN : (double) limit.limitBytes();
    }

    /**
     * Reserves room for the copy of a move, unless it would exceed the limit together with the other reservations.
     * Other writes then reach the limit so much earlier. Blocks, because it may force a collection.
     */
    public boolean tryReserve(long moveId, long bytes) {
        synchronized (COLLECTING) {
            boolean hasRoom = heap == null
                    || limit == null
                    || heap.occupiedBytes() + bytes < limit.unreservedLimitBytes()
                    || heap.measureLiveBytes() + bytes < limit.unreservedLimitBytes();
            if (hasRoom) {
                reserve(moveId, bytes);
            }
            return hasRoom;
        }
    }

    /** Reserves room for a move that has begun, unless it has a reservation. */
    public void reserve(long moveId, long bytes) {
        changeReservations(() -> reservations.putIfAbsent(moveId, bytes));
    }

    /** Reduces the reservation of a move by bytes that it has used. */
    public void useReserved(long moveId, long bytes) {
        changeReservations(() -> reservations.computeIfPresent(moveId, (_, left) -> Math.max(0, left - bytes)));
    }

    /** Ends the reservation of a move, if it has one. */
    public void release(long moveId) {
        changeReservations(() -> reservations.remove(moveId));
    }

    /** Returns the bytes that moves have reserved and not used yet. */
    public long reservedBytes() {
        synchronized (reservations) {
            return reservations.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    private void changeReservations(Runnable change) {
        synchronized (reservations) {
            change.run();
            if (limit != null) {
                limit.setReserved(reservedBytes());
            }
        }
    }

    /** Returns the number of commands that the leaders on this node have rejected because of the limit of any member. */
    public long rejectionCount() {
        return rejections.sum();
    }

    void countRejection() {
        rejections.increment();
    }

    /** Returns the limit and the heap size in words, if this node has reached the limit. */
    Optional<String> reachedLimit() {
        return isFull && limit != null && heap != null
                ? Optional.of(mebibytes(limit.limitBytes()) + " of a heap of " + mebibytes(heap.maxBytes())
                        + (reservedBytes() > 0 ? ", with room reserved for a move" : ""))
                : Optional.empty();
    }

    private static String mebibytes(long bytes) {
        return (bytes >> 20) + " MiB";
    }

    /** Runs {@code listener}, on any thread, after each change of {@link #isFull}, {@link #isCritical} or {@link #diskShortage}. */
    public void addListener(Runnable listener) {
        listeners.add(listener);
    }

    /** Adds the listener of a replica. The first call starts the monitoring. */
    synchronized void subscribe(Runnable listener) {
        addListener(listener);
        boolean hasDisk =
                Stores.get(system).started().flatMap(StoreProvider::usage).isPresent();
        if (!isStarted && (limit != null || hasDisk)) {
            isStarted = true;
            system.scheduler()
                    .scheduleWithFixedDelay(SAMPLE_INTERVAL, SAMPLE_INTERVAL, this::sample, system.executionContext());
        }
    }

    void unsubscribe(Runnable listener) {
        listeners.remove(listener);
    }

    /** Records that a replica may have released memory. */
    void onDataChanged() {
        if (isFull) {
            hasDataChanged = true;
        }
    }

    /** Returns the free space in words, if the disk store has less than its minimum. */
    Optional<String> diskShortage() {
        return diskShortage;
    }

    private void sample() {
        Optional<String> shortage = Stores.get(system).started().flatMap(StoreProvider::diskShortage);
        if (!shortage.equals(diskShortage)) {
            diskShortage = shortage;
            listeners.forEach(Runnable::run);
        }
        if (limit != null) {
            sampleHeap(limit);
        }
    }

    private void sampleHeap(HeapLimit own) {
        if (isMeasuring) {
            return;
        } else if (own.sample(hasDataChanged)) {
            isMeasuring = true;
            system.dispatchers().lookup(DispatcherSelector.blocking()).execute(() -> measure(own));
        } else {
            publish(own);
        }
    }

    private void measure(HeapLimit own) {
        try {
            synchronized (COLLECTING) {
                if (own.sample(hasDataChanged)) {
                    hasDataChanged = false;
                    InMemoryLog.dropPooledArrays();
                    own.measure();
                }
            }
            publish(own);
        } finally {
            isMeasuring = false;
        }
    }

    private void publish(HeapLimit own) {
        boolean hasChanged = own.isReached() != isFull || own.isCritical() != isCritical;
        isCritical = own.isCritical();
        if (own.isReached() != isFull) {
            isFull = own.isReached();
            if (isFull) {
                LOG.warn(
                        "Memory limit reached: {} of the heap are live, and {} allows {}. The groups of this node reject writes"
                                + " that would grow their state. Delete data, move groups to other nodes, raise -Xmx,"
                                + " or store entities on disk (uitto.entities.store = disk); see"
                                + " UittoMemoryLimit in docs/operate/runbook.md.",
                        mebibytes(own.estimatedBytes()),
                        SETTING,
                        mebibytes(own.limitBytes()));
            } else {
                LOG.info(
                        "Memory limit lifted: {} of the heap are live, and {} allows {}.",
                        mebibytes(own.estimatedBytes()),
                        SETTING,
                        mebibytes(own.limitBytes()));
            }
        }
        if (hasChanged) {
            listeners.forEach(Runnable::run);
        }
    }

    /**
     * Checks that the heap can take more stored data. Cheap, unless it is nearly exhausted.
     *
     * @throws OutOfMemoryError if it cannot. The JVM itself would throw that in any thread, and Pekko would then exit
     */
    void requireRoom() {
        if (heap == null) {
            return;
        }
        long exhausted = heap.maxBytes() / 100 * EXHAUSTED_PERCENT;
        Runtime runtime = Runtime.getRuntime();
        if (runtime.totalMemory() - runtime.freeMemory() < exhausted) {
            return;
        }
        synchronized (COLLECTING) {
            if (heap.occupiedBytes() >= Math.min(exhausted, heap.maxOldBytes() / 100 * EXHAUSTED_PERCENT)) {
                InMemoryLog.dropPooledArrays();
                long live = heap.measureLiveBytes();
                // The margin ensures progress between two collections.
                if (live >= exhausted - heap.maxBytes() / 100 * 3) {
                    throw new OutOfMemoryError(mebibytes(live) + " of the heap are live");
                }
            }
        }
    }

    private static final class Id extends ExtensionId<HeapMonitor> {
        @Override
        public HeapMonitor createExtension(ActorSystem<?> system) {
            return new HeapMonitor(system);
        }
    }
}
