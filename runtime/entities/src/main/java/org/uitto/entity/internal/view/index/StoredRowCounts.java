package org.uitto.entity.internal.view.index;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.storage.EntityMap;
import org.uitto.entity.internal.storage.PersistentEntityIdMap;
import org.uitto.entity.internal.view.EntityRows;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.store.internal.StoreView;

/**
 * A cache of the numbers of a view's rows in <em>segments</em> of its keys, for one version of a disk store. Counts and offsets fill it, and then
 * pass a segment without reading it. A write of entities adjusts a {@link #copy}; any other change of the store discards it. Thread-safe, and blocks.
 */
final class StoredRowCounts {
    static final int MAX_SEGMENT_ROWS = 256;

    private static final int UNKNOWN = -1;
    private static final int MAX_SCANS_PER_REQUEST = 200;
    private static final int MAX_HEAP_BYTES = 4 << 20;
    private static final int OVERHEAD_BYTES_PER_SEGMENT = 72;
    private static final Comparator<byte[]> ORDER = Arrays::compareUnsigned;

    /** The keys in {@code [from, until)}, and a number of rows. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Span(byte[] from, byte[] until, int count) {}

    private final ViewKeys keys;
    private final SliceRange slices;
    private final int segmentRows;
    private volatile @Nullable StoreView version;

    /** The number of stored rows of the slices from each key to the next. The last is unknown. */
    private final NavigableMap<byte[], Integer> segments = new TreeMap<>(ORDER);

    private int heapBytes;

    /** The keys that {@link #unwritten} adds to the stored ones (1), or hides (-1). */
    private final NavigableMap<byte[], Integer> differences = new TreeMap<>(ORDER);

    private EntityMap<EntityRows> unwritten = ViewRows.EMPTY.byEntity();

    private StoredRowCounts(ViewKeys keys, SliceRange slices, int segmentRows) {
        this.keys = keys;
        this.slices = slices;
        this.segmentRows = segmentRows;
        segments.put(new byte[0], UNKNOWN);
    }

    /** Returns the counts for a source with a store. */
    static StoredRowCounts of(ViewState view, RowSource source, int segmentRows) {
        StoredRowCounts counts = view.counts;
        if (counts == null || !counts.isOf(source.stored()) || !counts.slices.equals(source.slices())) {
            counts = new StoredRowCounts(view.keys, source.slices(), segmentRows).validFor(source.stored());
            view.counts = counts;
        }
        return counts;
    }

    boolean isOf(@Nullable StoreView stored) {
        return Objects.equals(version, stored);
    }

    StoredRowCounts validFor(@Nullable StoreView stored) {
        version = stored;
        return this;
    }

    /** Returns a copy for the next write. It joins an empty segment to the previous one, and forgets the count of a long one. */
    synchronized StoredRowCounts copy() {
        StoredRowCounts copy = new StoredRowCounts(keys, slices, segmentRows);
        segments.forEach((key, count) -> {
            int kept = count > 2 * segmentRows ? UNKNOWN : count;
            if (kept != (copy.segments.lastEntry().getValue() == UNKNOWN ? UNKNOWN : 0)) {
                copy.put(key, kept);
            }
        });
        return copy;
    }

    /** Adjusts the counts for an entity whose stored rows are being replaced. */
    synchronized void onReplaced(int slice, List<byte[]> oldKeys, EntityRows rows) {
        if (slices.contains(slice)) {
            rows.keysIn(keys).forEach(key -> adjust(key, 1));
            oldKeys.forEach(key -> adjust(key, -1));
        }
    }

    private void adjust(byte[] key, int change) {
        Map.Entry<byte[], Integer> segment = Objects.requireNonNull(segments.floorEntry(key));
        if (segment.getValue() != UNKNOWN) {
            segments.put(segment.getKey(), segment.getValue() + change);
        }
    }

    private void put(byte[] key, int count) {
        heapBytes += segments.put(key, count) == null ? key.length + OVERHEAD_BYTES_PER_SEGMENT : 0;
    }

    /**
     * Passes whole segments at the start of a span, with at most its count of current rows and a bounded amount of work.
     *
     * @return the remaining keys, and the remaining count
     */
    synchronized Span pass(RowSource source, Span span, boolean isDescending) {
        compareWith(source.recent().byEntity());
        Span rest = span;
        for (int scans = 0; scans < MAX_SCANS_PER_REQUEST && ORDER.compare(rest.from, rest.until) < 0; ) {
            var segment = Objects.requireNonNull(
                    isDescending ? segments.lowerEntry(rest.until) : segments.floorEntry(rest.from));
            byte[] end = segments.higherKey(segment.getKey());
            Span part = new Span(
                    ORDER.compare(segment.getKey(), rest.from) >= 0 ? segment.getKey() : rest.from,
                    end != null && ORDER.compare(end, rest.until) <= 0 ? end : rest.until,
                    segment.getValue());
            boolean isWhole = Arrays.equals(part.from, segment.getKey()) && Arrays.equals(part.until, end);
            if (!isWhole || part.count == UNKNOWN) {
                part = scan(source, part, isWhole, isDescending);
                scans++;
            }
            int remaining = rest.count - part.count;
            for (int difference : differences.subMap(part.from, part.until).values()) {
                remaining -= difference;
            }
            if (remaining < 0) {
                break;
            }
            rest = isDescending
                    ? new Span(rest.from, part.from, remaining)
                    : new Span(part.until, rest.until, remaining);
        }
        return rest;
    }

    /** Counts the first stored rows in a part of one segment. If they are enough or all, they become a known segment. */
    private Span scan(RowSource source, Span part, boolean isWhole, boolean isDescending) {
        List<byte[]> found = new ArrayList<>();
        Objects.requireNonNull(version)
                .scanKeys(part.from, part.until, isDescending, key -> found.add(key) && found.size() <= segmentRows);
        boolean hasMore = found.size() > segmentRows;
        int count = 0;
        for (byte[] key : hasMore ? found.subList(0, segmentRows) : found) {
            count += slices.contains(source.key().sliceOf(ViewKeys.entityIdOf(key, ViewKeys.PREFIX_BYTES))) ? 1 : 0;
        }
        byte[] from = hasMore && isDescending ? found.get(segmentRows - 1) : part.from;
        byte[] until = hasMore && !isDescending ? found.get(segmentRows) : part.until;
        if (part.count == UNKNOWN && (hasMore || isWhole) && heapBytes < MAX_HEAP_BYTES) {
            put(until, segments.getOrDefault(until, UNKNOWN));
            put(from, count);
        }
        return new Span(from, until, count);
    }

    /** Updates the differences for another version of the unwritten rows, which may be older. A failed read leaves them valid. */
    private void compareWith(EntityMap<EntityRows> next) {
        for (int slice = slices.firstSlice(); slice < slices.endSlice(); slice++) {
            PersistentEntityIdMap<EntityRows> before = unwritten.slice(slice);
            PersistentEntityIdMap<EntityRows> after = next.slice(slice);
            if (before.equals(after)) {
                continue;
            }
            Set<String> ids = new HashSet<>();
            before.forEachUnsharedId(after, ids::add);
            after.forEachUnsharedId(before, ids::add);
            List<byte[]> removed = new ArrayList<>();
            List<byte[]> added = new ArrayList<>();
            for (String id : ids) {
                if (!Objects.equals(before.find(id), after.find(id))) {
                    removed.addAll(currentKeys(before, slice, id));
                    added.addAll(currentKeys(after, slice, id));
                }
            }
            removed.forEach(key -> differences.merge(key, -1, StoredRowCounts::sumUnlessZero));
            added.forEach(key -> differences.merge(key, 1, StoredRowCounts::sumUnlessZero));
            unwritten = unwritten.with(slice, after);
        }
    }

    private static @Nullable Integer sumUnlessZero(int one, int other) {
        return one + other == 0 ? null : one + other;
    }

    private List<byte[]> currentKeys(PersistentEntityIdMap<EntityRows> recent, int slice, String id) {
        EntityRows rows = recent.find(id);
        return rows == null
                ? StoredView.keysIn(Objects.requireNonNull(version).get(keys.entityKey(slice, id)))
                : rows.keysIn(keys);
    }
}
