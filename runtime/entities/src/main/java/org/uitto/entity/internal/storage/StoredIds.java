package org.uitto.entity.internal.storage;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityPage;
import org.uitto.store.internal.StoreView;
import org.uitto.store.internal.rows.RowKey;

/**
 * The ids that a store has for a {@link PageQuery}.
 *
 * @param bySlice the sorted ids of each slice that was read, from the first of the query
 * @param isComplete false if the store may have more after the last of them
 */
record StoredIds(List<List<String>> bySlice, boolean isComplete) {
    /** Reads enough ids for the page in {@code records}. Blocks. */
    static StoredIds read(StoreView view, DiskRecords records, PageQuery query) {
        List<List<String>> bySlice = new ArrayList<>();
        PageQuery.Builder existing = query.new Builder();
        while (query.firstSlice() + bySlice.size() < query.endSlice() && !existing.hasMore()) {
            int slice = query.firstSlice() + bySlice.size();
            RowKey from = EntityKeys.of(EntityKeys.ENTITY, slice, query.startIn(slice));
            List<String> ids = new ArrayList<>();
            view.scan(
                    from.toStoreKey(),
                    EntityKeys.endOf(EntityKeys.ENTITY, slice).toStoreKey(),
                    (key, value) -> {
                        String id = EntityKeys.idOf(RowKey.ofStoreKey(key));
                        if (StoredEntityCodec.exists(value)) {
                            ids.add(id);
                            StoredEntity change = records.changes().find(slice, id);
                            if (change == null || change.record != null) {
                                existing.add(slice, id);
                            }
                        }
                        return !existing.hasMore();
                    });
            bySlice.add(ids);
        }
        return new StoredIds(bySlice, !existing.hasMore());
    }

    /** Returns the page in {@code records}; null if so many of these entities were deleted that more must be read. */
    @Nullable
    EntityPage page(DiskRecords records, PageQuery query) {
        PageQuery.Builder page = query.new Builder();
        for (int i = 0; i < bySlice.size() && !page.hasMore(); i++) {
            int slice = query.firstSlice() + i;
            List<String> stored = bySlice.get(i);
            boolean isPartial = !isComplete && i == bySlice.size() - 1;
            NavigableSet<String> ids = new TreeSet<>(stored);
            // Later changes cannot affect the page, once the earlier ones fill it.
            PageQuery.Builder changed = query.new Builder();
            for (Iterator<String> each = records.changes().idsFrom(slice, query.startIn(slice));
                    each.hasNext() && !changed.hasMore(); ) {
                String id = each.next();
                if (isPartial && id.compareTo(stored.getLast()) > 0) {
                    break;
                } else if (Objects.requireNonNull(records.changes().find(slice, id)).record == null) {
                    ids.remove(id);
                } else {
                    ids.add(id);
                    changed.add(slice, id);
                }
            }
            ids.forEach(id -> page.add(slice, id));
        }
        return isComplete || page.hasMore() ? page.build() : null;
    }

    long heapBytes() {
        return bySlice.stream()
                .flatMap(List::stream)
                .mapToLong(StoredEntity.ABSENT::heapBytes)
                .sum();
    }
}
