package org.uitto.kryo;

import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A lock-free pool of contexts, in which a thread usually gets the one that it used last.
 *
 * <p>Thread-locals would create one Kryo for every thread, including virtual ones, would outlive the actor system, and
 * would break on nested serialization. Here a thread creates a context if none is idle, and drops it if the pool is
 * full.
 */
final class KryoContextPool {
    private static final int PROBES = 4;

    private final AtomicReferenceArray<@Nullable KryoContext> idle;
    private final int mask;
    private final Supplier<KryoContext> factory;

    /** @param size the maximum number of idle contexts, a power of two */
    KryoContextPool(int size, Supplier<KryoContext> factory) {
        this.idle = new AtomicReferenceArray<>(size);
        this.mask = size - 1;
        this.factory = factory;
    }

    KryoContext borrow() {
        int slot = homeSlot();
        for (int probe = 0; probe < PROBES; probe++) {
            int index = (slot + probe) & mask;
            if (idle.get(index) != null) {
                KryoContext context = idle.getAndSet(index, null);
                if (context != null) {
                    return context;
                }
            }
        }
        return factory.get();
    }

    void release(KryoContext context) {
        int slot = homeSlot();
        for (int probe = 0; probe < PROBES; probe++) {
            int index = (slot + probe) & mask;
            if (idle.get(index) == null && idle.compareAndSet(index, null, context)) {
                return;
            }
        }
    }

    private int homeSlot() {
        return ((int) Thread.currentThread().threadId() * 0x9e3779b9) >>> 16;
    }
}
