package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.backup.BackedUpCluster.TIMEOUT;
import static org.uitto.backup.BackedUpCluster.join;
import static org.uitto.backup.BackedUpCluster.restoringFrom;
import static org.uitto.backup.BackedUpCluster.to;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.Counter;
import org.uitto.InvalidSettings;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.backup.internal.BackupHost;
import org.uitto.log.GroupIdentity;
import org.uitto.log.NodeId;
import org.uitto.recovery.RecoveryOutcome;
import org.uitto.recovery.RecoveryPlan;

/** Real nodes back themselves up to a directory, and start from it. */
@Tag("thorough")
class ContinuousBackupTest {
    private static final List<String> NODES = List.of("a", "b", "c");

    @TempDir
    private Path folder = Path.of("");

    private Path backups() {
        return folder.resolve("backups");
    }

    private BackedUpCluster cluster(String settings, String... nodes) throws IOException {
        return new BackedUpCluster(folder, settings, nodes);
    }

    /** Starts a cluster that gets the location once it has data, because it would not bootstrap beside the restore points. */
    private BackedUpCluster otherClusterWithTheLocation() throws IOException {
        BackedUpCluster other = cluster("", "a");
        other.start("a", "one");
        other.add("a", "one", 1);
        other.nodes.stop("a");
        other.ownSettings.put("a", to(backups()));
        other.start("a", "one");
        return other;
    }

    private BackupLocation location() {
        return BackupLocation.open(
                backups().toString(),
                ConfigFactory.parseMap(Map.of(
                                "uitto.backup.work-directory",
                                folder.resolve("work").toString()))
                        .withFallback(ConfigFactory.load()));
    }

    private List<RestorePoint> points() throws IOException {
        try (BackupLocation location = location()) {
            return location.points();
        }
    }

    private BackupSummary summaryAt(Instant time) throws IOException {
        try (BackupLocation location = location()) {
            return location.contentsOf(location.pointAt(Optional.of(time))).summary();
        }
    }

    private long restoredValue(String counter) throws IOException {
        try (BackedUpCluster restored = cluster(restoringFrom(backups(), ""), "x")) {
            restored.start("x", counter);
            return restored.add("x", counter, 0);
        }
    }

    private void backUp(long value) throws IOException {
        try (BackedUpCluster original = cluster(to(backups()), "a")) {
            original.start("a", "one");
            original.add("a", "one", value);
            original.awaitPoint("a");
        }
    }

    @Test
    void anotherNodeContinuesTheIncrements() throws IOException {
        try (BackedUpCluster cluster = cluster(to(backups()), "a", "b", "c")) {
            NODES.forEach(node -> cluster.start(node, "one"));
            cluster.add("a", "one", 5);
            cluster.awaitPoint("a");
            String holder = cluster.await("a", status -> status.node().isPresent())
                    .node()
                    .orElseThrow();
            String other = holder.equals("a") ? "b" : "a";

            cluster.nodes.stop(holder);
            cluster.add(other, "one", 7);
            cluster.awaitPoint(other);
        }

        assertEquals(1, points().stream().filter(RestorePoint::isFull).count());
        assertEquals(12, restoredValue("one"));
    }

    @Test
    @Tag("long")
    void theCutDoesNotWaitForTheFirstNodeWhileThatIsDown() throws IOException {
        try (BackedUpCluster cluster = cluster(to(backups()), "a", "b", "c")) {
            NODES.forEach(node -> cluster.start(node, "one"));
            cluster.add("b", "one", 5);
            cluster.awaitPoint("b");

            cluster.nodes.stop("a");
            Instant stopped = Instant.now();

            waitAtMost(TIMEOUT)
                    .until(() -> points().stream()
                            .anyMatch(point -> point.time().isAfter(stopped)
                                    && point.cutDuration().compareTo(RestorePointWriter.REQUEST_TIMEOUT) < 0));
        }
    }

    @Test
    void theSettingMayStayThroughARestartAndTheLossOfTheFirstDisk() throws IOException {
        backUp(5);
        try (BackedUpCluster restored =
                cluster(restoringFrom(backups(), "") + to(folder.resolve("next")), "a", "b", "c")) {
            Stream.of("c", "b", "a").forEach(node -> restored.start(node, "one"));
            assertEquals(6, restored.add("b", "one", 1));
            for (String group : List.of("one", "uitto-leases")) {
                waitAtMost(TIMEOUT)
                        .ignoreExceptions()
                        .until(() -> join(restored.operations("b")
                                                .status(group, restored.nodes.contact("b"), Duration.ofSeconds(1)))
                                        .group()
                                        .configuration()
                                        .voters()
                                        .size()
                                == 3);
            }
            restored.awaitPoint("b");

            restored.nodes.stop("a");
            restored.start("a", "one");
            assertEquals(7, restored.add("a", "one", 1));

            restored.nodes.stop("a");
            NodeFolders.delete(restored.dataOf("a"));
            restored.start("a", "one");
            assertEquals(8, restored.add("a", "one", 1));
        }
    }

    @Test
    void doesNotStartIfTheRestoreFailsAndSucceedsLater() throws IOException {
        try (BackedUpCluster restored = cluster(restoringFrom(backups(), ""), "x")) {
            String message = String.valueOf(assertThrows(InvalidSettings.class, () -> restored.start("x", "one"))
                    .getMessage());
            assertTrue(message.contains("has no restore points"), message);
            restored.nodes.stop("x");

            backUp(5);
            restored.start("x", "one");

            assertEquals(5, restored.add("x", "one", 0));
        }
    }

    @Test
    void aGroupWithoutTheRestoringNodeDoesNotStartEmpty() throws IOException {
        backUp(5);
        try (BackedUpCluster restored = cluster(restoringFrom(backups(), ""), "a", "b")) {
            for (String node : List.of("b", "a")) {
                Raft.get(restored.create(node))
                        .start(ReplicatedActor.of("one", Counter::new).withInitialMembers("b"));
            }

            assertEquals(5, restored.add("b", "one", 0));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "restore-from = \"FOLDER/\", location = \"FOLDER\" | needs a new location",
                "restore-from = \"FOLDER\", restore-at = \"2026-12-29 14:05\" | Write 2026-12-29T14:05:00Z",
                "restore-at = \"5m ago\" | it needs uitto.backup.restore-from",
                "location = \"FOLDER\", retention = 10 ms | at least uitto.backup.interval",
                "location = \"FOLDER\", retention = 1m | For months, write \"31 d\", and otherwise \"1 minutes\"",
                "location = \"FOLDER\", retention = \"12 m\" | m means minutes",
                "location = \"FOLDER\", retention = 604800 | without a unit it means milliseconds",
                "location = \"FOLDER\", retention = \"31536000\" | without a unit it means milliseconds",
                "location = off | For no backups, leave it empty",
                "location = \"nas.example:/export/backups\" | Mount a share first",
                "restore-from = \"10.0.0.1:/export\" | Mount a share first",
                "work-directory = \"nas:/export\" | it looks like a server",
                "location = \"s3://bucket/x\" | org.uitto:uitto-s3"
            })
    void refusesWrongSettings(String settings, String expected) throws IOException {
        try (BackedUpCluster cluster =
                cluster("uitto.backup { " + settings.replace("FOLDER", backups().toString()) + " }", "a")) {
            String message = String.valueOf(assertThrows(InvalidSettings.class, () -> cluster.start("a"))
                    .getMessage());

            assertTrue(message.contains(expected), message);
        }
    }

    @Test
    void neitherARestoredNorASecondClusterWritesToTheLocation() throws IOException {
        backUp(5);
        List<RestorePoint> before = points();
        Path alias = Files.createSymbolicLink(folder.resolve("alias"), backups());
        try (BackedUpCluster restored = cluster(to(backups()) + restoringFrom(alias, ""), "a")) {
            assertThrows(InvalidSettings.class, () -> restored.start("a", "one"));
        }
        try (BackedUpCluster other = otherClusterWithTheLocation()) {

            BackupStatus status =
                    other.await("a", found -> found.errors().toString().contains("belongs to another cluster"));

            assertEquals(Optional.empty(), status.lastPoint());
        }
        assertEquals(before, points());
    }

    @Test
    void onlyItsRunningClusterClaimsALocationThatHasLostItsOwner() throws IOException {
        Path owner = backups().resolve("owner-000001");
        try (BackedUpCluster original = cluster(to(backups()), "a")) {
            original.start("a", "one");
            original.awaitPoint("a");
            Files.delete(owner);
            waitAtMost(TIMEOUT).until(() -> Files.exists(owner));
            original.awaitPoint("a");
        }
        Files.delete(owner);
        List<RestorePoint> before = points();

        try (BackedUpCluster restored = cluster(to(backups()) + restoringFrom(folder.resolve("older"), ""), "a")) {
            String message = String.valueOf(assertThrows(InvalidSettings.class, () -> restored.start("a", "one"))
                    .getMessage());
            assertTrue(message.contains("already used " + backups()), message);
        }
        try (BackedUpCluster other = otherClusterWithTheLocation()) {
            other.await("a", found -> found.errors().toString().contains("has lost the object owner-"));
        }

        assertTrue(Files.notExists(owner));
        assertEquals(before, points());
    }

    @Test
    void aNodeDoesNotJoinASingleMemberThatCouldRestoreAgain() throws IOException {
        try (BackedUpCluster cluster = cluster(restoringFrom(backups(), ""), "a", "b")) {
            cluster.nodes.withJoining("b");

            String message = String.valueOf(assertThrows(InvalidSettings.class, () -> cluster.start("b", "one"))
                    .getMessage());

            assertTrue(message.contains("would restore the old backup again"), message);
        }
    }

    @Test
    void doesNotReturnToTheOldBackupAfterAllDisksAreLost() throws IOException {
        backUp(5);
        try (BackedUpCluster restored = cluster(restoringFrom(backups(), "") + to(folder.resolve("next")), "x")) {
            restored.start("x", "one");
            assertEquals(6, restored.add("x", "one", 1));
            restored.awaitPoint("x");
            restored.nodes.stop("x");
            NodeFolders.delete(restored.dataOf("x"));

            String message = String.valueOf(assertThrows(InvalidSettings.class, () -> restored.start("x", "one"))
                    .getMessage());

            assertTrue(message.contains("already used " + folder.resolve("next")), message);
        }
    }

    /** As in the Helm chart, the node that joins has the same settings. */
    @Test
    @Tag("long")
    void aNodeThatHasJoinedARestoredClusterReplacesTheHolderOfTheLease() throws IOException {
        backUp(5);
        Path next = folder.resolve("next");
        String settings = restoringFrom(backups(), "") + to(next) + "uitto.auto-balance.repair-after = 5 s";
        try (BackedUpCluster cluster = cluster(settings, "a", "b")) {
            cluster.nodes.withJoining("b");
            Stream.of("b", "a").forEach(node -> cluster.start(node, "one"));
            cluster.awaitPoint("a");

            waitAtMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> join(cluster.operations("b")
                                    .retireNodes(Set.of(new NodeId("a")), Duration.ofSeconds(3), TIMEOUT, _ -> {}))
                            != null);
            cluster.await("b", status -> status.node().equals(Optional.of("b")));
            cluster.nodes.stop("a");

            assertEquals(6, cluster.add("b", "one", 1));
            waitAtMost(TIMEOUT)
                    .until(
                            () -> { // No request waits for the retired node.
                                Instant point = cluster.awaitPoint("b");
                                return cluster.awaitPoint("b").isBefore(point.plus(RestorePointWriter.REQUEST_TIMEOUT));
                            });
        }
        try (BackedUpCluster restored = cluster(restoringFrom(next, ""), "x")) {
            restored.start("x", "one");
            assertEquals(6, restored.add("x", "one", 0));
        }
    }

    @Test
    @Tag("long")
    void aRecoveredClusterKeepsItsLocation() throws IOException {
        try (BackedUpCluster cluster = cluster(to(backups()) + "uitto.proxy.give-up-after = 3 s", "a", "b")) {
            Stream.of("a", "b").forEach(node -> cluster.start(node, "one"));
            cluster.awaitPoint("a");
            cluster.add("a", "one", 5);
            cluster.awaitPoint("a");
            cluster.nodes.stop("b");
            var recovery = cluster.operations("a").recovery();
            for (String group : List.of("one", "uitto-leases")) {
                RecoveryPlan plan = waitAtMost(TIMEOUT)
                        .until(
                                () -> join(recovery.plan(group, Set.of(new NodeId("b")), Duration.ofSeconds(1))),
                                found -> found.obstacle().isEmpty());
                RecoveryOutcome outcome = join(recovery.carryOut(plan, TIMEOUT));
                assertEquals(RecoveryOutcome.Result.DONE, outcome.result(), outcome::toString);
            }
            cluster.awaitPoint("a");
        }

        assertTrue(Files.exists(backups().resolve("owner-000002")));
        assertEquals(5, restoredValue("one"));
    }

    @Test
    void expiresByTheReportedTimeAndKeepsEveryRetainedPointRestorable() throws IOException {
        try (BackedUpCluster cluster =
                cluster(to(backups()) + "uitto.backup { retention = 6 s, interval = 500 ms }", "a")) {
            cluster.start("a", "one");
            cluster.awaitPoint("a"); // The first backup loads classes, so it may take longer than the expiry allows.
            cluster.add("a", "one", 5);
            Instant point = cluster.awaitPoint("a");
            Instant expiry = cluster.await("a", _ -> true).expiry();

            cluster.await("a", status -> status.lastPoint().orElseThrow().isAfter(expiry));
            cluster.awaitPoint("a");
            cluster.nodes.stop("a");

            List<RestorePoint> points = points();
            assertTrue(points.getFirst().time().isAfter(point), points::toString);
        }
        try (BackupLocation location = location()) {
            assertEquals(location.points(), location.verify().restorable());
        }
        assertEquals(5, restoredValue("one"));
    }

    @Test
    void makesAFullBackupAfterAnObjectIsLostAndSurvivesCompaction() throws IOException {
        try (BackedUpCluster cluster = cluster(to(backups()) + "uitto.snapshot.retained-log-bytes = 1 B", "a")) {
            cluster.start("a", "one");
            cluster.awaitPoint("a");
            cluster.awaitPoint("a");
            Files.delete(backups().resolve(points().getFirst().name()));
            for (int i = 0; i < 20; i++) {
                cluster.add("a", "one", 1);
                join(cluster.operations("a").takeSnapshot("one", cluster.nodes.contact("a"), TIMEOUT));
            }
            cluster.awaitPoint("a");
            cluster.awaitPoint("a");
        }

        assertEquals(1, points().stream().filter(RestorePoint::isFull).count());
        assertEquals(20, restoredValue("one"));
    }

    @Test
    @Tag("long")
    void followsALogThatIsCompactedWithinTheInterval() throws Exception {
        String settings =
                "uitto.backup.interval = 4 s, uitto.snapshot { retained-log-bytes = 4 KiB, after-log-bytes = 4 KiB }";
        long total = 0;
        try (BackedUpCluster cluster = cluster(to(backups()) + settings, "a")) {
            cluster.start("a", "one");
            cluster.awaitPoint("a");
            while (points().size() < 4) {
                total = cluster.add("a", "one", 1);
                Thread.sleep(15); // Sets the rate.
            }
            cluster.awaitPoint("a");
        }

        GroupBackup last = summaryAt(points().get(3).time()).groups().getFirst();
        assertTrue(last.after().isPresent() && last.entryBytes() > 4_096, last::toString);
        assertEquals(total, restoredValue("one"));
    }

    @Test
    void includesANewActorAndReportsARemovedOneUntilItIsRetired() throws IOException {
        try (BackedUpCluster cluster = cluster(to(backups()), "a")) {
            cluster.start("a", "one");
            cluster.awaitPoint("a");
            Raft.get(cluster.nodes.system("a")).start(ReplicatedActor.of("two", Counter::new));
            cluster.add("a", "two", 2);
            cluster.add("a", "one", 500);
            assertEquals(3, summaryAt(cluster.awaitPoint("a")).groups().size());

            cluster.nodes.stop("a");
            cluster.start("a", "two");
            cluster.await("a", found -> !found.omitted().isEmpty());
            assertEquals(List.of("one"), summaryAt(cluster.awaitPoint("a")).missing());
            String refusal = String.valueOf(assertThrows(InvalidSettings.class, () -> restoredValue("two"))
                    .getMessage());
            assertTrue(
                    refusal.contains("Of [one] it has only an earlier copy")
                            && refusal.contains("the last complete point, 2"),
                    refusal);
            try (BackedUpCluster restored =
                    cluster(restoringFrom(backups(), "") + "uitto.backup.restore-partial = on", "x")) {
                restored.start("x", "one");
                assertEquals(500, restored.add("x", "one", 0));
            }

            join(cluster.operations("a").retire("one", TIMEOUT));
            cluster.await("a", found -> found.omitted().isEmpty());
        }

        assertEquals(2, restoredValue("two"));
    }

    /** A node that always believes that it holds the lease, and whose clock is an hour ahead. */
    private record Rival(Optional<GroupIdentity> identity) implements BackupHost, BackupHost.Lease {
        @Override
        public String node() {
            return "rival";
        }

        @Override
        public Instant now() {
            return Instant.now().plusSeconds(3_600);
        }

        @Override
        public Optional<Lease> openLease() {
            return Optional.of(this);
        }

        @Override
        public <T> void spawn(Behavior<T> behavior, String name) {}

        @Override
        public CompletionStage<Boolean> acquire() {
            return CompletableFuture.completedFuture(true);
        }

        @Override
        public boolean isHeld() {
            return true;
        }

        @Override
        public void release() {}
    }

    @Test
    void twoWritersLeaveOnlyRestorablePoints() throws Exception {
        try (BackedUpCluster cluster = cluster(to(backups()), "a")) {
            cluster.start("a", "one");
            cluster.awaitPoint("a");
            long owner = HexFormat.fromHexDigitsToLong(
                    Files.readString(backups().resolve("owner-000001")).strip());
            cluster.operations("a").backups().startContinuous(new Rival(Optional.of(new GroupIdentity(owner))));
            for (int i = 0; i < 20; i++) {
                cluster.add("a", "one", 1);
                cluster.awaitPoint("a");
            }
            List<RestorePoint> written = points();
            long last = written.getLast().sequence();
            waitAtMost(TIMEOUT).until(() -> points().stream().anyMatch(point -> point.sequence() > last + 2));
            waitAtMost(TIMEOUT)
                    .alias("the rival has written")
                    .until(() ->
                            points().stream().anyMatch(point -> point.time().isAfter(Instant.now())));
        }
        try (BackupLocation location = location()) {
            assertEquals(new BackupLocation.Verification(location.points(), List.of()), location.verify());
        }
        assertEquals(20, restoredValue("one"));
    }
}
