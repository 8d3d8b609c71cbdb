package org.uitto.entity.internal.storage;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.uitto.store.internal.StoreException;
import org.uitto.store.internal.StoreView;
import org.uitto.store.internal.WorkingCopy;
import org.uitto.store.internal.rows.RowKey;

/**
 * The entities of a committed state, which stay readable while the replica continues. On the heap the table is
 * immutable. On disk it is its changes above a pinned view of the store. Thread-safe; reads may block.
 */
public final class HeldRecords implements AutoCloseable {
    private static final int BATCH_COUNT = 1_000;
    private static final int BATCH_BYTES = 1 << 20;

    private final EntityTable table;
    private final WorkingCopy.@Nullable Pin pin;

    /** Must be called on the replica's thread, so that the store has no later state than {@code committed}. */
    public HeldRecords(EntityTable committed) {
        this.table = committed;
        this.pin = committed.isOnDisk() ? committed.disk().store().copy.pin() : null;
    }

    public EntityTable table() {
        return table;
    }

    /** Runs a short query of the store, which is null on the heap. A purge waits for it. */
    public <T> T read(Function<@Nullable StoreView, T> query) {
        try {
            return pin == null ? query.apply(null) : pin.read(query);
        } catch (StoreException e) {
            if (e.kind() != StoreException.Kind.CLOSED) {
                table.disk().store().report(e);
            }
            throw e;
        }
    }

    public @Nullable EntityRecord find(int slice, String id) {
        if (pin == null) {
            return table.find(slice, id);
        }
        StoredEntity changed = table.disk().changesIn(slice).find(id);
        byte[] key = EntityKeys.of(EntityKeys.ENTITY, slice, id).toStoreKey();
        return changed != null
                ? changed.record
                : read(store -> decode(id, Objects.requireNonNull(store).get(key))).record;
    }

    private StoredEntity decode(String id, byte @Nullable [] value) {
        return table.disk().store().codec.decode(id, value, false);
    }

    /** Returns the entities of a slice whose ids follow {@code afterId}, sorted by id. */
    public Iterator<Map.Entry<String, EntityRecord>> entitiesIn(int slice, String afterId) {
        if (pin == null) {
            return table.entitiesIn(slice).stream()
                    .dropWhile(entity -> entity.getKey().compareTo(afterId) <= 0)
                    .iterator();
        }
        NavigableMap<String, StoredEntity> changes = new TreeMap<>();
        table.disk().changesIn(slice).forEach(changes::put);
        return new BatchIterator<>() {
            private @Nullable String last = table.disk().indexes().counts().of(slice) == 0 ? null : afterId;

            @Override
            protected @Nullable List<Map.Entry<String, EntityRecord>> nextBatch() {
                String after = last;
                if (after == null) {
                    return null;
                }
                NavigableMap<String, StoredEntity> batch = new TreeMap<>();
                last = read(store -> addStored(Objects.requireNonNull(store), slice, after, batch))
                        ? batch.lastKey()
                        : null;
                batch.putAll(last == null ? changes.tailMap(after, false) : changes.subMap(after, false, last, true));
                List<Map.Entry<String, EntityRecord>> found = new ArrayList<>(batch.size());
                batch.forEach((id, entity) -> {
                    if (entity.record != null) {
                        found.add(Map.entry(id, entity.record));
                    }
                });
                return found;
            }
        };
    }

    /** Returns whether the store may have more entities in the slice. */
    private boolean addStored(StoreView store, int slice, String afterId, Map<String, StoredEntity> batch) {
        long[] lengthBytes = {0};
        BooleanSupplier isFull = () -> batch.size() >= BATCH_COUNT || lengthBytes[0] >= BATCH_BYTES;
        store.scan(
                EntityKeys.of(EntityKeys.ENTITY, slice, afterId + "\0").toStoreKey(),
                EntityKeys.endOf(EntityKeys.ENTITY, slice).toStoreKey(),
                (key, value) -> {
                    String id = EntityKeys.idOf(RowKey.ofStoreKey(key));
                    batch.put(id, decode(id, value));
                    lengthBytes[0] += value.length;
                    return !isFull.getAsBoolean();
                });
        return isFull.getAsBoolean();
    }

    @Override
    public void close() {
        if (pin != null) {
            pin.close();
        }
    }
}
