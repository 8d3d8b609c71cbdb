package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.log.NodeId;

/** Tests the cost of continuous backups, and their recovery from single faults, in virtual time. */
@Tag("thorough")
class ScheduledBackupsTest {
    private static final String SHORT_RETENTION = "uitto.backup.retention = 20 m";

    @TempDir
    private Path folder = Path.of("");

    private ScheduledBackups start(int nodeCount, String settings, String... types) {
        ScheduledBackups backups = new ScheduledBackups(folder, nodeCount, settings);
        backups.deploy(types);
        backups.awaitPoint();
        return backups;
    }

    /** Writes lines, of which 100 are more than a log holds, and returns the first. */
    private static String write(ScheduledBackups backups, String type, int count) {
        return IntStream.range(0, count)
                .mapToObj(_ -> backups.write(type, "e", 1_000))
                .toList()
                .getFirst();
    }

    @Test
    void aChainHasEachEventOnceDespiteSnapshotsErasuresAndRestarts() throws IOException {
        ScheduledBackups backups = start(1, "", "Order");
        String secret = backups.write("Order", "victim", 100);
        List<String> markers = new ArrayList<>();
        for (int count : List.of(20, 20, 100, 20, 100, 20, 20, 20)) {
            markers.add(write(backups, "Order", count));
            backups.awaitPoint();
            backups.deploy("Order");
        }
        backups.erase("Order", "victim");
        RestorePoint point = backups.awaitPoint();

        assertTrue(point.bytes() < 10_000, point::toString);
        markers.forEach(marker -> assertEquals(1, backups.store.countObjectsWith(marker), marker));
        DiaryCluster restored = backups.assertRestores(point, "Order");
        restored.world().runFor(Duration.ofMinutes(2));
        assertFalse(restored.world()
                .disks()
                .of(new NodeId("n1"))
                .contents(restored.actors)
                .contains(secret));
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 100})
    void aChainDoesNotMixTheLogsFromBeforeAndAfterARollbackOfTheDisk(int lostCount) throws IOException {
        ScheduledBackups backups = start(1, "", "Order");
        write(backups, "Order", 100);
        backups.awaitPoint();
        Runnable rollBack = backups.snapshotVolume();
        write(backups, "Order", lostCount);
        backups.awaitPoint();

        rollBack.run();
        backups.cluster.restartClient();
        backups.deploy("Order");
        write(backups, "Order", 250);

        backups.assertRestores(backups.awaitPoint(), "Order");
    }

    /** Both logs have the same terms at the same indexes. The lost one has the later times, as if the clock had been set back with the disk. */
    @ParameterizedTest
    @CsvSource({"5, 8", "5, 250", "100, 250"})
    void aChainDoesNotMixTwoLogsWhateverTheirTermsAndTimes(int lostCount, int newCount) throws IOException {
        ScheduledBackups backups = new ScheduledBackups(folder, 1, "");
        backups.deploy("Order");
        write(backups, "Order", 100);
        backups.awaitPoint();
        Runnable toCommonPrefix = backups.snapshotVolume();
        restartWith(toCommonPrefix, backups);
        IntStream.range(0, newCount).forEach(_ -> backups.write("Order", "kept", 1_000));
        Runnable toEarlierLog = backups.snapshotVolume();
        restartWith(toCommonPrefix, backups);
        write(backups, "Order", lostCount);
        backups.awaitPoint();

        restartWith(toEarlierLog, backups);

        backups.assertRestores(backups.awaitPoint(), "Order");
    }

    private static void restartWith(Runnable volume, ScheduledBackups backups) {
        volume.run();
        backups.cluster.restartClient();
        backups.deploy("Order");
    }

    @Test
    void erasingTheEntityWithTheLatestEventsRepeatsNoOthers() throws IOException {
        ScheduledBackups backups = start(1, "", "Order");
        String marker = write(backups, "Order", 100);
        backups.awaitPoint();
        IntStream.range(0, 5).forEach(_ -> backups.write("Order", "victim", 10));
        backups.awaitPoint();

        backups.erase("Order", "victim");

        backups.assertRestores(backups.awaitPoint(), "Order");
        assertEquals(1, backups.store.countObjectsWith(marker));
    }

    @Test
    void eachPointNamesAStoredGroupThatNoNodeRuns() throws IOException {
        ScheduledBackups backups = new ScheduledBackups(folder, 1, "");
        backups.deploy("Order", "Invoice");
        write(backups, "Invoice", 1);
        backups.deploy("Order");
        backups.awaitPoint();

        for (BackupSummary point : backups.download(backups.awaitPoint()).summaries()) {
            assertEquals(List.of("entities-Invoice"), point.missing());
            assertEquals(List.of(), point.unlisted());
        }
    }

    @Test
    void aBackupReportsAnUnresponsiveNodeAndStoresThat() throws IOException {
        ScheduledBackups backups = new ScheduledBackups(folder, 3, "");
        backups.deploy("Order");
        backups.world.node(new NodeId("n3")).kill();
        write(backups, "Order", 1);

        BackupReport report = backUp(backups, "full", Optional.empty());

        assertEquals(1, report.contents().unlisted().size());
        assertEquals(
                report.contents().unlisted(), BackupSummary.of(report.file()).unlisted());
    }

    private BackupReport backUp(ScheduledBackups backups, String name, Optional<Path> since) {
        return backups.cluster.platform.join(backups.cluster
                .client
                .operations()
                .backups()
                .make(new Backups.Wanted(List.of(), folder.resolve(name), since, Duration.ofSeconds(3))));
    }

    @Test
    void idleGroupsAndRestartsCauseNoFullSection() throws IOException {
        ScheduledBackups backups = new ScheduledBackups(folder, 1, "");
        backups.deploy("Order");
        String marker = write(backups, "Order", 100);
        backups.erase("Order", "victim");
        Optional<Path> base = Optional.empty();

        for (int round = 0; round < 6; round++) {
            backups.awaitPoint();
            backups.awaitPoint();
            BackupReport report = backUp(backups, "file" + round, base);
            assertEquals(List.of(), report.wholeAgain());
            base = Optional.of(report.file());
            if (round == 2) {
                write(backups, "Order", 1);
            }
            backups.deploy("Order");
        }

        assertEquals(1, backups.store.countObjectsWith(marker));
        backups.assertRestores(backups.awaitPoint(), "Order");
    }

    /** With a point before the purge, the log still reaches back to the chain afterwards. */
    @ParameterizedTest
    @CsvSource({"0, false", "0, true", "1, true"})
    void anErasedEntityLeavesTheLastCopyOfARemovedTypeByTheReportedTime(
            int diskStoreChance, boolean hasPointBeforePurge) throws IOException {
        ScheduledBackups backups =
                new ScheduledBackups(folder, 1, "uitto.backup.retention = 40 m, uitto.erasure.delay = 90 s");
        backups.cluster.settings().diskStoreChance(diskStoreChance);
        backups.deploy("Order", "Coupon");
        String secret = backups.write("Coupon", "victim", 100);
        write(backups, "Coupon", 100);
        backups.awaitPoint();
        backups.erase("Coupon", "victim", hasPointBeforePurge ? backups::awaitPoint : () -> {});
        Instant expiry = backups.status().expiry();
        assertFalse(backups.awaitPoint().isFull());

        backups.deploy("Order");
        backups.run(Duration.between(backups.now(), expiry));

        assertEquals(0, backups.store.countObjectsWith(secret));
        backups.assertRestores(backups.awaitPoint(), "Coupon");
    }

    @Test
    void anIncrementWithSnapshotsRepeatsNoEntry() throws IOException {
        ScheduledBackups backups = start(1, "", "Order");
        for (int i = 0; i < 5; i++) {
            write(backups, "Order", 17);
            backups.awaitPoint();
        }
        RestorePoint base = backups.store.newest();
        BackupChain chain = backups.download(base);
        BackupSummary.Contents contents = BackupSummary.contentsOf(chain.files().getLast());
        PointPlan plan = new PointPlan(
                Optional.of(new BackupLabel.Before(contents.summary().label().id(), base.name())),
                Optional.of(contents),
                PointPlan.Kind.WITH_SNAPSHOTS,
                0,
                () -> false,
                Set.of(),
                () -> false,
                () -> {});
        Path file = folder.resolve("snapshots");
        DiaryCluster cluster = backups.cluster;

        BackupJob.Result result = new BackupJob(
                        cluster.actors,
                        cluster.platform,
                        cluster.client.operations().backups().cluster(),
                        new Backups.Wanted(List.of(), file, Optional.empty(), DiaryCluster.TIMEOUT),
                        new ChainFiles(),
                        Optional.of(plan))
                .run(new LastCopyWriter(new PointReader("", backups.store, () -> {}), cluster.actors));

        RestorePoint point = new RestorePoint(base.sequence() + 1, 1, backups.now(), Duration.ZERO, Files.size(file));
        assertTrue(
                result.contents().summary().groups().getFirst().snapshotBytes() > 0 && point.bytes() < 10_000,
                result::toString);
        backups.store.create(point.name(), file);
        write(backups, "Order", 100);
        backups.assertRestores(point, "Order");
        backups.assertRestores(backups.awaitPoint(), "Order");
    }

    @Test
    void aSlowUploadRepeatsNeitherEventsNorTheState() throws IOException {
        ScheduledBackups backups = new ScheduledBackups(folder, 1, "");
        backups.deploy("Order");
        String marker = backups.write("Order", "idle", 10);
        IntStream.range(0, 400).forEach(i -> backups.write("Order", "large" + i, 1_000));
        backups.uploadBytesPerSecond = 3_000;
        backups.startLoad(Duration.ofSeconds(1), 1_000, "Order");

        backups.run(Duration.ofMinutes(12));

        assertEquals(1, backups.store.countObjectsWith(marker));
        backups.assertRestores(backups.awaitPoint(), "Order");
    }

    @Test
    void makesPointsWithANodeDownAndLogsThatAreCompactedBeforeTheCut() throws IOException {
        ScheduledBackups backups = start(3, "uitto.backup.interval = 5 s", "Order", "Coupon");
        backups.world.node(new NodeId("n1")).kill();
        backups.run(Duration.ofSeconds(15));
        backups.startLoad(Duration.ofMillis(50), 10_000, "Order");

        for (int i = 0; i < 3; i++) {
            backups.awaitPoint();
        }

        assertEquals(List.of(), backups.status().omitted());
        backups.assertRestores(backups.store.newest(), "Order");
    }

    @Test
    void neitherANodeWithoutAGroupNorAGroupWithoutALeaderDelaysThePoints() throws IOException {
        ScheduledBackups backups = start(3, "uitto.backup.interval = 2 s", "Order", "Coupon");
        write(backups, "Coupon", 3);
        for (String node : List.of("n1", "n2")) {
            backups.cluster.restart(new NodeId(node), "Order");
            backups.run(Duration.ofSeconds(30));
            write(backups, "Order", 3);
            long first = backups.awaitPoint().sequence();

            backups.run(Duration.ofSeconds(20));

            assertTrue(backups.store.newest().sequence() - first >= 8, backups.store.points()::toString);
            assertEquals(
                    node.equals("n1") ? List.of() : List.of("entities-Coupon"),
                    backups.status().omitted());
        }
        backups.assertRestores(backups.store.newest(), "Order", "Coupon");
    }

    @Test
    void aFullBackupToAFileNamesAStoredType() {
        ScheduledBackups backups = start(1, "", "Order", "Invoice");
        write(backups, "Invoice", 1);
        backups.deploy("Order");

        BackupReport report = backups.cluster.platform.join(backups.cluster
                .client
                .operations()
                .backups()
                .make(new Backups.Wanted(List.of(), folder.resolve("full"), Optional.empty(), DiaryCluster.TIMEOUT)));

        assertEquals(Set.of("entities-Invoice"), report.failed().keySet());
        String refusal = String.valueOf(assertThrows(
                        UnusableBackupException.class,
                        () -> RestoreChoice.USUAL.requireComplete(BackupChain.endingWith(report.file())))
                .getMessage());
        assertTrue(refusal.contains("It lacks [entities-Invoice], which would start empty"), refusal);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theLastCopyOfAGroupSurvivesACorruptFullBackup(int diskStoreChance) throws IOException {
        ScheduledBackups backups = new ScheduledBackups(folder, 1, SHORT_RETENTION);
        backups.cluster.settings().diskStoreChance(diskStoreChance);
        backups.deploy("Order", "Coupon");
        for (int count : List.of(10, 100, 10)) {
            write(backups, "Coupon", count);
            backups.awaitPoint();
        }
        backups.deploy("Order");
        backups.run(Duration.ofMinutes(7));

        backups.store.corrupt(backups.store.newestFull());
        backups.run(Duration.ofMinutes(2));

        backups.assertRestores(backups.awaitPoint(), "Coupon");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anErasedEntityInALastCopyIsNotRestoredAndExpiresOnceItsTypeRunsOrIsRetired(boolean isRetired)
            throws IOException {
        ScheduledBackups backups = start(1, SHORT_RETENTION, "Order", "Coupon");
        String secret = backups.write("Coupon", "victim", 100);
        write(backups, "Coupon", 100);
        backups.awaitPoint();
        backups.erase("Coupon", "victim");
        backups.awaitPoint();
        backups.deploy("Order");
        backups.run(Duration.between(backups.now(), backups.status().expiry()));
        backups.assertRestores(backups.awaitPoint(), "Coupon");

        if (isRetired) {
            backups.cluster.platform.join(
                    backups.cluster.client.operations().retire("entities-Coupon", DiaryCluster.TIMEOUT));
        } else {
            backups.deploy("Order", "Coupon");
        }
        backups.run(Duration.between(backups.now(), backups.status().expiry()));

        assertEquals(0, backups.store.countObjectsWith(secret));
    }

    @Test
    void expiryWithoutUploadsKeepsTheLastIntactFullBackup() throws IOException {
        ScheduledBackups backups = start(1, SHORT_RETENTION, "Order");
        write(backups, "Order", 1);
        backups.run(Duration.ofMinutes(18));
        List<RestorePoint> full =
                backups.store.points().stream().filter(RestorePoint::isFull).toList();
        backups.store.quotaBytes = 0;
        backups.store.corrupt(backups.store.newestFull());

        backups.run(Duration.ofMinutes(40));

        assertEquals(full.get(full.size() - 2), backups.store.points().getFirst());
        backups.assertRestores(backups.store.points().getFirst(), "Order");
    }

    @ParameterizedTest
    @CsvSource({"365, false", "365, true", "-365, false", "-365, true"})
    void aWrongClockNeitherExpiresOtherPointsNorKeepsItsOwn(int days, boolean restarts) {
        ScheduledBackups backups = start(1, SHORT_RETENTION, "Order");
        backups.run(Duration.ofMinutes(7));
        List<RestorePoint> before = backups.store.points();

        for (Duration error : List.of(Duration.ofDays(days), Duration.ZERO)) {
            backups.clockError = error;
            if (restarts) {
                backups.deploy("Order");
            }
            backups.run(Duration.ofMinutes(6));
            assertTrue(backups.store.points().containsAll(before));
        }
        long sequence = backups.store.newest().sequence();
        backups.run(Duration.between(backups.now(), backups.status().expiry()));

        assertTrue(backups.store.points().getFirst().sequence() > sequence);
    }

    @Test
    void aNodeWithoutProgressGivesUpTheLeaseAndSaysSo() {
        ScheduledBackups backups = start(1, "", "Order");
        List<BackupStatus> seen = new ArrayList<>();
        backups.store.beforeUpload = () -> {
            backups.store.beforeUpload = () -> {};
            backups.cluster.platform.sleep(Duration.ofMinutes(6));
            seen.add(backups.status());
        };

        backups.run(Duration.ofMinutes(8));

        assertEquals(Optional.empty(), seen.getFirst().node());
        assertTrue(seen.getFirst().errors().toString().contains("no progress for 300 s"), seen::toString);
        backups.awaitPoint();
        assertEquals(List.of(), backups.status().errors());
    }
}
