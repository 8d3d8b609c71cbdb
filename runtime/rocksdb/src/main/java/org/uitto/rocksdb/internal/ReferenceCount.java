package org.uitto.rocksdb.internal;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.uitto.store.internal.StoreException;

/**
 * Guards a native object, whose use after its release would crash the JVM. The owner holds the first reference, and each call holds
 * one while it runs. Thread-safe.
 */
final class ReferenceCount {
    private final AtomicInteger count = new AtomicInteger(1);
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final String name;
    private final Runnable onUnused;

    ReferenceCount(String name, Runnable onUnused) {
        this.name = name;
        this.onUnused = onUnused;
    }

    void retain() {
        if (isClosed.get() || count.getAndUpdate(held -> held == 0 ? 0 : held + 1) == 0) {
            throw new StoreException(StoreException.Kind.CLOSED, name + " is closed", null);
        }
    }

    void release() {
        if (count.decrementAndGet() == 0) {
            onUnused.run();
        }
    }

    /** Refuses further references. Returns true to the first caller, which must release the owner's. */
    boolean close() {
        return isClosed.compareAndSet(false, true);
    }

    boolean isClosed() {
        return isClosed.get();
    }
}
