package org.uitto.entity.internal.storage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.view.EntityRows;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.entity.internal.view.ViewRequest;
import org.uitto.kryo.StoredValue;
import org.uitto.store.internal.StoreView;
import scala.Tuple2;

/** Merges a range of the rows on the heap with the same range in a store. It does a bounded amount of work, and is used once. */
final class ViewScan {
    private static final int MAX_EXAMINED_ROWS = 10_000;

    /** With one more row, a reply still fits into a message that is not chunked. */
    private static final int MAX_REPLY_BYTES = 48_000;

    /**
     * The rows that a replica has at one moment.
     *
     * @param stored null for the heap store. It may be newer than {@code recent}
     */
    record Source(
            EntityTypeKey<?> key,
            SliceRange slices,
            ViewRows recent,
            @Nullable StoreView stored,
            @Nullable StoredEntityCodec codec) {}

    private final Source source;
    private final boolean isDescending;
    private final int limit;
    private final Iterator<Tuple2<byte[], EntityRows>> recent;
    private final List<ViewReply.Row> rows = new ArrayList<>();
    private @Nullable Tuple2<byte[], EntityRows> nextRecent;
    private byte[] lastKey = {};
    private int examinedCount;
    private int count;
    private int lengthBytes;
    private boolean isStopped;

    private ViewScan(Source source, byte[] from, byte[] until, boolean isDescending, int limit) {
        this.source = source;
        this.isDescending = isDescending;
        this.limit = limit;
        this.recent = source.recent.range(from, until, isDescending);
        this.nextRecent = recent.hasNext() ? recent.next() : null;
    }

    /** Reads the keys in {@code [from, until)}; see {@link ViewRequest}. Blocks if there is a store. */
    static ViewReply run(Source source, int version, byte[] from, byte[] until, boolean isDescending, int limit) {
        ViewScan scan = new ViewScan(source, from, until, isDescending, limit);
        StoreView stored = source.stored;
        if (stored != null && Arrays.compareUnsigned(from, until) < 0) {
            BiPredicate<byte[], byte[]> visitor = (key, value) -> scan.addRecentUpTo(key) && scan.addStored(key, value);
            if (isDescending) {
                stored.scanDescending(from, until, visitor);
            } else {
                stored.scan(from, until, visitor);
            }
        }
        scan.addRecentUpTo(isDescending ? from : until);
        return new ViewReply(
                version, scan.count, scan.rows, scan.isStopped ? positionOf(scan.lastKey) : new byte[0], List.of());
    }

    private boolean addRecentUpTo(byte[] end) {
        while (!isStopped
                && nextRecent != null
                && Arrays.compareUnsigned(nextRecent._1(), end) * (isDescending ? -1 : 1) <= 0) {
            byte[] key = nextRecent._1();
            EntityRows entity = nextRecent._2();
            add(key, source.slices.contains(entity.slice()), () -> StoredValue.of(entity.valueOf(key)));
            nextRecent = recent.hasNext() ? recent.next() : null;
        }
        return !isStopped;
    }

    private boolean addStored(byte[] key, byte[] value) {
        String entityId = ViewKeys.entityIdOf(key, ViewKeys.PREFIX_BYTES);
        int slice = source.key.sliceOf(entityId);
        boolean isCurrent =
                source.slices.contains(slice) && source.recent.byEntity().find(slice, entityId) == null;
        add(key, isCurrent, () -> Objects.requireNonNull(source.codec).decodeValue(value));
        return !isStopped;
    }

    private void add(byte[] key, boolean isCurrent, Supplier<StoredValue> value) {
        boolean isCount = limit == ViewRequest.COUNT;
        isStopped = examinedCount++ == MAX_EXAMINED_ROWS
                || (isCurrent && !isCount && (count == limit || lengthBytes >= MAX_REPLY_BYTES));
        if (isStopped) {
            return;
        }
        lastKey = key;
        count += isCurrent ? 1 : 0;
        if (isCurrent && !isCount) {
            ViewReply.Row row = new ViewReply.Row(positionOf(key), value.get());
            rows.add(row);
            lengthBytes += key.length + row.value().lengthBytes();
        }
    }

    private static byte[] positionOf(byte[] key) {
        return Arrays.copyOfRange(key, ViewKeys.PREFIX_BYTES, key.length);
    }
}
