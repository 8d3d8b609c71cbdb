package org.uitto.entity.internal.host;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A cache with the 2Q policy (Johnson and Shasha, 1994), limited by count and by size. A new key enters a short queue. Only a key that
 * returns soon after its eviction enters the main queue, which evicts keys that were not used during one pass. So a scan, or random
 * access to far more keys than fit, neither displaces the busy keys nor fills the heap.
 *
 * <p>Caffeine is not used, because it may evict a large value in the call that adds it, and evicts without a bound when its limit falls. Not thread-safe.
 */
final class TwoQueueCache<V> {
    /** The length of the queue of new keys. */
    static final int MAX_NEW_COUNT = 10_000;

    /** An eviction may serialize a state, so this bounds the pause after the limit has fallen. */
    private static final int MAX_EVICTIONS_PER_CALL = 1_000;

    private static final int MIN_REMEMBERED_COUNT = 64;
    private static final int MAX_REMEMBERED_COUNT = 1 << 24;

    private static final class Entry<V> {
        final boolean isNew;
        V value;
        long bytes;
        boolean isUsed;

        Entry(V value, boolean isNew) {
            this.value = value;
            this.isNew = isNew;
        }
    }

    private final int maxCount;
    private final LongSupplier maxBytes;
    private final Consumer<V> onEvicted;

    // The oldest first.
    private final Map<String, Entry<V>> newQueue = new LinkedHashMap<>();
    private final Map<String, Entry<V>> mainQueue = new LinkedHashMap<>();

    /** The hash codes of about as many evicted keys as the cache can hold. Each overwrites an earlier one. */
    private int[] evictedHashes = new int[MIN_REMEMBERED_COUNT];

    private long bytes;
    private long newBytes;
    private String lastKey = "";

    TwoQueueCache(int maxCount, LongSupplier maxBytes, Consumer<V> onEvicted) {
        this.maxCount = maxCount;
        this.maxBytes = maxBytes;
        this.onEvicted = onEvicted;
    }

    long bytes() {
        return bytes;
    }

    private @Nullable Entry<V> entryOf(String key) {
        Entry<V> entry = mainQueue.get(key);
        return entry == null ? newQueue.get(key) : entry;
    }

    /** Returns whether a key is cached, which does not count as a use. */
    boolean contains(String key) {
        return entryOf(key) != null;
    }

    /** Returns a value, which does not count as a use. */
    @Nullable
    V peek(String key) {
        Entry<V> entry = entryOf(key);
        return entry == null ? null : entry.value;
    }

    @Nullable
    V get(String key) {
        Entry<V> entry = entryOf(key);
        if (entry == null) {
            return null;
        }
        entry.isUsed = true;
        return entry.value;
    }

    /** Adds or replaces a value, and returns the previous one. It stays at least until the next call, whatever its size. */
    @Nullable
    V put(String key, V value, long valueBytes) {
        Entry<V> entry = entryOf(key);
        V previous = entry == null ? null : entry.value;
        if (entry == null) {
            entry = new Entry<>(value, evictedHashes[indexOf(key)] != key.hashCode());
            (entry.isNew ? newQueue : mainQueue).put(key, entry);
        }
        entry.value = value;
        resize(entry, valueBytes);
        lastKey = key;
        trim();
        return previous;
    }

    /** Updates the size of a value, if it is cached. That does not count as a use, and evicts nothing. */
    void updateSize(String key, ToLongFunction<V> size) {
        Entry<V> entry = entryOf(key);
        if (entry != null) {
            resize(entry, size.applyAsLong(entry.value));
        }
    }

    void remove(String key) {
        Entry<V> entry = entryOf(key);
        if (entry != null) {
            (entry.isNew ? newQueue : mainQueue).remove(key);
            resize(entry, 0);
        }
    }

    private void resize(Entry<V> entry, long valueBytes) {
        bytes += valueBytes - entry.bytes;
        newBytes += entry.isNew ? valueBytes - entry.bytes : 0;
        entry.bytes = valueBytes;
    }

    /** Evicts values that exceed the limits, and returns whether another call is needed. */
    boolean trim() {
        long limit = maxBytes.getAsLong();
        for (int i = 0; i < MAX_EVICTIONS_PER_CALL; i++) {
            int count = newQueue.size() + mainQueue.size();
            boolean hasTooManyNew = newQueue.size() > MAX_NEW_COUNT;
            if (count <= 1 || (!hasTooManyNew && count <= maxCount && bytes <= limit)) {
                return false;
            }
            remember(Math.min(maxCount, limit / Math.max(1, bytes / count)));
            boolean prefersNew = hasTooManyNew || newBytes > bytes / 4;
            evictFrom((prefersNew && hasVictim(newQueue)) || !hasVictim(mainQueue) ? newQueue : mainQueue);
        }
        return true;
    }

    private boolean hasVictim(Map<String, Entry<V>> queue) {
        return queue.size() > 1 || (!queue.isEmpty() && !queue.containsKey(lastKey));
    }

    private void evictFrom(Map<String, Entry<V>> queue) {
        while (true) {
            String key = queue.keySet().iterator().next();
            Entry<V> entry = Objects.requireNonNull(queue.remove(key));
            if (key.equals(lastKey) || (entry.isUsed && !entry.isNew)) {
                entry.isUsed = false;
                queue.put(key, entry);
            } else {
                evictedHashes[indexOf(key)] = key.hashCode();
                resize(entry, 0);
                onEvicted.accept(entry.value);
                return;
            }
        }
    }

    /** Adapts the number of evicted keys that are remembered. That forgets all of them, so it needs a large difference. */
    private void remember(long count) {
        int wanted = (int) Math.max(MIN_REMEMBERED_COUNT, Math.min(MAX_REMEMBERED_COUNT, count));
        if (wanted > 2 * evictedHashes.length || wanted < evictedHashes.length / 2) {
            evictedHashes = new int[wanted];
        }
    }

    private int indexOf(String key) {
        int hash = key.hashCode() * 0x9E3779B9; // Spreads the adjacent hash codes of similar keys.
        return (int) ((Integer.toUnsignedLong(hash) * evictedHashes.length) >>> Integer.SIZE);
    }
}
