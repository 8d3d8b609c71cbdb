package org.uitto.entity.internal.host;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.uitto.platform.Platform;
import org.uitto.replicated.internal.memory.HeapMonitor;

/**
 * The heap that the active entities of all groups on a node may take. Each group is entitled to an equal part, and may also use what
 * the others leave. Near the memory limit the budget falls to a tenth, so that the caches give way before writes are rejected. Thread-safe.
 */
final class CacheBudget implements Extension {
    private static final String SETTING = "uitto.entities.awake";
    private static final Id ID = new Id();
    private static final int MAX_PERCENT = 30;

    /** The number of entities per group, if the setting is a share of the heap, where their size is not counted. */
    private static final int DEFAULT_COUNT = 10_000;

    /** The result of a simulation must not depend on the real heap. */
    private static final long SIMULATED_HEAP_BYTES = 1L << 30;

    /** A cache reports its size when that has changed by this much, so that few commands write to the shared total. */
    private static final long UNIT_BYTES = 16 * 1024;

    // Shares of the memory limit. The budget is restored only if full caches would stay below the second.
    private static final double REDUCE_AT = 0.9;
    private static final double RESTORE_AT = 0.85;
    private static final int REDUCTION = 10;

    /** The limit of entities per group where their size is not counted: in test kits, and for those with an {@link Activation}. */
    final int maxCount;

    /** 0 if the setting is a number of entities. */
    private final long budgetBytes;

    private final double memoryLimitBytes;
    private final DoubleSupplier liveBytes;
    private final Set<Share> shares = new CopyOnWriteArraySet<>();
    private final AtomicLong totalBytes = new AtomicLong();
    private volatile boolean isReduced;

    /** @param memoryLimitBytes NaN if there is no limit */
    CacheBudget(Config config, long heapBytes, double memoryLimitBytes, DoubleSupplier liveBytes) {
        String text = config.getString(SETTING);
        int percent = text.matches("\\d{1,2} ?%") ? Integer.parseInt(text.replaceAll("\\D", "")) : 0;
        boolean isShare = percent >= 1 && percent <= MAX_PERCENT;
        this.maxCount = isShare ? DEFAULT_COUNT : countIn(config);
        long bytes = isShare ? heapBytes / 100 * percent : 0;
        this.budgetBytes = bytes > memoryLimitBytes / 2 ? (long) (memoryLimitBytes / 2) : bytes;
        this.memoryLimitBytes = memoryLimitBytes;
        this.liveBytes = liveBytes;
    }

    /** @throws ConfigurationException if the setting is invalid */
    static CacheBudget get(ActorSystem<?> system) {
        return ID.apply(system);
    }

    private static int countIn(Config config) {
        try {
            if (config.getInt(SETTING) >= 1) {
                return config.getInt(SETTING);
            }
        } catch (ConfigException _) {
            // Reported below.
        }
        throw new ConfigurationException(SETTING + " ("
                + config.getValue(SETTING).origin().description() + "): " + config.getString(SETTING)
                + " is invalid. Write a share of the heap from 1% to " + MAX_PERCENT
                + "%, or a number of entities per group from 1; 10% is the default.");
    }

    boolean isShareOfHeap() {
        return budgetBytes > 0;
    }

    /**
     * Adds a cache. It counts only from its first report, because a replica that fails to start never leaves.
     *
     * @param trim evicts some entities if the cache exceeds its limit, and returns whether it still does; called by {@code replica}
     */
    Share join(Executor replica, BooleanSupplier trim) {
        return new Share(replica, trim);
    }

    /** Returns the present budget. Idle caches are notified when it falls. */
    private long currentBytes() {
        double live = liveBytes.getAsDouble();
        if (isReduced && live + budgetBytes < RESTORE_AT * memoryLimitBytes) {
            isReduced = false;
        } else if (!isReduced && live >= REDUCE_AT * memoryLimitBytes) {
            isReduced = true;
            shares.forEach(Share::requestTrim);
        }
        return isReduced ? budgetBytes / REDUCTION : budgetBytes;
    }

    /** The part of one cache. Only the thread of its replica calls the methods that are not private. */
    final class Share {
        private final Executor replica;
        private final BooleanSupplier trim;
        private final AtomicBoolean isTrimRequested = new AtomicBoolean();
        private volatile long bytes;
        private volatile boolean isUnused = true;

        private Share(Executor replica, BooleanSupplier trim) {
            this.replica = replica;
            this.trim = trim;
        }

        long limitBytes() {
            long budget = currentBytes();
            int count = Math.max(1, shares.size() + (isUnused ? 1 : 0));
            return Math.max(budget / count, budget - (totalBytes.get() - bytes));
        }

        /** Returns the size of all caches of the node. */
        long nodeBytes() {
            return totalBytes.get();
        }

        /** Records the size of the cache. If the total is too large now, the others return what they have borrowed. */
        void report(long newBytes) {
            if (isUnused) {
                isUnused = false;
                shares.add(this);
            }
            if (Math.abs(newBytes - bytes) < UNIT_BYTES || !shares.contains(this)) {
                return;
            }
            long total = totalBytes.addAndGet(newBytes - bytes);
            bytes = newBytes;
            if (total > currentBytes()) {
                shares.stream().filter(each -> each.bytes > each.limitBytes()).forEach(Share::requestTrim);
            }
        }

        private void requestTrim() {
            if (!isTrimRequested.getAndSet(true)) {
                replica.execute(() -> {
                    isTrimRequested.set(false);
                    if (trim.getAsBoolean()) {
                        requestTrim();
                    }
                });
            }
        }

        void leave() {
            isUnused = false;
            if (shares.remove(this)) {
                totalBytes.addAndGet(-bytes);
            }
        }
    }

    private static final class Id extends ExtensionId<CacheBudget> {
        @Override
        public CacheBudget createExtension(ActorSystem<?> system) {
            HeapMonitor heap = HeapMonitor.get(system);
            boolean isSimulated = !Platform.of(system).equals(Platform.jvm());
            CacheBudget budget = new CacheBudget(
                    system.settings().config(),
                    isSimulated ? SIMULATED_HEAP_BYTES : Runtime.getRuntime().maxMemory(),
                    heap.limitBytes(),
                    heap::liveBytes);
            heap.addListener(budget::currentBytes);
            return budget;
        }
    }
}
