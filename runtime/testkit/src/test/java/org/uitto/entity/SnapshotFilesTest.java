package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.NotebookCluster.GROUP;
import static org.uitto.entity.NotebookCluster.TIMEOUT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.Operations;
import org.uitto.backup.BackupChain;
import org.uitto.backup.BackupReport;
import org.uitto.backup.UnusableBackupException;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.store.SnapshotTransfer.Chunk;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.store.internal.snapshot.SnapshotFolders;
import org.uitto.testkit.internal.cluster.SimulatedCluster;
import org.uitto.testkit.internal.world.DiskConditions;

/** Follows the files of the simulated disk store through transfers, repairs, backups and a recovery. */
@Tag("thorough")
class SnapshotFilesTest {
    private static final List<String> IDS =
            IntStream.range(0, 40).mapToObj(i -> "id-" + 37 * i).toList();
    private static final String LINE = "x".repeat(20_000);

    private final NotebookCluster cluster =
            NotebookCluster.started(Long.getLong("seed", 1), true, ProtocolVersion.PRESENT);
    private final Set<SnapshotInfo> transferred = new HashSet<>();
    private long nextChunkNanos;

    @TempDir
    private Path folder = Path.of("");

    @BeforeEach
    void fill() {
        IDS.forEach(id -> cluster.write(List.of(id), LINE));
        cluster.snapshot();
    }

    /** Lets one chunk of a file pass every 3 s, so that a transfer outlasts a lease. */
    private void slowDownTransfers() {
        cluster.dropIf((_, message) -> {
            if (!(message instanceof Chunk chunk)
                    || chunk.offset() < chunk.info().lengthBytes()) {
                return false;
            }
            transferred.add(chunk.info());
            boolean isEarly = cluster.world().nowNanos() < nextChunkNanos;
            nextChunkNanos = isEarly ? nextChunkNanos : cluster.world().nowNanos() + 3_000_000_000L;
            return isEarly;
        });
    }

    private void assertComplete(NodeId node) {
        assertEquals(Optional.empty(), cluster.statusOf(node).group().trouble());
        IDS.forEach(id -> assertEquals(LINE.substring(0, 10), cluster.showOn(node, id), id));
        assertTrue(cluster.filesOf(node).values().stream()
                        .mapToLong(bytes -> bytes.length)
                        .sum()
                > IDS.size() * (long) LINE.length());
    }

    @Test
    void aSnapshotThatIsReportedAsTakenSurvivesACrash() {
        NodeId node = cluster.follower();
        cluster.world().disks().of(node).conditions(DiskConditions.calm().slowedBy(100));
        for (int round = 0; round < 5; round++) {
            cluster.write(List.of("another"), "line");
            cluster.settle();
            SnapshotOutcome outcome = cluster.join(cluster.startOperator(cluster.nodes())
                    .raft()
                    .operations()
                    .takeSnapshot(Notebook.KEY.group(), SimulatedCluster.addressOf(node), NotebookCluster.TIMEOUT));

            cluster.restart(node);
            cluster.settle();

            assertEquals(SnapshotOutcome.Result.TAKEN, outcome.result());
            assertEquals(
                    Optional.of(outcome.index()),
                    cluster.statusOf(node).group().log().snapshot().map(LogPosition::index));
        }
    }

    private void assertOneFolderOnEachNode() {
        cluster.world().runFor(Duration.ofSeconds(35));
        cluster.nodes()
                .forEach(node -> assertEquals(
                        1,
                        cluster.world()
                                .disks()
                                .of(node)
                                .storeFiles()
                                .list(SnapshotFolders.rootOf(node, GROUP))
                                .size()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneLongTransferSufficesWhileTheOthersTakeSnapshots(boolean keepsItsLog) {
        NodeId node = cluster.follower();
        if (keepsItsLog) {
            cluster.filesOf(node).clear();
        } else {
            cluster.wipe(node);
        }
        slowDownTransfers();
        cluster.restart(node);

        Set<Object> taken = new HashSet<>();
        for (int round = 0; round < 40; round++) {
            cluster.write(List.of("new-" + round), "y".repeat(200));
            cluster.snapshot();
            cluster.world().runFor(Duration.ofSeconds(1));
            taken.add(cluster.statusOf(cluster.leader()).group().log().snapshot());
        }

        assertEquals(1, transferred.size());
        assertTrue(taken.size() > 30, "snapshots of the leader: " + taken.size());
        assertEquals(
                cluster.statusOf(cluster.leader()).appliedIndex(),
                cluster.statusOf(node).appliedIndex());
        assertComplete(node);
        assertOneFolderOnEachNode();
    }

    @Test
    void aTransferSurvivesCrashesOfBothSides() {
        NodeId node = cluster.follower();
        cluster.wipe(node);
        slowDownTransfers();
        for (int round = 0; round < 4; round++) {
            cluster.restart(round % 2 == 0 ? node : cluster.leader());
            cluster.settle();
        }
        cluster.dropIf((_, _) -> false);

        assertOneFolderOnEachNode();
        assertComplete(node);
    }

    @Test
    void aLeaderThatCannotSendACorruptFileIsRepairedToo() {
        cluster.filesOf(cluster.leader()).values().stream()
                .filter(bytes -> bytes.length > 1_000)
                .findFirst()
                .orElseThrow()[500]++;
        NodeId node = cluster.follower();
        cluster.wipe(node);
        cluster.restart(node);
        cluster.settle();

        assertOneFolderOnEachNode();
        cluster.nodes().forEach(this::assertComplete);
    }

    @Test
    void aMemberWithoutTheHandoverOfASplitFetchesTheFilesOfBothGroups() {
        NodeId node = cluster.follower();
        cluster.join(cluster.client().split(EntityTypeKey.SLICES / 2, Duration.ofMinutes(1)));
        cluster.settle();
        cluster.snapshot();
        cluster.wipe(node);
        cluster.restart(node);

        assertOneFolderOnEachNode();
        assertComplete(node);
    }

    private Operations operations() {
        return cluster.startOperator(cluster.nodes()).raft().operations();
    }

    private BackupReport backup(String name, Optional<Path> since) {
        return cluster.backUp(folder.resolve(name), since);
    }

    private void assertRestores(Path file) throws IOException {
        cluster.nodes().forEach(cluster::wipe);
        cluster.restoreOnFirstNode(file);
        cluster.nodes()
                .forEach(node -> cluster.world().disks().of(node).storeFiles().crash(new Random(1)));
        cluster.restartAll();
        assertOneFolderOnEachNode();
        cluster.nodes().forEach(this::assertComplete);
    }

    @Test
    void anIncrementalBackupCopiesOnlyChangedFilesAndNeedsItsBase() throws IOException {
        BackupReport full = backup("full", Optional.empty());
        List.of("one", "two", "three").forEach(id -> cluster.write(List.of("new"), id.repeat(100)));
        cluster.snapshot();
        BackupReport changed = backup("changed", Optional.of(full.file()));
        cluster.write(List.of("last"), "entry");
        BackupReport entries = backup("entries", Optional.of(changed.file()));

        assertEquals(Optional.empty(), changed.contents().groups().getFirst().after());
        assertEquals(List.of(), changed.wholeAgain());
        assertTrue(full.lengthBytes() - changed.lengthBytes() > 10L * LINE.length());
        assertRestores(entries.file());
        assertEquals("entry", cluster.showOn(cluster.follower(), "last"));

        Files.delete(full.file());
        assertTrue(assertThrows(UnusableBackupException.class, () -> BackupChain.endingWith(entries.file()))
                .toString()
                .contains("base backup is missing"));
    }

    @Test
    void aBackupTurnsToAnotherNodeIfAFileIsCorrupt() throws IOException {
        String source =
                backup("first", Optional.empty()).contents().groups().getFirst().source();
        cluster.filesOf(new NodeId(source)).values().stream()
                .filter(bytes -> bytes.length > 1_000)
                .findFirst()
                .orElseThrow()[500]++;

        assertRestores(backup("second", Optional.empty()).file());
    }

    @Test
    void aRestoreLeavesTheFilesOfAnotherLogAlone() {
        Path file = backup("full", Optional.empty()).file();
        NodeId first = cluster.nodes().getFirst();
        cluster.wipe(first);
        String other = SnapshotFolders.rootOf(first, GROUP) + "/other/file";
        cluster.filesOf(first).put(other, new byte[1]);

        assertTrue(assertThrows(UnusableBackupException.class, () -> cluster.restoreOnFirstNode(file))
                .toString()
                .contains("already has data"));
        assertEquals(Set.of(other), cluster.filesOf(first).keySet());
    }

    @Test
    void aRecoveryKeepsTheFilesOfTheSurvivor() {
        List<NodeId> lost = cluster.nodes().subList(1, 3);
        lost.forEach(cluster::wipe);
        cluster.settle();
        var recovery = operations().recovery();

        cluster.join(recovery.carryOut(cluster.join(recovery.plan(GROUP.value(), lost, TIMEOUT)), TIMEOUT));
        cluster.world().runFor(Duration.ofMinutes(11)); // Until unused folders are deleted.
        assertComplete(cluster.nodes().getFirst());
        cluster.restart(cluster.nodes().getFirst());
        cluster.settle();

        assertComplete(cluster.nodes().getFirst());
    }
}
