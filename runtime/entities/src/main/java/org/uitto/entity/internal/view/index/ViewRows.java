package org.uitto.entity.internal.view.index;

import java.util.ArrayList;
import java.util.List;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.storage.EntityMap;
import org.uitto.entity.internal.storage.IdTrie;
import org.uitto.entity.internal.view.EntityRows;

/**
 * The rows of views that are on the heap: all of them, or with the disk store those of the entities that have changed since its last write.
 * Immutable.
 */
record ViewRows(EntityMap<EntityRows> byEntity, RowTree byKey) {
    static final ViewRows EMPTY = new ViewRows(EntityMap.empty(IdTrie.empty()), RowTree.EMPTY);

    /** Collects the new rows of several entities, which then enter the tree together. Not thread-safe. */
    static final class Editor {
        private final ViewRows base;
        private final boolean hidesStored;
        private final List<RowTree.Change> changes = new ArrayList<>();
        private EntityMap<EntityRows> byEntity;

        /** @param hidesStored whether the store may have earlier rows of an entity, so that it must be listed even without rows */
        Editor(ViewRows base, boolean hidesStored) {
            this.base = base;
            this.hidesStored = hidesStored;
            this.byEntity = base.byEntity;
        }

        void put(int slice, String entityId, EntityRows rows) {
            EntityRows before = byEntity.find(slice, entityId);
            EntityRows old = before == null ? EntityRows.NONE : before;
            int earlierCount = changes.size();
            for (byte[] key : old.keys()) {
                if (rows.indexOf(key) < 0) {
                    changes.add(new RowTree.Removal(key));
                }
            }
            for (int i = 0; i < rows.keys().length; i++) {
                int same = old.indexOf(rows.keys()[i]);
                boolean isUnchanged = same >= 0 && old.values()[same].hasBytesOf(rows.values()[i]);
                if (same >= 0 && !hidesStored) { // The heap store holds one copy. No other thread reads its arrays.
                    rows.keys()[i] = old.keys()[same];
                    rows.values()[i] = isUnchanged ? old.values()[same] : rows.values()[i];
                }
                if (!isUnchanged) {
                    changes.add(new RowTree.Row(rows.keys()[i], slice, rows.values()[i]));
                }
            }
            if (!hidesStored && rows.keys().length == 0) {
                byEntity = before == null ? byEntity : byEntity.without(slice, entityId);
            } else if (hidesStored || changes.size() > earlierCount || old.origin() != rows.origin()) {
                byEntity = byEntity.with(slice, entityId, rows, before == null);
            }
        }

        ViewRows result() {
            return new ViewRows(byEntity, base.byKey.with(changes));
        }
    }

    ViewRows only(SliceRange range) {
        if (range.isWhole() || range.isEmpty()) {
            return range.isWhole() ? this : EMPTY; // Spares a move the pass over all rows.
        }
        return new ViewRows(byEntity.only(range), byKey.filter(row -> range.contains(row.slice())));
    }
}
