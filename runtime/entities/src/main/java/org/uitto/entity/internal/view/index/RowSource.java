package org.uitto.entity.internal.view.index;

import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.storage.StoredEntityCodec;
import org.uitto.entity.internal.view.EntityRows;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.kryo.StoredValue;
import org.uitto.store.internal.StoreView;

/**
 * The rows of views that a replica has at one moment: those on the heap, merged with those in its store.
 *
 * @param hasOnlyRecent whether {@code recent} has all rows of the slices, and no others
 * @param stored null for the heap store. It may be newer than {@code recent}
 */
record RowSource(
        EntityTypeKey<?> key,
        SliceRange slices,
        ViewRows recent,
        boolean hasOnlyRecent,
        @Nullable StoreView stored,
        @Nullable StoredEntityCodec codec,
        @Nullable SeekCache seeks) {
    private static final byte[] NO_VALUE = {};

    RowSource(
            EntityTypeKey<?> key,
            SliceRange slices,
            ViewRows recent,
            boolean hasOnlyRecent,
            @Nullable StoreView stored,
            @Nullable StoredEntityCodec codec) {
        this(key, slices, recent, hasOnlyRecent, stored, codec, null);
    }

    /**
     * A row that was examined.
     *
     * @param position see {@link ViewKeys}
     * @param isCurrent false if it is of another slice, or its entity has newer rows
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Found(byte[] position, boolean isCurrent, Supplier<StoredValue> value) {}

    /** Passes the rows with keys in {@code [from, until)} to the visitor, while it returns true. Blocks if there is a store. */
    void visit(byte[] from, byte[] until, boolean isDescending, boolean needsValues, Predicate<Found> visitor) {
        Merge merge = new Merge(recent.byKey().range(from, until, isDescending), isDescending, visitor);
        if (stored != null && Arrays.compareUnsigned(from, until) < 0) {
            BiPredicate<byte[], byte[]> each =
                    (rowKey, value) -> merge.visitRecentUpTo(rowKey) && merge.visit(ofStore(rowKey, value));
            if (!needsValues && seeks != null) {
                seeks.scanKeys(stored, from, until, isDescending, rowKey -> each.test(rowKey, NO_VALUE));
            } else if (!needsValues) {
                stored.scanKeys(from, until, isDescending, rowKey -> each.test(rowKey, NO_VALUE));
            } else if (isDescending) {
                stored.scanDescending(from, until, each);
            } else {
                stored.scan(from, until, each);
            }
        }
        merge.visitRecentUpTo(isDescending ? from : until);
    }

    /** Returns the keys of an entity's rows in a view, in ascending order. Blocks if there is a store. */
    List<byte[]> keysOf(ViewKeys view, String entityId) {
        int slice = key.sliceOf(entityId);
        EntityRows rows = recent.byEntity().find(slice, entityId);
        return rows != null
                ? rows.keysIn(view)
                : StoredView.keysIn(stored == null ? null : stored.get(view.entityKey(slice, entityId)));
    }

    RowSource withSeekCache(ViewState view) {
        return stored == null
                ? this
                : new RowSource(key, slices, recent, hasOnlyRecent, stored, codec, SeekCache.of(view, stored));
    }

    /** Runs a query that makes many short visits, one after another. */
    <T> T withSharedIterator(Function<RowSource, T> query) {
        return stored == null
                ? query.apply(this)
                : stored.withSharedIterator(
                        shared -> query.apply(new RowSource(key, slices, recent, hasOnlyRecent, shared, codec, seeks)));
    }

    private Found ofStore(byte[] rowKey, byte[] value) {
        String entityId = ViewKeys.entityIdOf(rowKey, ViewKeys.PREFIX_BYTES);
        int slice = key.sliceOf(entityId);
        return new Found(
                positionOf(rowKey),
                slices.contains(slice) && recent.byEntity().find(slice, entityId) == null,
                () -> Objects.requireNonNull(codec).decodeValue(value));
    }

    static byte[] positionOf(byte[] rowKey) {
        return Arrays.copyOfRange(rowKey, ViewKeys.PREFIX_BYTES, rowKey.length);
    }

    private final class Merge {
        private final Iterator<RowTree.Row> rest;
        private final int direction;
        private final Predicate<Found> visitor;
        private RowTree.@Nullable Row next;
        private boolean continues = true;

        Merge(Iterator<RowTree.Row> rest, boolean isDescending, Predicate<Found> visitor) {
            this.rest = rest;
            this.direction = isDescending ? -1 : 1;
            this.visitor = visitor;
            this.next = rest.hasNext() ? rest.next() : null;
        }

        boolean visit(Found row) {
            continues = visitor.test(row);
            return continues;
        }

        boolean visitRecentUpTo(byte[] end) {
            while (continues && next != null && Arrays.compareUnsigned(next.key(), end) * direction <= 0) {
                RowTree.Row row = next;
                visit(new Found(
                        positionOf(row.key()), slices.contains(row.slice()), () -> StoredValue.of(row.value())));
                next = continues && rest.hasNext() ? rest.next() : null;
            }
            return continues;
        }
    }
}
