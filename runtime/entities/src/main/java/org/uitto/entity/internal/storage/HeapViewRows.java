package org.uitto.entity.internal.storage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.uitto.entity.internal.view.EntityRows;
import scala.Tuple2;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The rows of the heap store's views. While those are built, it collects the rows of new entities, and inserts them in sorted batches.
 * Consecutive keys then share most of their path in the tree, which is copied once for each batch. Belongs to the replica's thread.
 */
final class HeapViewRows {
    /** Commands wait while a batch is inserted. */
    static final int BATCH_ROWS = 16_384;

    /** The entities that {@link #rows} lacks. */
    private final Map<String, EntityRows> batch = new LinkedHashMap<>();

    private ViewRows rows;
    private int batchRowCount;

    HeapViewRows(ViewRows rows) {
        this.rows = rows;
    }

    /** Replaces the rows of an entity. */
    void put(int slice, String entityId, EntityRows own, boolean isBuilding) {
        if (isBuilding && own.keys().length > 0 && rows.byEntity().find(slice, entityId) == null) {
            batch.put(entityId, own);
            batchRowCount += own.keys().length;
            if (batchRowCount >= BATCH_ROWS) {
                insertBatch();
            }
        } else {
            batch.remove(entityId);
            rows = rows.with(slice, entityId, own, false);
        }
    }

    ViewRows all() {
        if (!batch.isEmpty()) {
            insertBatch();
        }
        return rows;
    }

    private void insertBatch() {
        EntityMap<EntityRows> byEntity = rows.byEntity();
        List<Tuple2<byte[], ViewRows.Value>> sorted = new ArrayList<>(batchRowCount);
        for (Map.Entry<String, EntityRows> entity : batch.entrySet()) {
            EntityRows own = entity.getValue();
            byEntity = byEntity.with(own.slice(), entity.getKey(), own, true);
            for (int i = 0; i < own.keys().length; i++) {
                sorted.add(new Tuple2<>(own.keys()[i], new ViewRows.Value(own.slice(), own.values()[i])));
            }
        }
        sorted.sort((first, second) -> Arrays.compareUnsigned(first._1(), second._1()));
        rows = new ViewRows(byEntity, rows.byKey().concat(CollectionConverters.asScala(sorted.iterator())));
        batch.clear();
        batchRowCount = 0;
    }
}
