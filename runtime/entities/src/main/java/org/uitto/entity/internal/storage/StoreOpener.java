package org.uitto.entity.internal.storage;

import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.uitto.entity.EntityTypeKey;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.store.internal.StoreException;
import org.uitto.store.internal.WorkingCopy;
import org.uitto.store.internal.rows.Row;
import org.uitto.store.internal.rows.RowKey;

/** Fills a new {@link DiskStore}. Blocks, and runs as a task of a {@link WorkingCopy}. */
final class StoreOpener {

    private final DiskStore store;

    StoreOpener(DiskStore store) {
        this.store = store;
    }

    EntityTable fromCheckpoint(StateStore.Saved snapshot) {
        store.copy.open(snapshot.folder(), snapshot.files());
        if (snapshot.hasErasedData()) {
            store.copy.purgeLater(new byte[0]); // The keys were known only to the store that wrote the files.
        }
        EntityTable table = ((CheckpointedEntities) snapshot.value()).in(store);
        store.rewriter.resume(snapshot.rewriteProgress());
        return table;
    }

    /** Shares the files of the parent of a split, in a task of that one. */
    EntityTable fromHandover(EntityTable handover, String folder) {
        DiskStore parent = handover.disk().store();
        try {
            parent.writer.writeHandover(handover);
        } catch (StoreException e) {
            // A parent that has released the slices is intact. After a failed write, its replica must restart.
            if (e.kind() != StoreException.Kind.CLOSED) {
                parent.report(e);
            }
            throw e;
        }
        store.copy.openCopyOf(parent.copy, folder);
        store.writer.clip(handover.rangeOrAll());
        EntityTable table = CheckpointedEntities.of(handover).in(store);
        store.rewriter.resume(parent.rewriter.progress());
        store.views.inheritFrom(parent);
        return table;
    }

    EntityTable fromHeap(EntityTable table) {
        return table.mapParts(part -> {
            EntityTable stored =
                    part.trackedFrom(null).storedIn(DiskRecords.of(store, SliceCounts.ZERO, SliceCounts.ZERO));
            for (int slice = 0; slice < EntityTypeKey.SLICES; slice++) {
                stored = writtenIfFull(stored.with(withSlice(stored.disk(), part.heap(), slice), stored.rows()));
            }
            return stored;
        });
    }

    private static DiskRecords withSlice(DiskRecords records, HeapRecords source, int slice) {
        DiskRecords all = records;
        for (Map.Entry<String, ImportOffset> offset :
                source.imports().slice(slice).sortedEntries()) {
            all = all.with(slice, offset.getKey(), null, new StoredEntity(null, offset.getValue(), 0));
        }
        for (Map.Entry<String, EntityRecord> entity :
                source.records().slice(slice).sortedEntries()) {
            all = all.with(
                    slice,
                    entity.getKey(),
                    null,
                    new StoredEntity(entity.getValue(), source.importOf(slice, entity.getKey()), 0));
        }
        return all;
    }

    private EntityTable writtenIfFull(EntityTable part) {
        return DiskStore.changeBytesOf(part) > store.maxChangeBytes()
                ? part.trimmed(store.writer.writeParts(List.of(part)))
                : part;
    }

    /** Tries to recover each failed entity with {@code retry}, starts to check the records, and loads the first timers. */
    EntityTable complete(EntityTable opened, BiFunction<EntityTable, String, EntityTable> retry) {
        store.rewriter.runFirstSteps();
        store.views.open();
        EntityTable table = opened;
        List<Row> page = failed(table, EntityKeys.FAILED.first(0));
        while (!page.isEmpty()) {
            for (Row row : page) {
                table = writtenIfFull(retry.apply(table, EntityKeys.idOf(row.key())));
            }
            page = failed(table, page.getLast().key().next());
        }
        return table.trimmed(store.writer.write(table));
    }

    private List<Row> failed(EntityTable table, RowKey from) {
        return table.failedCount() == 0
                ? List.of()
                : store.copy.read(view -> table.disk().indexPage(view, from));
    }
}
