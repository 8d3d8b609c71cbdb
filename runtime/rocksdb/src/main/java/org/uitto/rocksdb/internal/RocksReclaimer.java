package org.uitto.rocksdb.internal;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

/**
 * Frees the space of deleted and overwritten values. RocksDB compacts only as new data arrives, and a nearly full disk rejects that. A pass
 * compares the stored and the live size of each table's key range, and compacts the ranges in which they differ. It proceeds in steps,
 * because the replaced tables stay on disk until a new checkpoint replaces the last one. Not thread-safe.
 *
 * <p>Counting tombstones would miss states that have shrunk, and compacting everything would need the store's size in
 * free space.
 */
final class RocksReclaimer {
    /** Reports the free space of the disk. */
    interface Disk {
        long usableBytes() throws IOException;
    }

    /** The free space that a flush or a compaction needs besides the live data that it rewrites. */
    static final long RESERVE_BYTES = 32 << 20;

    /** A compaction also rewrites all of level 0 and the tables below it, which rarely exceed this size. */
    private static final long COMPACTION_BYTES = 512 << 20;

    /** A smaller difference may be an error of the estimates. */
    private static final double MAX_LIVE_SHARE = 0.95;

    private static final long MIN_OBSOLETE_BYTES = 64 << 10;

    /** The sequence number, the lengths and the filter bits of an entry. */
    private static final int ENTRY_OVERHEAD_BYTES = 12;

    private static final byte[] NO_BYTES = {};

    private final RocksDB db;
    private final Disk disk;
    private final Duration stepTime;

    /** The first key that the pass has not examined; empty between passes. */
    private byte[] next = NO_BYTES;

    /** The sequence number at the start of the latest pass; -1 if that must be repeated. */
    private long passSequenceNumber = -1;

    /** @param stepTime the time after which a step examines no further range */
    RocksReclaimer(RocksDB db, Disk disk, Duration stepTime) {
        this.db = db;
        this.disk = disk;
        this.stepTime = stepTime;
    }

    /** Continues the pass, or starts one if the store has changed since the last. The store must be flushed. */
    void step() throws RocksDBException, IOException {
        if (next.length == 0) {
            if (passSequenceNumber == db.getLatestSequenceNumber()) {
                return;
            }
            passSequenceNumber = db.getLatestSequenceNumber();
        }
        long startNanos = System.nanoTime();
        boolean hasCompacted = false;
        for (byte[] until : remainingRangeEnds()) {
            double liveShare = liveShare(next, until);
            if (liveShare <= MAX_LIVE_SHARE) {
                if (hasSpaceFor(liveShare)) {
                    RocksPurge.compact(db, next, until);
                    hasCompacted = true;
                } else if (hasCompacted) {
                    return; // The checkpoint frees space for the next step.
                } else {
                    passSequenceNumber = -1;
                }
            }
            next = until;
            if (System.nanoTime() - startNanos > stepTime.toNanos()) {
                break;
            }
        }
        if (remainingRangeEnds().isEmpty()) {
            next = NO_BYTES;
        }
    }

    /** Returns the key that follows each table from {@link #next} on, in ascending order. */
    private List<byte[]> remainingRangeEnds() {
        return db.getLiveFilesMetaData().stream()
                .map(LiveFileMetaData::largestKey)
                .filter(key -> Arrays.compareUnsigned(key, next) >= 0)
                .map(key -> Arrays.copyOf(key, key.length + 1))
                .sorted(Arrays::compareUnsigned)
                .toList();
    }

    /** Keys are spread by hash, so the share of one range serves for its neighbors. */
    private boolean hasSpaceFor(double liveShare) throws RocksDBException, IOException {
        long inputBytes = Math.min(COMPACTION_BYTES, db.getLongProperty("rocksdb.live-sst-files-size"));
        return disk.usableBytes() >= RESERVE_BYTES + liveShare * inputBytes;
    }

    /** Returns the share of the stored bytes in {@code [from, until)} that a compaction would keep. */
    private double liveShare(byte[] from, byte[] until) throws RocksDBException {
        try (Slice start = new Slice(from);
                Slice end = new Slice(until);
                ReadOptions options = new ReadOptions().setFillCache(false).setIterateUpperBound(end);
                RocksIterator entries = db.newIterator(options)) {
            long storedBytes =
                    db.getApproximateSizes(List.of(new Range(start, end)), SizeApproximationFlag.INCLUDE_FILES)[0];
            long liveBytes = 0;
            byte[] previous = NO_BYTES;
            for (entries.seek(from); entries.isValid(); entries.next()) {
                byte[] key = entries.key();
                // A table omits the prefix that a key shares with its predecessor.
                liveBytes += key.length
                        - Math.max(0, Arrays.mismatch(previous, key))
                        + entries.value().length
                        + ENTRY_OVERHEAD_BYTES;
                previous = key;
            }
            entries.status();
            return storedBytes - liveBytes < MIN_OBSOLETE_BYTES ? 1 : (double) liveBytes / storedBytes;
        }
    }
}
