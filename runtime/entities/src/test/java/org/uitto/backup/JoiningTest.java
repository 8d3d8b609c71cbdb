package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.backup.BackedUpCluster.TIMEOUT;
import static org.uitto.backup.BackedUpCluster.join;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.Counter;
import org.uitto.InvalidSettings;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.internal.census.CensusScope;
import org.uitto.internal.census.GroupCopy;
import org.uitto.log.GroupId;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.MembershipOutcome;

/** Tests which nodes join a cluster, and which restore one. */
class JoiningTest {
    private static final String COUNTER = "counter";
    private static final String FAST_PINGS = "uitto.auto-balance.repair-after = 10 s\n";

    @TempDir
    private Path folder = Path.of("");

    private void start(LoopbackCluster cluster, String node, String disk, String settings) {
        Raft.get(cluster.startNode(node, settings + "\nuitto.data-directory = \"" + folder.resolve(disk) + "\""))
                .start(ReplicatedActor.of(COUNTER, Counter::new));
    }

    private static MembershipOutcome addVoter(BackedUpCluster cluster, String node, Duration wait) {
        return join(cluster.operations("a")
                .changeMembers(
                        COUNTER,
                        MembershipChange.NONE.adding(new NodeId(node), Member.at(cluster.nodes.contact(node))),
                        wait));
    }

    private static void awaitRefusal(BackedUpCluster cluster, String node) {
        waitAtMost(TIMEOUT)
                .until(
                        () -> join(cluster.operations(node).readiness(Duration.ofSeconds(1)))
                                .reasons()
                                .toString(),
                        reasons -> reasons.contains("its own uitto.cluster is \"other\""));
    }

    private static GroupCopy copyOn(BackedUpCluster cluster, String node) {
        return join(cluster.operations(node)
                        .census()
                        .node(cluster.nodes.contact(node), CensusScope.ALL, Duration.ofSeconds(3)))
                .copyOf(new GroupId(COUNTER));
    }

    private static boolean isKnown(BackedUpCluster cluster, String node) {
        return cluster.operations("a").contacts().contains(cluster.nodes.contact(node));
    }

    @Test
    void aNodeWithAnotherClusterNameNeitherRegistersNorCanBeAdded() throws IOException {
        try (BackedUpCluster cluster = new BackedUpCluster(folder, FAST_PINGS, "a", "b")) {
            start(cluster.nodes.withJoining("b"), "a", "a", "");
            cluster.add("a", COUNTER, 1);
            start(cluster.nodes, "b", "b", "uitto.cluster = other");
            awaitRefusal(cluster, "b");

            MembershipOutcome outcome = addVoter(cluster, "b", TIMEOUT);

            assertEquals(MembershipOutcome.Result.REFUSED, outcome.result());
            assertTrue(outcome.reason().contains("uitto.cluster = \"other\""), outcome::reason);
            assertFalse(isKnown(cluster, "b"));
        }
    }

    @Tag("thorough")
    @Test
    void aMemberWithAnotherClusterNameGetsNoEntriesUntilItIsCorrected() throws IOException {
        try (BackedUpCluster cluster = new BackedUpCluster(folder, "", "a", "b", "c")) {
            Stream.of("a", "b").forEach(node -> start(cluster.nodes, node, node, ""));
            for (int round = 1; round <= 2; round++) { // Before the bootstrap, and after the loss of its disk.
                start(cluster.nodes, "c", "wrong" + round, "uitto.cluster = other");
                awaitRefusal(cluster, "c");
                waitAtMost(TIMEOUT)
                        .during(Duration.ofSeconds(3))
                        .until(() -> !copyOn(cluster, "c").hasData());
                cluster.nodes.stop("c");

                start(cluster.nodes, "c", "right" + round, "");
                assertEquals(round, cluster.add("c", COUNTER, 1));
                waitAtMost(TIMEOUT)
                        .until(
                                () -> join(cluster.operations("c").readiness(Duration.ofSeconds(3)))
                                        .reasons(),
                                List::isEmpty);
                cluster.nodes.stop("c");
            }
        }
    }

    @Tag("thorough")
    @Test
    void aSoleMemberThatHasLostItsDiskRejoinsInsteadOfRestoringAgain() throws IOException {
        String restoring = BackedUpCluster.restoringFrom(folder.resolve("backups"), "");
        try (BackedUpCluster cluster = new BackedUpCluster(folder, "", "a", "b", "c")) {
            start(cluster.nodes.withJoining("b", "c"), "a", "first", BackedUpCluster.to(folder.resolve("backups")));
            cluster.add("a", COUNTER, 5);
            cluster.awaitPoint("a");
            cluster.nodes.stop("a");
            start(cluster.nodes, "a", "restored", restoring);
            for (String node : List.of("b", "c")) {
                start(cluster.nodes, node, node, "");
                assertEquals(
                        MembershipOutcome.Result.DONE,
                        addVoter(cluster, node, TIMEOUT).result());
            }
            assertEquals(105, cluster.add("b", COUNTER, 100));
            cluster.nodes.stop("a");

            String refusal = assertThrows(InvalidSettings.class, () -> start(cluster.nodes, "a", "empty", restoring))
                    .toString();
            cluster.nodes.stop("a");
            start(
                    cluster.nodes,
                    "a",
                    "empty",
                    restoring + "uitto.contact-points = [\"" + cluster.nodes.contact("b") + "\"]");

            assertTrue(refusal.contains("restore-from") && refusal.contains("uitto.contact-points"), refusal);
            assertEquals(106, cluster.add("a", COUNTER, 1));
        }
    }

    @Tag("thorough")
    @Test
    void aSoleMemberDoesNotRestoreAgainWhileItsPeersAreDown() throws IOException {
        Path backups = folder.resolve("backups");
        String restoring = BackedUpCluster.restoringFrom(backups, "");
        try (BackedUpCluster cluster = new BackedUpCluster(folder, FAST_PINGS, "a", "b", "c")) {
            start(cluster.nodes.withJoining("b", "c"), "a", "first", BackedUpCluster.to(backups));
            cluster.add("a", COUNTER, 5);
            cluster.awaitPoint("a");
            cluster.nodes.stop("a");
            start(cluster.nodes, "a", "restored", restoring);
            assertEquals(6, cluster.add("a", COUNTER, 1));
            assertEquals(List.of(), markersIn(backups));
            for (String node : List.of("b", "c")) {
                start(cluster.nodes, node, node, "");
                assertEquals(
                        MembershipOutcome.Result.DONE,
                        addVoter(cluster, node, TIMEOUT).result());
            }
            assertEquals(106, cluster.add("b", COUNTER, 100));
            Path marker = markersIn(backups).getFirst();
            Stream.of("c", "b", "a").forEach(cluster.nodes::stop);

            String refusal = assertThrows(InvalidSettings.class, () -> start(cluster.nodes, "a", "empty", restoring))
                    .toString();
            cluster.nodes.stop("a");
            Stream.of("b", "c").forEach(node -> start(cluster.nodes, node, node, ""));
            start(
                    cluster.nodes,
                    "a",
                    "empty",
                    restoring + "uitto.contact-points = [\"" + cluster.nodes.contact("b") + "\"]");

            assertTrue(refusal.contains(marker.toString()), refusal);
            assertEquals(107, cluster.add("a", COUNTER, 1));

            Stream.of("c", "b", "a").forEach(cluster.nodes::stop);
            Files.delete(marker);
            start(cluster.nodes, "a", "again", restoring);

            assertEquals(6, cluster.add("a", COUNTER, 1));
        }
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSoleMemberAddsNoMemberUntilASecondRestoreWouldBeRefused(boolean hasLocation) throws IOException {
        Path backups = folder.resolve("backups");
        Path work = folder.resolve("work");
        String restoring = BackedUpCluster.restoringFrom(backups, "")
                + (hasLocation ? BackedUpCluster.to(folder.resolve("next")) : "") + "uitto.backup.work-directory = \""
                + work + "\"\n";
        try (BackedUpCluster cluster = new BackedUpCluster(folder, FAST_PINGS, "a", "b")) {
            start(cluster.nodes.withJoining("b"), "a", "first", BackedUpCluster.to(backups));
            cluster.add("a", COUNTER, 5);
            cluster.awaitPoint("a");
            cluster.nodes.stop("a");
            Raft restored = Raft.get(cluster.nodes.startNode(
                    "a", restoring + "uitto.data-directory = \"" + folder.resolve("restored") + "\""));
            Files.move(Files.createDirectories(work), folder.resolve("former-work"));
            Files.createFile(work); // Makes every upload fail, also for root, who may write to a read-only folder.
            restored.start(ReplicatedActor.of(COUNTER, Counter::new));
            start(cluster.nodes, "b", "b", "");
            assertEquals(6, cluster.add("a", COUNTER, 1));

            MembershipOutcome refused = waitAtMost(TIMEOUT)
                    .until(
                            () -> addVoter(cluster, "b", Duration.ofSeconds(3)),
                            outcome -> outcome.reason().contains("would restore the old backup again"));
            assertFalse(copyOn(cluster, "b").hasData(), refused::toString);

            Files.delete(work);
            waitAtMost(TIMEOUT).until(() -> addVoter(cluster, "b", TIMEOUT).result() == MembershipOutcome.Result.DONE);
            Stream.of("a", "b").forEach(cluster.nodes::stop);
            String refusal = assertThrows(InvalidSettings.class, () -> start(cluster.nodes, "a", "empty", restoring))
                    .toString();
            assertTrue(refusal.contains(hasLocation ? "has already used" : "was restored before"), refusal);
        }
    }

    @Tag("long")
    @Test
    void neitherAnUnmountedSourceNorANewLocationPermitsASecondRestore() throws IOException {
        Path backups = folder.resolve("backups");
        String restoring = BackedUpCluster.restoringFrom(backups, "");
        try (BackedUpCluster cluster = new BackedUpCluster(folder, FAST_PINGS, "a", "b")) {
            start(cluster.nodes.withJoining("b"), "a", "first", BackedUpCluster.to(backups));
            cluster.add("a", COUNTER, 5);
            cluster.awaitPoint("a");
            cluster.nodes.stop("a");
            start(cluster.nodes, "a", "restored", restoring);
            assertEquals(6, cluster.add("a", COUNTER, 1));
            Path unmounted = Files.move(backups, folder.resolve("unmounted"));
            start(cluster.nodes, "b", "b", "");

            MembershipOutcome refused = addVoter(cluster, "b", TIMEOUT);
            assertTrue(refused.reason().contains("is empty or missing"), refused::toString);

            Files.move(unmounted, backups);
            waitAtMost(TIMEOUT).until(() -> addVoter(cluster, "b", TIMEOUT).result() == MembershipOutcome.Result.DONE);
            Stream.of("a", "b").forEach(cluster.nodes::stop);
            String withLocation = restoring + BackedUpCluster.to(folder.resolve("next"));
            String refusal = assertThrows(InvalidSettings.class, () -> start(cluster.nodes, "a", "empty", withLocation))
                    .toString();
            assertTrue(refusal.contains("was restored before"), refusal);
        }
    }

    private static List<Path> markersIn(Path location) throws IOException {
        try (Stream<Path> files = Files.list(location)) {
            return files.filter(file -> String.valueOf(file.getFileName()).matches("restored-[^.]+"))
                    .toList();
        }
    }

    /** A node that was only removed has the disk that a retirement by release 0.5 leaves. */
    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFormerMemberJoinsARestoredClusterWithItsOldDisk(boolean isRetired) throws IOException {
        try (BackedUpCluster cluster = new BackedUpCluster(folder, FAST_PINGS, "a", "b")) {
            NodeId b = new NodeId("b");
            start(cluster.nodes.withJoining("b"), "a", "first", BackedUpCluster.to(folder.resolve("backups")));
            start(cluster.nodes, "b", "b", "");
            cluster.add("a", COUNTER, 5);
            assertEquals(
                    MembershipOutcome.Result.DONE,
                    addVoter(cluster, "b", TIMEOUT).result());
            waitAtMost(TIMEOUT).until(() -> isKnown(cluster, "b"));
            join(cluster.operations("a").changeMembers(COUNTER, MembershipChange.NONE.removing(b), TIMEOUT));
            waitAtMost(TIMEOUT)
                    .until(() -> copyOn(cluster, "b")
                            .status()
                            .filter(status -> !status.group().configuration().isMember(b))
                            .isPresent());
            if (isRetired) {
                join(cluster.operations("a").retireNodes(Set.of(b), Duration.ofSeconds(10), TIMEOUT, _ -> {}));
            }
            assertEquals(!isRetired, copyOn(cluster, "b").mayHaveData());
            cluster.awaitPoint("a");
            Stream.of("b", "a").forEach(cluster.nodes::stop);

            start(cluster.nodes, "a", "restored", BackedUpCluster.restoringFrom(folder.resolve("backups"), ""));
            start(cluster.nodes, "b", "b", "");

            waitAtMost(TIMEOUT).until(() -> isKnown(cluster, "b"));
            assertEquals(
                    MembershipOutcome.Result.DONE,
                    addVoter(cluster, "b", TIMEOUT).result());
            assertEquals(6, cluster.add("b", COUNTER, 1));
        }
    }
}
