package org.uitto.entity.internal.view.index;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.uitto.store.internal.StoreView;

/** A cache of the first key in ranges of a view, for one version of a disk store. A repeated query for distinct values then needs no seek. Thread-safe. */
final class SeekCache {
    private static final int MAX_HEAP_BYTES = 2 << 20;
    private static final int OVERHEAD_BYTES_PER_RANGE = 240;

    private record Range(ByteBuffer from, ByteBuffer until, boolean isDescending) {}

    private final StoreView version;
    private final Map<Range, byte[]> firstKeys = new ConcurrentHashMap<>();
    private final AtomicInteger heapBytes = new AtomicInteger();

    private SeekCache(StoreView version) {
        this.version = version;
    }

    /** Returns the view's cache, or a new one if that is full or of another version. */
    static SeekCache of(ViewState view, StoreView version) {
        SeekCache cache = view.seeks;
        if (cache == null || !cache.version.equals(version) || cache.isFull()) {
            cache = new SeekCache(version);
            view.seeks = cache;
        }
        return cache;
    }

    private boolean isFull() {
        return heapBytes.get() >= MAX_HEAP_BYTES;
    }

    /** Like {@link StoreView#scanKeys}. {@code stored} must have the contents of this cache's version. */
    void scanKeys(StoreView stored, byte[] from, byte[] until, boolean isDescending, Predicate<byte[]> visitor) {
        Range range = new Range(ByteBuffer.wrap(from), ByteBuffer.wrap(until), isDescending);
        byte[] first = firstKeys.get(range);
        if (first == null) {
            stored.scanKeys(from, until, isDescending, key -> {
                if (!isFull() && firstKeys.putIfAbsent(range, key) == null) {
                    heapBytes.addAndGet(OVERHEAD_BYTES_PER_RANGE + from.length + until.length + key.length);
                }
                return visitor.test(key);
            });
        } else if (visitor.test(first)) {
            stored.scanKeys(from, until, isDescending, key -> Arrays.equals(key, first) || visitor.test(key));
        }
    }
}
