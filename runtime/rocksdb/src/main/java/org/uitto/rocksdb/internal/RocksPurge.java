package org.uitto.rocksdb.internal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.uitto.store.internal.KeyValueStore;

/**
 * Removes obsolete values from the files of a store, by compacting the ranges that can hold them down to the last
 * level.
 *
 * <p>After a split, this usually rewrites a few hundred MiB at any size: level 0, the files that it overlaps, and those
 * at the cut. That is no upper bound, because compactions can increase the overlap.
 */
final class RocksPurge {
    private static final Comparator<byte[]> ORDER = Arrays::compareUnsigned;

    private static final int MAX_EXTENSION_BYTES = 32;
    private static final byte[] SHARED = {KeyValueStore.SHARED};

    private final RocksDB db;

    /** The store must be flushed, and have no snapshot that precedes the deletions. Writes may continue. */
    RocksPurge(RocksDB db) {
        this.db = db;
    }

    void run(List<byte[]> keys) throws RocksDBException {
        // Waits for running compactions, which keep the values of snapshots that have been released since.
        db.pauseBackgroundWork();
        db.continueBackgroundWork();
        compactClipped();
        boolean isWhole = keys.stream().anyMatch(key -> key.length == 0);
        for (NavigableSet<byte[]> range : byTable(isWhole ? List.of(new byte[0]) : keys)) {
            compact(
                    db,
                    range.first(),
                    range.stream().map(RocksPurge::lastExtensionOf).max(ORDER).orElseThrow());
        }
    }

    private static byte[] lastExtensionOf(byte[] key) {
        byte[] last = Arrays.copyOf(key, key.length + MAX_EXTENSION_BYTES);
        Arrays.fill(last, key.length, last.length, (byte) -1);
        return last;
    }

    /** Clipped data lies before the first key or between the last and the shared ones, so that it is found even after a restart. */
    private void compactClipped() throws RocksDBException {
        byte[] first;
        byte[] last;
        try (RocksIterator entries = db.newIterator()) {
            entries.seekToFirst();
            first = keyAt(entries);
            entries.seekForPrev(SHARED);
            last = keyAt(entries);
        }
        if (db.getLiveFilesMetaData().stream()
                .anyMatch(table -> first == null || ORDER.compare(table.smallestKey(), first) < 0)) {
            compact(db, null, first);
        }
        if (last != null
                && db.getLiveFilesMetaData().stream()
                        .anyMatch(table -> ORDER.compare(table.largestKey(), last) > 0
                                && ORDER.compare(table.smallestKey(), SHARED) < 0)) {
            compact(db, last, SHARED);
        }
    }

    private static byte @Nullable [] keyAt(RocksIterator entries) throws RocksDBException {
        entries.status();
        return entries.isValid() ? entries.key() : null;
    }

    /** Groups the keys that lie in the same or adjacent tables of the last level, so that one compaction serves them all. */
    private List<NavigableSet<byte[]>> byTable(List<byte[]> keys) {
        int lastLevel = db.numberLevels() - 1;
        List<byte[]> tableEnds = db.getLiveFilesMetaData().stream()
                .filter(table -> table.level() == lastLevel)
                .map(LiveFileMetaData::largestKey)
                .sorted(ORDER)
                .toList();
        List<NavigableSet<byte[]>> ranges = new ArrayList<>();
        int previousTable = 0;
        for (byte[] key : keys.stream().sorted(ORDER).toList()) {
            int found = Collections.binarySearch(tableEnds, key, ORDER);
            int table = found < 0 ? -found - 1 : found;
            if (ranges.isEmpty() || table > previousTable + 1) {
                ranges.add(new TreeSet<>(ORDER));
            }
            ranges.getLast().add(key);
            previousTable = table;
        }
        return ranges;
    }

    /** The bounds are inclusive; null for none. */
    static void compact(RocksDB db, byte @Nullable [] first, byte @Nullable [] last) throws RocksDBException {
        try (CompactRangeOptions options = new CompactRangeOptions()) {
            // Without automatic compactions in between, level 0 would fill up, and RocksDB would stop the writes.
            options.setExclusiveManualCompaction(false)
                    .setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForceOptimized);
            db.compactRange(db.getDefaultColumnFamily(), first, last, options);
        }
    }
}
