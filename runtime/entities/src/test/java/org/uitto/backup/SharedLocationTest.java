package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.backup.BackedUpCluster.to;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Counter;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.internal.testing.FileSearch;

/** Real nodes check that they see the restore points of their cluster. */
@Tag("thorough")
class SharedLocationTest {
    private static final List<String> NODES = List.of("a", "b", "c");

    @TempDir
    private Path folder = Path.of("");

    private static void awaitHealthy(BackedUpCluster cluster, String node) {
        cluster.awaitPoint(node);
        cluster.await(
                node, status -> status.errors().isEmpty() && status.notices().isEmpty());
    }

    /** A node learns of a point some time after the holder has made it, and the status does not show when. */
    private static void awaitRemembered(BackedUpCluster cluster, String node, Path location) {
        waitAtMost(BackedUpCluster.TIMEOUT)
                .until(() -> FileSearch.isInAnyFile(cluster.dataOf(node).resolve("journal"), location.toString()));
    }

    @Test
    void aFolderOfEachNodeIsAProblem() throws IOException {
        try (BackedUpCluster cluster = new BackedUpCluster(folder, "", "a", "b", "c")) {
            NODES.forEach(node -> cluster.ownSettings.put(node, to(folder.resolve(node))));
            NODES.forEach(node -> cluster.start(node, "one"));

            BackupStatus status = cluster.await("a", found -> found.problems().size() == 2);

            assertTrue(status.problems().getFirst().contains("one place that all nodes share"), status::toString);
        }
    }

    @Test
    void aShareMayHaveAnotherPathOnEachNodeButMustBeMounted() throws IOException {
        Path share = Files.createDirectory(folder.resolve("share"));
        try (BackedUpCluster cluster = new BackedUpCluster(folder, "", "a", "b", "c")) {
            for (String node : NODES) {
                cluster.ownSettings.put(
                        node,
                        to(Files.createSymbolicLink(folder.resolve(node), share).resolve("shop")));
                cluster.start(node, "one");
            }
            awaitHealthy(cluster, "a");
            String holder = cluster.await("a", status -> status.node().isPresent())
                    .node()
                    .orElseThrow();
            String other = holder.equals("a") ? "b" : "a";

            Files.delete(folder.resolve(other));
            BackupStatus status = cluster.await("a", found -> !found.problems().isEmpty());
            assertEquals(1, status.problems().size(), status::toString);
            assertTrue(status.problems().getFirst().startsWith("node " + other), status::toString);

            Files.createSymbolicLink(folder.resolve(other), share);
            awaitHealthy(cluster, "a");
        }
    }

    @Test
    void aFormerHolderWithAnotherPathForgetsItsErrorAndItsLastPoint() throws IOException {
        Path share = Files.createDirectory(folder.resolve("share"));
        try (BackedUpCluster cluster = new BackedUpCluster(folder, "", "a", "b", "c")) {
            for (String node : NODES) {
                cluster.ownSettings.put(
                        node,
                        to(Files.createSymbolicLink(folder.resolve(node), share).resolve("shop")));
                cluster.start(node, "one");
            }
            awaitHealthy(cluster, "a");
            String holder = cluster.await("a", status -> status.node().isPresent())
                    .node()
                    .orElseThrow();

            Files.delete(folder.resolve(holder));
            Files.createFile(folder.resolve(holder));
            cluster.await(
                    "a",
                    status -> !status.errors().isEmpty()
                            && status.node()
                                    .filter(node -> !node.equals(holder))
                                    .isPresent());
            Files.delete(folder.resolve(holder));
            Files.createSymbolicLink(folder.resolve(holder), share);

            awaitHealthy(cluster, "a");
            Instant now = Instant.now();
            Address own = cluster.nodes.system(holder).address();
            List<String> alone = List.of(own.host().get() + ":" + own.port().get());
            waitAtMost(BackedUpCluster.TIMEOUT)
                    .until(() -> BackedUpCluster.join(
                                    cluster.operations(holder).backups().status(alone, BackedUpCluster.TIMEOUT))
                            .flatMap(BackupStatus::lastPoint)
                            .filter(now::isBefore)
                            .isPresent());
        }
    }

    @Test
    void aNodeRemembersItsLocationThroughARestartAndLogsANewOne() throws IOException {
        Path old = folder.resolve("old");
        try (BackedUpCluster cluster = new BackedUpCluster(folder, to(old), "a")) {
            cluster.start("a", "one");
            cluster.awaitPoint("a");
            cluster.awaitPoint("a");
            cluster.nodes.stop("a");
            Files.move(old, folder.resolve("unmounted"));

            cluster.start("a", "one");
            cluster.await("a", status -> !status.problems().isEmpty());
            assertTrue(Files.notExists(old));

            cluster.nodes.stop("a");
            cluster.ownSettings.put("a", to(folder.resolve("new")));
            var system = cluster.create("a");
            LoggingTestKit.warn("Backups now go to the new location " + folder.resolve("new"))
                    .withCheckExcess(true)
                    .expect(system, () -> {
                        Raft.get(system).start(ReplicatedActor.of("one", Counter::new));
                        awaitHealthy(cluster, "a");
                        return cluster.awaitPoint("a");
                    });
        }
    }

    @Test
    void aRollingRestartChangesTheLocationWithoutAProblem() throws IOException {
        Path next = folder.resolve("next");
        try (BackedUpCluster cluster = new BackedUpCluster(folder, to(folder.resolve("old")), "a", "b", "c")) {
            NODES.forEach(node -> cluster.start(node, "one"));
            awaitHealthy(cluster, "a");
            NODES.forEach(node -> awaitRemembered(cluster, node, folder.resolve("old")));

            for (String node : NODES) {
                cluster.nodes.stop(node);
                cluster.ownSettings.put(node, to(next));
                cluster.start(node, "one");
                cluster.awaitPoint(node);
                cluster.await(
                        node,
                        status ->
                                status.problems().isEmpty() && status.notices().isEmpty() == node.equals("c"));
            }

            awaitHealthy(cluster, "a");
            assertEquals(next.toString(), cluster.await("a", _ -> true).location());
        }
    }
}
