package org.uitto.entity.internal.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.uitto.entity.EntityPage;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.SliceRange;

/**
 * A request for a page of ids. The page has fewer than {@code limit} if the ids are long, because a remote reply is limited in size.
 *
 * @param endSlice the slice to stop at, exclusive
 * @param after the id in the first slice to continue after; empty to start with its first
 */
public record PageQuery(int firstSlice, int endSlice, Optional<String> after, int limit) {
    /** The approximate maximum total length of the ids in one page. */
    private static final int MAX_PAGE_CHARS = 30_000;

    /** Returns the query for the slices of {@code table} before {@code endSlice}. */
    public static PageQuery of(
            EntityTypeKey<?> key, EntityTable table, int endSlice, Optional<String> after, int limit) {
        SliceRange range = table.rangeOrAll();
        return new PageQuery(
                after.map(key::sliceOf).orElse(range.firstSlice()), Math.min(endSlice, range.endSlice()), after, limit);
    }

    /** Returns an id at or before the first one of the page in {@code slice}. */
    String startIn(int slice) {
        return slice == firstSlice ? after.orElse("") : "";
    }

    /** Collects a page. */
    final class Builder {
        private final List<String> ids = new ArrayList<>();
        private int length;
        private boolean hasMore;

        /** Takes the next existing entity, in the order of slices and ids. */
        void add(int slice, String id) {
            if (slice == firstSlice && after.isPresent() && id.compareTo(after.get()) <= 0) {
                return;
            }
            hasMore = ids.size() >= Math.max(1, limit) || length >= MAX_PAGE_CHARS;
            if (!hasMore) {
                ids.add(id);
                length += id.length();
            }
        }

        /** Returns whether an entity was added that belongs to the next page. */
        boolean hasMore() {
            return hasMore;
        }

        EntityPage build() {
            return new EntityPage(ids, hasMore ? Optional.of(ids.getLast()) : Optional.empty());
        }
    }
}
