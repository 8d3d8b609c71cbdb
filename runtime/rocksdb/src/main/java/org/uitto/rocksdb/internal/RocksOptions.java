package org.uitto.rocksdb.internal;

import java.nio.file.Path;
import java.util.Objects;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.Filter;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBufferManager;

/**
 * The options that all stores of a node share, and with them one memory budget.
 *
 * <p>Unpartitioned filters and indexes would save a quarter of a read's CPU time, but once they exceed the budget, each
 * read would load hundreds of KiB.
 *
 * <p>Each checkpoint adds a table to level 0, and so brings the next compaction forward. A base level of 64 MiB would halve the bursts of
 * compactions, but write a quarter more in ordinary operation. Eight tables in level 0 would nearly double the bursts.
 */
final class RocksOptions implements AutoCloseable {
    private static final long FILE_BYTES = 32 << 20;
    private static final int FILTER_BITS_PER_KEY = 10;

    /** The share of the cache in which indexes and filters take precedence over data. */
    private static final double METADATA_SHARE = 0.8;

    private final Cache cache;
    private final WriteBufferManager writeBuffers;
    private final Filter filter = new BloomFilter(FILTER_BITS_PER_KEY);
    private final Options options;

    RocksOptions(long memoryBytes) {
        cache = new LRUCache(memoryBytes, 4, false, METADATA_SHARE);
        writeBuffers = new WriteBufferManager(memoryBytes / 4, cache);
        try (DBOptions database = optionsWithoutSetters();
                ColumnFamilyOptions family = new ColumnFamilyOptions()) {
            options = new Options(database, family);
        }
        options.setCreateIfMissing(true)
                .setWriteBufferManager(writeBuffers)
                .setWriteBufferSize(Math.min(2 * FILE_BYTES, memoryBytes / 8))
                .setArenaBlockSize(128 << 10) // The least that a group with changes takes.
                // Spares most reads the search of the write buffer.
                .setMemtableWholeKeyFiltering(true)
                .setMemtablePrefixBloomSizeRatio(0.005)
                .setTableFormatConfig(tables())
                .setTargetFileSizeBase(FILE_BYTES)
                // A target for a new table's overlap with the next level, which keeps most purges small.
                .setMaxCompactionBytes(2 * FILE_BYTES)
                .setCompressionType(CompressionType.NO_COMPRESSION)
                .setMaxBackgroundJobs(Math.max(2, Runtime.getRuntime().availableProcessors() / 2))
                .setMaxFileOpeningThreads(4)
                .setSkipStatsUpdateOnDbOpen(true)
                .setAvoidFlushDuringShutdown(true)
                .setAllowFAllocate(false)
                // A large fsync would delay those of the Raft log.
                .setBytesPerSync(1 << 20)
                // Lower levels write keys to the file LOG, which an erasure does not rewrite.
                .setInfoLogLevel(InfoLogLevel.ERROR_LEVEL)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0);
    }

    private static DBOptions optionsWithoutSetters() {
        Properties properties = new Properties();
        properties.setProperty("file_checksum_gen_factory", "FileChecksumGenCrc32cFactory");
        // Each flush and compaction rewrites the MANIFEST, which a purge relies on. RocksDB recommends that only for
        // tests, but its Java API cannot change these options later. The MANIFEST has a few hundred bytes per table.
        properties.setProperty("max_manifest_file_size", "1");
        properties.setProperty("max_manifest_space_amp_pct", "0");
        return Objects.requireNonNull(DBOptions.getDBOptionsFromProps(properties), "Unsupported version of rocksdbjni");
    }

    /** Indexes and filters grow with the keys, so they are partitioned and live in the cache. */
    private BlockBasedTableConfig tables() {
        return new BlockBasedTableConfig()
                // Replicas exchange files, so a newer RocksDB must not choose a newer format.
                .setFormatVersion(6)
                .setBlockCache(cache)
                .setFilterPolicy(filter)
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setPinTopLevelIndexAndFilter(true);
    }

    RocksDB open(Path folder) throws RocksDBException {
        return RocksDB.open(options, folder.toString());
    }

    long usedBytes() {
        return cache.getUsage();
    }

    @Override
    public void close() {
        options.close();
        filter.close();
        writeBuffers.close();
        cache.close();
    }
}
