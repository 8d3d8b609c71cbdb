package org.uitto.entity.internal.view.index;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.internal.view.ViewReply;

/**
 * Selects the first row of each entity in a range of a view. It looks at the entity's other rows, so that its memory does
 * not grow with the range. Must get the rows of one state in the order of the range. Not thread-safe.
 */
final class FirstRowFilter {
    /** An entity with more rows is cached, because examining all of them for each would take quadratic time. */
    private static final int MAX_UNCACHED_ROWS = 16;

    private static final int MAX_CACHE_BYTES = 4 << 20;
    private static final int OVERHEAD_BYTES_PER_ID = 80;

    private final ViewKeys view;
    private final ViewRange range;
    private final Set<String> seen = new HashSet<>();
    private int cacheBytes;

    FirstRowFilter(ViewKeys view, ViewRange range) {
        this.view = view;
        this.range = range;
    }

    /** Blocks if the source has a store. */
    boolean isFirst(ViewReply.Row row, RowSource source) {
        String id = ViewKeys.entityIdOf(range.unmerged(row.position()), 0);
        if (seen.contains(id)) {
            return false;
        }
        List<byte[]> keys = source.keysOf(view, id);
        if (keys.size() > MAX_UNCACHED_ROWS) {
            remember(id);
        }
        return keys.size() == 1
                || keys.stream()
                        .map(key -> range.select(RowSource.positionOf(key)))
                        .filter(Objects::nonNull)
                        .noneMatch(other -> range.order().compare(other, row.position()) < 0);
    }

    private void remember(String id) {
        if (cacheBytes >= MAX_CACHE_BYTES) {
            seen.clear();
            cacheBytes = 0;
        }
        seen.add(id);
        cacheBytes += OVERHEAD_BYTES_PER_ID + Character.BYTES * id.length();
    }
}
