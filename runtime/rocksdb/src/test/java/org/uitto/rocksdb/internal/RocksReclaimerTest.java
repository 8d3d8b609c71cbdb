package org.uitto.rocksdb.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;
import org.uitto.store.internal.StoreSettings;

class RocksReclaimerTest {
    private static final int COUNT = 4_000;
    private static final int VALUE_BYTES = 1_000;

    @TempDir
    Path folder;

    private StoreDirectory directory;
    private RocksOptions options;
    private RocksDB db;
    private long usableBytes = Long.MAX_VALUE;

    /** Fills four tables of the last level. */
    @BeforeEach
    void start() throws IOException, RocksDBException {
        directory = new StoreDirectory(new StoreSettings(folder, 0, 0));
        options = new RocksOptions(64 << 20);
        db = options.open(directory.createWorkingFolder());
        db.setOptions(MutableColumnFamilyOptions.builder()
                .setDisableAutoCompactions(true)
                .setTargetFileSizeBase(1 << 20)
                .build());
        for (int i = 0; i < 2; i++) { // A single table would only be moved.
            write(_ -> true, VALUE_BYTES);
        }
        RocksPurge.compact(db, null, null);
    }

    @AfterEach
    void stop() throws IOException {
        db.close();
        options.close();
        directory.close();
    }

    /** A size of -1 deletes. */
    @ParameterizedTest
    @CsvSource({"1, -1", "2, -1", "10, -1", "1, 10"})
    void freesWhatWasDeletedOrHasShrunk(int stride, int valueBytes) throws Exception {
        write(number -> number % stride == 0, valueBytes);

        reclaimer(Duration.ofHours(1)).step();

        long keptBytes = (COUNT - COUNT / stride) * (long) VALUE_BYTES;
        assertTrue(sizeBytes() >= keptBytes && sizeBytes() <= keptBytes + 150_000, sizeBytes() + " bytes");
    }

    @Test
    void rewritesNothingForAFewDeletions() throws Exception {
        write(number -> number % 100 == 0, -1);
        List<String> before = tables();

        reclaimer(Duration.ofHours(1)).step();

        assertEquals(before, tables());
    }

    @Test
    void continuesWhereTheLastStepRanOutOfTime() throws Exception {
        write(number -> number >= COUNT - 500, -1);
        long before = sizeBytes();
        RocksReclaimer reclaimer = reclaimer(Duration.ZERO);

        reclaimer.step();
        assertEquals(before, sizeBytes());

        for (int i = tables().size(); i > 0; i--) {
            reclaimer.step();
        }
        assertTrue(sizeBytes() < before - 500 * VALUE_BYTES, sizeBytes() + " of " + before);
    }

    @Test
    void waitsForTheSpaceThatTheLiveDataNeeds() throws Exception {
        write(number -> number % 2 == 0, -1);
        List<String> before = tables();
        RocksReclaimer reclaimer = reclaimer(Duration.ofHours(1));

        usableBytes = RocksReclaimer.RESERVE_BYTES + sizeBytes() / 4;
        reclaimer.step();
        assertEquals(before, tables());

        usableBytes = RocksReclaimer.RESERVE_BYTES + sizeBytes();
        reclaimer.step();
        assertTrue(sizeBytes() < 0.55 * COUNT * VALUE_BYTES, sizeBytes() + " bytes");
    }

    private RocksReclaimer reclaimer(Duration stepTime) {
        return new RocksReclaimer(db, () -> usableBytes, stepTime);
    }

    private void write(IntPredicate isChanged, int valueBytes) throws RocksDBException {
        try (WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
                FlushOptions waiting = new FlushOptions().setWaitForFlush(true)) {
            for (int number = 0; number < COUNT; number++) {
                byte[] key = ("key" + (10_000 + number)).getBytes(ISO_8859_1);
                if (isChanged.test(number) && valueBytes < 0) {
                    db.delete(unlogged, key);
                } else if (isChanged.test(number)) {
                    db.put(unlogged, key, new byte[valueBytes]);
                }
            }
            db.flush(waiting);
        }
    }

    private long sizeBytes() {
        return db.getLiveFilesMetaData().stream()
                .mapToLong(LiveFileMetaData::size)
                .sum();
    }

    private List<String> tables() {
        return db.getLiveFilesMetaData().stream()
                .map(LiveFileMetaData::fileName)
                .toList();
    }
}
