package org.uitto.entity.internal.storage;

import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.store.internal.KeyValueStore;
import org.uitto.store.internal.StoreException;
import org.uitto.store.internal.StoreView;
import org.uitto.store.internal.WorkingCopy;
import org.uitto.store.internal.rows.RowKey;

/** Writes the changes of committed states to one store. Blocks, and is used only by the tasks of the {@link WorkingCopy}. */
public final class ChangeWriter {
    /**
     * The result of a write.
     *
     * @param timers the first timers of the state, if it needed more
     * @param error why an entity was not written. It stays on the heap, and prevents snapshots
     */
    record Write(
            long number,
            @Nullable TimerIndex timers,
            @Nullable String error) {
        void requireComplete() {
            if (error != null) {
                throw new IllegalStateException(error);
            }
        }
    }

    private final WorkingCopy copy;
    private final StoredEntityCodec codec;
    private final DiskViews views;
    private long number;
    private @Nullable String error;

    /** The slices that the store may have; null until they are known. */
    private @Nullable SliceRange extent;

    public ChangeWriter(WorkingCopy copy, StoredEntityCodec codec, DiskViews views) {
        this.views = views;
        this.copy = copy;
        this.codec = codec;
    }

    public long lastNumber() {
        return number;
    }

    /** Writes the state of the store's group, and deletes the slices that it has released. */
    Write write(EntityTable table) {
        EntityTable handover = table.splitState().handover();
        writeParts(table.parts());
        SliceRange needed = table.rangeOrAll()
                .endingAt((handover == null ? table : handover).rangeOrAll().endSlice());
        if (extent != null && !extent.equals(needed)) {
            clip(needed);
        }
        extent = needed;
        return new Write(
                number, table.disk().needsTimers() ? copy.read(view -> moreTimers(view, table.disk())) : null, error);
    }

    /** Writes the slices that a split has moved. They may be released before the group's own first write, which must then delete them. */
    void writeHandover(EntityTable handover) {
        if (extent == null) {
            extent = SliceRange.ALL;
        }
        writeParts(List.of(handover)).requireComplete();
    }

    void clip(SliceRange range) {
        copy.clip(EntityKeys.startOf(range.firstSlice()), EntityKeys.startOf(range.endSlice()));
        views.onClipped(range);
    }

    /** Writes tables that have some of the slices, and leaves the others unchanged. */
    Write writeParts(List<EntityTable> tables) {
        if (tables.stream()
                .anyMatch(table -> extent != null
                        && !table.rangeOrAll().isEmpty()
                        && !extent.contains(table.rangeOrAll().firstSlice()))) {
            throw new StoreException(StoreException.Kind.CLOSED, "The group has released these slices", null);
        }
        number++;
        error = null;
        copy.write(batch -> {
            for (EntityTable table : tables) {
                writeEntities(table.disk(), batch);
                table.disk().indexes().rows().write(number, batch, this::purge);
                table.rows().stored().write(number, batch, this::purge);
            }
            views.write(batch);
        });
        views.onWritten();
        return new Write(number, null, error);
    }

    private void purge(byte[] erasedKey) {
        copy.purgeLater(erasedKey);
        views.purgeLater();
    }

    private void writeEntities(DiskRecords records, KeyValueStore.Batch batch) {
        Output buffer = new Output(256, -1);
        for (int slice = 0; slice < EntityTypeKey.SLICES; slice++) {
            List<Map.Entry<String, StoredEntity>> changes = records.changesAfter(number, slice);
            changes.sort(Map.Entry.comparingByKey());
            for (Map.Entry<String, StoredEntity> change : changes) {
                writeEntity(slice, change.getKey(), change.getValue(), batch, buffer);
            }
        }
    }

    private void writeEntity(int slice, String id, StoredEntity entity, KeyValueStore.Batch batch, Output buffer) {
        byte[] value;
        try {
            value = codec.encode(id, entity, buffer);
        } catch (Throwable e) {
            error = "Entity \"" + id + "\" cannot be serialized: " + ApplicationExceptionPolicy.describe(e);
            return;
        }
        byte[] key = EntityKeys.of(EntityKeys.ENTITY, slice, id).toStoreKey();
        if (value == null) {
            batch.delete(key);
        } else {
            batch.put(key, value);
        }
        views.add(slice, id, entity.record);
        entity.markWritten(number);
    }

    /** Merges the stored timers of all slices. Starting at the horizon skips the deletions of those that have fired. */
    private static TimerIndex moreTimers(StoreView view, DiskRecords records) {
        EntityTimerDeadline horizon = Objects.requireNonNull(records.timers().horizon());
        int maxCount = records.store().maxTimerCount();
        TimerIndex[] found = {new TimerIndex(records.timers().known(), null)};
        for (int slice = 0; slice < EntityTypeKey.SLICES; slice++) {
            if (records.indexes().counts().of(slice) > 0) {
                view.scan(
                        EntityKeys.of(slice, horizon).toStoreKey(),
                        EntityKeys.endOf(EntityKeys.TIMER, slice).toStoreKey(),
                        (key, value) -> {
                            EntityTimerDeadline timer = EntityKeys.timerOf(RowKey.ofStoreKey(key), value);
                            found[0] = found[0].replacing(null, timer).limitedTo(maxCount);
                            return found[0].covers(timer);
                        });
            }
        }
        return found[0];
    }
}
