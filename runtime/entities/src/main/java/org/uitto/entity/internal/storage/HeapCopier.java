package org.uitto.entity.internal.storage;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.store.internal.rows.RowKey;

/** Copies slices of a table on disk to one on the heap. Blocks. The store must not have a later version of the table. */
final class HeapCopier {
    /** A sample takes further slices until it has this size. */
    private static final long SAMPLE_BYTES = 4 << 20;

    /** The rest of a larger slice is not compared. */
    private static final long MAX_SAMPLED_SLICE_BYTES = 32 << 20;

    private static final int BYTES_PER_ROW = 100;

    private final EntityTable source;
    private final DiskStore store;
    private EntityTable copy;
    private long lengthBytes;
    private boolean isComplete = true;

    private HeapCopier(EntityTable source) {
        this.source = source;
        this.store = source.disk().store();
        this.copy = source.withoutStored();
    }

    /** Copies everything. {@code roomCheck} throws if the heap is exhausted. */
    static EntityTable copyOf(EntityTable table, Runnable roomCheck) {
        return table.mapParts(part -> {
            HeapCopier copier = new HeapCopier(part);
            copier.copySlices(part.rangeOrAll().firstSlice(), part.rangeOrAll().endSlice(), () -> {
                if (copier.lengthBytes >= SAMPLE_BYTES) {
                    copier.lengthBytes = 0;
                    roomCheck.run();
                }
                return true;
            });
            return copier.copy.with(copier.copy.heap(), part.rows().stored().applyTo(copier.copy.rows()));
        });
    }

    /** Copies one slice and a run of others from a table that has been written. Both numbers are taken modulo its slices. */
    static StateStore.Sample<EntityTable> sampleOf(EntityTable table, int single, int runStart) {
        List<HeapCopier> copiers = new ArrayList<>();
        EntityTable sample = table.mapParts(part -> {
            HeapCopier copier = new HeapCopier(part);
            copiers.add(copier);
            if (!part.rangeOrAll().isEmpty()) {
                copier.copySample(single, runStart);
            }
            return copier.copy;
        });
        return new StateStore.Sample<>(sample, copiers.stream().allMatch(copier -> copier.isComplete));
    }

    private void copySample(int single, int runStart) {
        int first = source.rangeOrAll().firstSlice();
        int count = source.rangeOrAll().endSlice() - first;
        BitSet copied = new BitSet();
        for (int i = 0; i < count && lengthBytes < SAMPLE_BYTES; i++) {
            copied.set((runStart + i) % count);
            copySlice(first + (runStart + i) % count);
        }
        isComplete &= copied.cardinality() == count;
        int offset = Math.floorMod(single - first, count);
        if (!copied.get(offset)) {
            copySlice(first + offset);
        }
    }

    private void copySlice(int slice) {
        long before = lengthBytes;
        copySlices(slice, slice + 1, () -> lengthBytes - before < MAX_SAMPLED_SLICE_BYTES);
    }

    private void copySlices(int first, int end, BooleanSupplier hasRoom) {
        isComplete &= store.copy.read(view -> {
            view.scan(EntityKeys.startOf(first), EntityKeys.startOf(end), (key, value) -> {
                add(RowKey.ofStoreKey(key), value);
                return hasRoom.getAsBoolean();
            });
            return hasRoom.getAsBoolean();
        });
        for (int slice = first; slice < end; slice++) {
            for (var change : source.disk().changesAfter(store.writer.lastNumber(), slice)) {
                add(slice, change.getKey(), change.getValue());
            }
        }
    }

    private void add(RowKey key, byte[] value) {
        if (key.kind().equals(EntityKeys.ENTITY)) {
            String id = EntityKeys.idOf(key);
            StoredEntity entity = store.codec.decode(id, value, true);
            add(key.slice(), id, entity);
            lengthBytes += BYTES_PER_ROW + entity.stateBytes; // The stored length depends on the classes that wrote it.
        } else if (!key.kind().equals(EntityKeys.TIMER) && !key.kind().equals(EntityKeys.FAILED)) {
            copy = copy.withRows(copy.rows().with(key, value));
            lengthBytes += BYTES_PER_ROW + value.length;
        }
    }

    private void add(int slice, String id, StoredEntity entity) {
        EntityRecord before = copy.find(slice, id);
        copy = entity.record == null
                ? copy.without(slice, id, before)
                : copy.with(slice, id, before, entity.record.orFailed(id));
        copy = copy.withImport(slice, id, entity.importOffset);
    }
}
