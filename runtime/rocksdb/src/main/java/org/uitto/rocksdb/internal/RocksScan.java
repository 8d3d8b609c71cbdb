package org.uitto.rocksdb.internal;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Status;
import org.uitto.rocksdb.internal.EmptyRanges.Range;

/**
 * One scan of a view. RocksDB steps over each deleted key until a compaction removes it, which makes the head of a queue ever slower to read.
 * So a scan that meets many records their range, and later scans seek past it.
 *
 * <p>Compacting whenever many keys were deleted would rewrite files that no query may read, and enlarge incremental
 * backups.
 */
final class RocksScan {
    static final int MAX_DELETED_KEYS = 200;
    private static final int UNLIMITED = 0;

    private final RocksDB db;
    private final ReadOptions options;
    private final EmptyRanges empty;
    private final boolean isDescending;
    private final BiPredicate<byte[], Supplier<byte[]>> visitor;
    private byte @Nullable [] lastKey;
    private boolean isStopped;

    RocksScan(
            RocksDB db,
            ReadOptions options,
            EmptyRanges empty,
            boolean isDescending,
            BiPredicate<byte[], Supplier<byte[]>> visitor) {
        this.db = db;
        this.options = options;
        this.empty = empty;
        this.isDescending = isDescending;
        this.visitor = visitor;
    }

    /** @param shared an iterator without bounds that stops after {@link #MAX_DELETED_KEYS}; null to create one */
    void run(Range range, @Nullable RocksIterator shared) throws RocksDBException {
        while (!isStopped && !restOf(range).isEmpty()) {
            try {
                if (shared == null) {
                    iterate(restOf(range), MAX_DELETED_KEYS, this::visit);
                } else {
                    iterateShared(restOf(range), shared);
                }
                return;
            } catch (RocksDBException e) {
                if (e.getStatus() == null || e.getStatus().getCode() != Status.Code.Incomplete) {
                    throw e;
                }
                visitAfterDeleted(restOf(range));
            }
        }
    }

    private Range restOf(Range range) {
        if (lastKey == null) {
            return range;
        }
        return isDescending ? new Range(range.from(), lastKey) : new Range(following(lastKey), range.until());
    }

    private static byte[] following(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    private boolean visit(byte[] key, Supplier<byte[]> value) {
        lastKey = key;
        isStopped = !visitor.test(key, value);
        return !isStopped;
    }

    /** Visits the next key, however many deleted ones precede it. */
    private void visitAfterDeleted(Range rest) throws RocksDBException {
        List<Range> parts = empty.unknownIn(rest);
        if (isDescending) {
            Collections.reverse(parts);
        }
        for (Range part : parts) {
            boolean hasKey = iterate(part, UNLIMITED, (key, value) -> {
                empty.add(isDescending ? new Range(following(key), rest.until()) : new Range(rest.from(), key));
                visit(key, value);
                return false;
            });
            if (hasKey) {
                return;
            }
        }
        empty.add(rest);
        isStopped = true;
    }

    private void iterateShared(Range range, RocksIterator entries) throws RocksDBException {
        if (isDescending) {
            entries.seekForPrev(range.until());
        } else {
            entries.seek(range.from());
        }
        while (entries.isValid()) {
            byte[] key = entries.key();
            boolean isBelowEnd = Arrays.compareUnsigned(key, range.until()) < 0;
            boolean isPastRange = isDescending ? Arrays.compareUnsigned(key, range.from()) < 0 : !isBelowEnd;
            if (isPastRange || (isBelowEnd && !visit(key, entries::value))) {
                return;
            } else if (isDescending) {
                entries.prev();
            } else {
                entries.next();
            }
        }
        entries.status();
    }

    /** Returns whether {@code action} has stopped the iteration. */
    private boolean iterate(Range range, int maxDeletedKeys, BiPredicate<byte[], Supplier<byte[]>> action)
            throws RocksDBException {
        try (Slice start = new Slice(range.from());
                Slice end = new Slice(range.until());
                ReadOptions bounded = new ReadOptions(options)
                        .setIterateLowerBound(start)
                        .setIterateUpperBound(end)
                        .setMaxSkippableInternalKeys(maxDeletedKeys);
                RocksIterator entries = db.newIterator(bounded)) {
            if (isDescending) {
                entries.seekToLast();
            } else {
                entries.seek(range.from());
            }
            while (entries.isValid() && action.test(entries.key(), entries::value)) {
                if (isDescending) {
                    entries.prev();
                } else {
                    entries.next();
                }
            }
            entries.status(); // A failure would otherwise look like the end of the range.
            return entries.isValid();
        }
    }
}
