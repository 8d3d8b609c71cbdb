package org.uitto.entity.internal.view.index;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.view.EntityRows;

/**
 * The rows of the entities that have changed since the disk store's last write. Most are written before any query reads them, so only a
 * query sorts them, on its own thread. Belongs to the replica's thread.
 */
final class UnwrittenRows {
    private final EntityTypeKey<?> key;
    private volatile Supplier<ViewRows> sorted = () -> ViewRows.EMPTY;
    private Map<String, EntityRows> unsorted = new HashMap<>();

    UnwrittenRows(EntityTypeKey<?> key) {
        this.key = key;
    }

    void put(String entityId, EntityRows rows) {
        unsorted.put(entityId, rows);
    }

    /** Returns the present rows. The result is thread-safe, and must be called, so that no long chain of versions forms. */
    Supplier<ViewRows> snapshot() {
        if (!unsorted.isEmpty()) {
            sorted = new Version(key, sorted, unsorted);
            unsorted = new HashMap<>();
        }
        return sorted;
    }

    /** Returns the result of the last {@link #snapshot}. Thread-safe. */
    Supplier<ViewRows> lastSnapshot() {
        return sorted;
    }

    private static final class Version implements Supplier<ViewRows> {
        private final EntityTypeKey<?> key;
        private Supplier<ViewRows> base;
        private Map<String, EntityRows> changes;

        Version(EntityTypeKey<?> key, Supplier<ViewRows> base, Map<String, EntityRows> changes) {
            this.key = key;
            this.base = base;
            this.changes = changes;
        }

        @Override
        public synchronized ViewRows get() {
            if (changes.isEmpty()) {
                return base.get();
            }
            ViewRows.Editor editor = new ViewRows.Editor(base.get(), true);
            changes.forEach((id, rows) -> editor.put(key.sliceOf(id), id, rows));
            ViewRows result = editor.result();
            base = () -> result;
            changes = Map.of();
            return result;
        }
    }
}
