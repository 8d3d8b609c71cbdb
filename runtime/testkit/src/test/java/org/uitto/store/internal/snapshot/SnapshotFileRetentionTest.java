package org.uitto.store.internal.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.store.internal.ManifestPrefix;
import org.uitto.log.store.internal.OwnedFiles;
import org.uitto.store.internal.StoreException;
import org.uitto.store.internal.StoreFile;
import org.uitto.testkit.internal.support.SimulatedStoreFiles;
import org.uitto.testkit.internal.world.World;

/** Tests the transfer and deletion of snapshot files between two storages, on simulated time and disks. */
class SnapshotFileRetentionTest {
    private static final GroupId GROUP = new GroupId("g");
    private static final int FILE_BYTES = 1_000;

    private final World world = World.ofSeed(1);
    private final Random random = new Random(1);
    private final Node source = new Node("a");
    private final Node target = new Node("b");
    private final List<Optional<String>> outcomes = new ArrayList<>();

    private double lossChance;
    private long sentBytes;
    private long maxSentBytes = Long.MAX_VALUE;

    private record Snapshot(SnapshotInfo info, SnapshotManifest manifest) {
        ByteString bytes() {
            return new ManifestPrefix()
                    .add(ByteString.fromArray(manifest.toPrefix()))
                    .manifest()
                    .orElseThrow();
        }
    }

    private final class Node implements OwnedFiles.Storage {
        final NodeId id;
        final SimulatedStoreFiles disk = new SimulatedStoreFiles();
        final Map<String, Runnable> timers = new HashMap<>();
        SnapshotFolders folders;
        OwnedFiles files;
        int incarnation;
        int chunkBytes = 100;

        Node(String name) {
            id = new NodeId(name);
            crash();
        }

        private void crash() {
            incarnation++;
            timers.clear();
            disk.crash(random);
            folders = new SnapshotFolders(new SnapshotDisk(() -> disk, this), id, GROUP, random::nextLong);
            files = folders.ownedFiles(this);
        }

        /** Takes a snapshot with a file for each seed. The names are the same in all snapshots. */
        Snapshot take(long index, int... seeds) {
            String folder = folders.reserve(index);
            List<StoreFile> list = new ArrayList<>();
            for (int seed : seeds) {
                byte[] bytes = new byte[seed == 0 ? 0 : FILE_BYTES];
                new Random(seed).nextBytes(bytes);
                CRC32C sum = new CRC32C();
                sum.update(bytes);
                disk.append(folders.path(folder), list.size() + ".sst", bytes);
                list.add(new StoreFile(list.size() + ".sst", bytes.length, (int) sum.getValue()));
            }
            disk.sync(folders.path(folder));
            SnapshotManifest manifest = new SnapshotManifest(folder, list);
            Snapshot taken = new Snapshot(
                    SnapshotInfo.of(new LogPosition(1, index), Configuration.of(List.of(id)), manifest.toPrefix()),
                    manifest);
            files.store(taken.info(), taken.bytes(), Optional.empty(), failure -> {
                assertEquals(Optional.empty(), failure);
                files.use(taken.info());
                folders.release();
            });
            runFor(1);
            return taken;
        }

        byte[] file(Snapshot snapshot, String name) {
            return Objects.requireNonNull(
                    disk.byPath().get(folders.path(snapshot.manifest().folder()) + "/" + name), name);
        }

        int folderCount() {
            return disk.list(SnapshotFolders.rootOf(id, GROUP)).size();
        }

        @Override
        public void execute(Runnable task) {
            int startedIn = incarnation;
            world.after(random.nextInt(1_000_000), () -> {
                if (startedIn == incarnation) {
                    task.run();
                }
            });
        }

        @Override
        public void schedule(String key, Duration delay, Runnable task) {
            timers.put(key, task);
            world.after(delay, () -> {
                if (timers.remove(key, task)) {
                    task.run();
                }
            });
        }

        @Override
        public void requestChunk(NodeId from, SnapshotInfo snapshot, long offset) {
            source.files.renewLease(snapshot, true);
            source.files.read(snapshot, offset, source.chunkBytes, bytes -> {
                if (sentBytes < maxSentBytes && random.nextDouble() >= lossChance) {
                    sentBytes += bytes.length();
                    do {
                        execute(() -> files.onChunk(snapshot, offset, bytes));
                    } while (random.nextDouble() < lossChance);
                }
            });
        }

        @Override
        public long nanoTime() {
            return world.nowNanos();
        }

        @Override
        public Logger log() {
            return org.slf4j.helpers.NOPLogger.NOP_LOGGER;
        }
    }

    private void runFor(int seconds) {
        world.runFor(Duration.ofSeconds(seconds));
    }

    private void startFetch(Snapshot snapshot) {
        outcomes.clear();
        target.files.store(snapshot.info(), snapshot.bytes(), Optional.of(source.id), outcomes::add);
    }

    private void fetch(Snapshot snapshot) {
        startFetch(snapshot);
        runFor(6);
    }

    private void assertDurable(Snapshot snapshot) {
        assertEquals(List.of(Optional.empty()), outcomes);
        target.disk.crash(random);
        snapshot.manifest()
                .files()
                .forEach(file ->
                        assertArrayEquals(source.file(snapshot, file.name()), target.file(snapshot, file.name())));
    }

    private void assertFailed(String reason) {
        assertEquals(1, outcomes.size());
        assertTrue(outcomes.getFirst().orElseThrow().contains(reason), outcomes::toString);
    }

    @Test
    void survivesLossDuplicatesReorderingAndCrashes() {
        lossChance = 0.2;
        for (int index = 1; index <= 100; index++) {
            Snapshot snapshot =
                    source.take(index, random.ints(1 + random.nextInt(5), 0, 4).toArray());
            do {
                target.crash();
                startFetch(snapshot);
                world.runFor(Duration.ofMillis(random.nextInt(300)));
                source.chunkBytes = 50 + random.nextInt(500);
            } while (random.nextBoolean());
            runFor(20);

            assertDurable(snapshot);
            assertEquals(1, target.folderCount());
        }
    }

    @Test
    void resumesWithinAFileAfterARestart() {
        Snapshot snapshot = source.take(1, 1, 2);
        maxSentBytes = 1_500;
        fetch(snapshot);
        target.disk.sync(target.folders.path(snapshot.manifest().folder()));
        target.crash();
        runFor(1); // The requests in flight are lost.
        maxSentBytes = Long.MAX_VALUE;

        fetch(snapshot);

        assertDurable(snapshot);
        assertEquals(2 * FILE_BYTES, sentBytes);
    }

    @Test
    void reusesOnlyFilesWithTheRightContents() {
        Snapshot own = target.take(1, 1, 2, 3);
        target.file(own, "2.sst")[5]++;
        Snapshot snapshot = source.take(2, 1, 9, 3);

        fetch(snapshot);

        assertDurable(snapshot);
        assertEquals(2 * FILE_BYTES, sentBytes);
        assertEquals(2, target.folderCount(), "the current snapshot stays until the log names the new one");
    }

    @Test
    void repairsTheFolderOfTheCurrentSnapshot() {
        Snapshot snapshot = source.take(1, 1, 2);
        fetch(snapshot);
        target.files.use(snapshot.info());
        target.file(snapshot, "1.sst")[5]++;

        fetch(snapshot);

        assertDurable(snapshot);
        assertEquals(3 * FILE_BYTES, sentBytes);
    }

    @Test
    void rejectsAndThenReplacesAPartialFileWithWrongBytes() {
        Snapshot snapshot = source.take(1, 1);
        target.disk.append(target.folders.path(snapshot.manifest().folder()), "0.sst", new byte[10]);

        fetch(snapshot);
        assertFailed("does not match its checksum");
        fetch(snapshot);

        assertDurable(snapshot);
    }

    @Test
    void aSourceReportsItsOwnCorruptFile() {
        Snapshot snapshot = source.take(1, 1);
        source.file(snapshot, "0.sst")[500]++;
        List<StoreException.Kind> reported = new ArrayList<>();
        source.folders.onCorruption(failure -> reported.add(failure.kind()));

        fetch(snapshot);

        assertFailed("no longer has");
        assertEquals(List.of(StoreException.Kind.CORRUPT), reported);
    }

    @Test
    void keepsFilesWhileTheyAreReadAndDelaysAPurge() {
        Snapshot first = source.take(1, 1);
        maxSentBytes = 100;
        fetch(first);
        source.take(2, 2);
        source.take(3, 3);
        CompletableFuture<Void> purged = new CompletableFuture<>();
        source.files.purge(3, purged);
        maxSentBytes = Long.MAX_VALUE;
        runFor(1);

        assertDurable(first);
        assertTrue(purged.isCompletedExceptionally());
        assertEquals(List.of(1L), source.folders.servedIndexes());
        assertEquals(2, source.folderCount());

        world.runFor(SnapshotFileRetention.LEASE.plusSeconds(2));
        assertEquals(List.of(), source.folders.servedIndexes());
        assertEquals(1, source.folderCount());
    }

    @Test
    void givesUpOnASilentSourceAndDeletesThePartialFilesLater() {
        maxSentBytes = 100;
        fetch(source.take(1, 1));
        runFor(6);

        assertFailed("has sent nothing");
        assertEquals(1, target.folderCount());
        world.runFor(SnapshotFileRetention.RESUME_TIME);
        assertEquals(0, target.folderCount());
    }

    @Test
    void deletesTheFolderOfAFailedSnapshotOnlyAfterItsRelease() {
        Snapshot current = source.take(1, 1);
        source.disk.append(source.folders.path(source.folders.reserve(2) + ".tmp"), "0.sst", new byte[1]);
        source.files.purge(1, new CompletableFuture<>());
        runFor(1);
        assertEquals(2, source.folderCount());

        source.folders.release();
        runFor(1);

        assertEquals(1, source.folderCount());
        assertEquals(FILE_BYTES, source.file(current, "0.sst").length);
    }

    @Test
    void refusesAnOwnSnapshotWhoseFilesAreMissing() {
        Snapshot snapshot = source.take(1, 1);

        target.files.store(snapshot.info(), snapshot.bytes(), Optional.empty(), outcomes::add);
        runFor(1);

        assertFailed("corrupt or missing");
    }

    @Test
    void refusesAManifestThatWouldOverwriteTheCurrentSnapshot() {
        Snapshot own = target.take(1, 1);
        Snapshot other = source.take(2, 2);

        fetch(new Snapshot(
                other.info(),
                new SnapshotManifest(own.manifest().folder(), other.manifest().files())));

        assertFailed("folder of another snapshot");
    }

    @Test
    void rejectsNamesThatLeaveTheFolderAndTruncatedManifests() {
        for (String name : List.of("", ".", "..", "../x", "/x", "a/b", "a\\b", "a\n")) {
            assertThrows(IllegalArgumentException.class, () -> new SnapshotManifest(name, List.of()));
            assertThrows(
                    IllegalArgumentException.class,
                    () -> new SnapshotManifest("f", List.of(new StoreFile(name, 1, 1))));
        }
        Snapshot snapshot = source.take(1, 1);

        target.files.store(snapshot.info(), snapshot.bytes().dropRight(1), Optional.of(source.id), outcomes::add);

        assertFailed("truncated");
    }
}
