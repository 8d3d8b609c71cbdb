package org.uitto.entity.internal.storage;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.store.internal.StoreView;
import org.uitto.store.internal.rows.RowKey;

/**
 * The values that have been read from a store since its last write. A key is an entity id, a {@link RowKey} or a {@link PageQuery}, and its value a
 * {@link StoredEntity}, optional bytes or {@link StoredIds}. Values are evicted only by tasks of their own, so none disappears during a step of the
 * replica. Not thread-safe.
 */
final class LoadedValues {
    /** More keys are read by several threads. */
    private static final int KEYS_PER_TASK = 256;

    private static final int BYTES_PER_ROW = 150;

    private final DiskStore store;
    private final Predicate<String> isActive;
    private final Map<Object, Object> values = new HashMap<>();
    private long heapBytes;
    private long writeCount;

    /** @param isActive selects the entities that stay loaded: their states are on the heap anyway, and are needed when they stop */
    LoadedValues(DiskStore store, Predicate<String> isActive) {
        this.store = store;
        this.isActive = isActive;
    }

    @Nullable
    Object find(Object key) {
        return values.get(key);
    }

    boolean isLoaded(EntityTable table, Object key) {
        if (key instanceof String id) {
            return table.disk().changes().find(store.key.sliceOf(id), id) != null || values.containsKey(id);
        } else if (key instanceof RowKey row) {
            return row.kind().isResident()
                    || values.containsKey(row)
                    || table.rows().stored().isChanged(row);
        }
        return values.get(key) instanceof StoredIds ids && ids.page(table.disk(), (PageQuery) key) != null;
    }

    /** Reads the keys that are not loaded. The result adds all of them, including those that were evicted meanwhile. */
    CompletionStage<Runnable> load(EntityTable table, List<Object> keys) {
        List<Map.Entry<Object, Object>> present = new ArrayList<>();
        Set<Object> absent = new LinkedHashSet<>();
        List<CompletableFuture<List<Map.Entry<Object, Object>>>> reads = new ArrayList<>();
        for (Object key : keys) {
            if (isLoaded(table, key)) {
                Optional.ofNullable(values.get(key)).ifPresent(value -> present.add(Map.entry(key, value)));
            } else if (key instanceof PageQuery query) {
                reads.add(store.query(view -> List.of(Map.entry(key, StoredIds.read(view, table.disk(), query)))));
            } else {
                absent.add(key);
            }
        }
        List<Object> missing = List.copyOf(absent);
        for (int from = 0; from < missing.size(); from += KEYS_PER_TASK) {
            List<Object> some = missing.subList(from, Math.min(missing.size(), from + KEYS_PER_TASK));
            reads.add(store.query(view -> read(view, some)));
        }
        long writesBefore = writeCount;
        return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> () -> {
                    if (writeCount
                            == writesBefore) { // Otherwise a value may be older than a change that was forgotten.
                        if (heapBytes > store.shareBytes()) {
                            evict();
                        }
                        present.forEach(this::add);
                        reads.forEach(read -> read.join().forEach(this::add));
                    }
                });
    }

    /** Like {@link #load}, but blocks, and evicts nothing. */
    void loadNow(StoreView view, EntityTable table, List<Object> keys) {
        List<Object> missing = new ArrayList<>();
        for (Object key : keys.stream().filter(each -> !isLoaded(table, each)).toList()) {
            if (key instanceof PageQuery query) {
                add(Map.entry(key, StoredIds.read(view, table.disk(), query)));
            } else {
                missing.add(key);
            }
        }
        read(view, missing).forEach(this::add);
    }

    /** Reads entities and rows. Blocks; thread-safe. */
    List<Map.Entry<Object, Object>> read(StoreView view, List<Object> keys) {
        List<byte[]> storeKeys = new ArrayList<>(keys.size());
        for (Object key : keys) {
            storeKeys.add((key instanceof String id
                            ? EntityKeys.of(EntityKeys.ENTITY, store.key.sliceOf(id), id)
                            : (RowKey) key)
                    .toStoreKey());
        }
        List<byte @Nullable []> found = view.getAll(storeKeys);
        List<Map.Entry<Object, Object>> entries = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            entries.add(Map.entry(
                    keys.get(i),
                    keys.get(i) instanceof String id
                            ? store.codec.decode(id, found.get(i), false)
                            : Optional.ofNullable(found.get(i))));
        }
        return entries;
    }

    private void add(Map.Entry<Object, Object> entry) {
        Object value = entry.getValue();
        if (values.put(entry.getKey(), value) != null) {
            return;
        } else if (value instanceof Optional<?> row) {
            heapBytes += BYTES_PER_ROW + (row.isEmpty() ? 0 : ((byte[]) row.get()).length);
        } else {
            heapBytes += value instanceof StoredIds ids
                    ? ids.heapBytes()
                    : ((StoredEntity) value).heapBytes((String) entry.getKey());
        }
    }

    private void evict() {
        values.keySet().removeIf(key -> !(key instanceof String id && isActive.test(id)));
        heapBytes = 0;
    }

    /**
     * Forgets the values that the changes of {@code written} may have outdated. Changes that were written long before their limit, for a
     * snapshot or a comparison, are probably those of frequently used entities, and stay loaded.
     */
    void onWritten(DiskRecords written) {
        writeCount++;
        evict();
        boolean keepsAll = written.changedBytes() < store.shareBytes() / 2;
        for (int slice = 0; slice < EntityTypeKey.SLICES; slice++) {
            written.changesIn(slice).forEach((id, change) -> {
                if (keepsAll || isActive.test(id)) {
                    values.put(id, change);
                }
            });
        }
    }
}
