package org.uitto.rocksdb.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.rocksdb.internal.NotebookCluster.ALL;
import static org.uitto.rocksdb.internal.NotebookCluster.KEPT;
import static org.uitto.rocksdb.internal.NotebookCluster.LINE;
import static org.uitto.rocksdb.internal.NotebookCluster.LOG;
import static org.uitto.rocksdb.internal.NotebookCluster.OTHER;
import static org.uitto.rocksdb.internal.NotebookCluster.PLAIN;
import static org.uitto.rocksdb.internal.NotebookCluster.TIMEOUT;
import static org.uitto.rocksdb.internal.NotebookCluster.add;
import static org.uitto.rocksdb.internal.NotebookCluster.events;
import static org.uitto.rocksdb.internal.NotebookCluster.join;
import static org.uitto.rocksdb.internal.NotebookCluster.key;
import static org.uitto.rocksdb.internal.NotebookCluster.read;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.entity.EntityErasure;
import org.uitto.internal.testing.Waiting;
import org.uitto.log.GroupId;
import org.uitto.replicated.ErasureStatus;
import org.uitto.replicated.Retirement;

/** Erases entities of types that are suspended in a shared log, and retires such types, on real nodes. */
@Tag("thorough")
@Timeout(300)
class SharedLogPurgeTest {
    private static final String SECRET = "1 Hidden Lane.";
    private static final String DEFERRING = LINE + "uitto.entities.store = disk\nuitto.erasure.delay = 1 h";
    private static final String SHORT_DELAY = "uitto.erasure.delay = 500 ms";

    @TempDir
    private Path folder = Path.of("");

    private NotebookCluster cluster(String name, String settings, String... nodes) {
        return new NotebookCluster(folder.resolve(name), settings, nodes);
    }

    private static final List<String> WITHOUT_KEPT = List.of(OTHER, PLAIN);

    private static void eraseCompletely(ActorSystem<?> system, String type, String id) {
        join(EntityErasure.of(system).erase(key(type), id, TIMEOUT));
        assertEquals(
                new ErasureStatus(true, List.of()),
                join(EntityErasure.of(system).awaitCompletion(key(type), id, TIMEOUT)));
    }

    private static void awaitOnlyOutstanding(ActorSystem<?> system, String node) {
        Waiting.waitAtMost(TIMEOUT)
                .until(
                        () -> join(EntityErasure.of(system).status(key(KEPT), "victim", TIMEOUT))
                                .outstanding(),
                        all -> all.size() == 1
                                && all.getFirst().node().equals(node)
                                && all.getFirst().reason().contains("does not run entities-Kept"));
    }

    private static String refusalOf(CompletionStage<?> stage) {
        return assertThrows(CompletionException.class, () -> join(stage)).toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void anErasureWaitsForTheNodeThatLacksItsType(String store) {
        try (NotebookCluster cluster = cluster("cluster", LINE + "uitto.entities.store = " + store, "a", "b", "c")) {
            ActorSystem<Void> system = cluster.startAll(ALL);
            EntityErasure erasure = EntityErasure.of(system);
            add(system, KEPT, "victim", SECRET);
            add(system, KEPT, "anna", "kept");
            cluster.awaitRunning("c", 3);
            cluster.snapshot("c");
            cluster.start("c", "", WITHOUT_KEPT);
            add(system, KEPT, "victim", SECRET);
            cluster.awaitApplied("c", "a"); // Otherwise it might get a purged snapshot in place of the erasure.

            join(erasure.erase(key(KEPT), "victim", TIMEOUT));
            assertFalse(join(erasure.status(key(OTHER), TIMEOUT)).isErased());
            eraseCompletely(system, OTHER, "bert");

            assertTrue(join(erasure.status(key(OTHER), TIMEOUT)).isComplete());
            assertFalse(join(erasure.status(key(KEPT), TIMEOUT)).isComplete());
            awaitOnlyOutstanding(system, "c");
            ActorSystem<Void> lacking = cluster.start("c", "", WITHOUT_KEPT);
            assertTrue(
                    join(erasure.awaitCompletion(key(OTHER), "bert", TIMEOUT)).isComplete());
            awaitOnlyOutstanding(system, "c");
            assertFalse(NotebookCluster.filesWith(cluster.folder, SECRET).isEmpty());

            if (store.equals("heap")) {
                NotebookCluster.init(lacking, KEPT);
            } else {
                cluster.start("c", "", ALL);
            }

            assertEquals(
                    new ErasureStatus(true, List.of()), join(erasure.awaitCompletion(key(KEPT), "victim", TIMEOUT)));
            assertEquals(List.of(), NotebookCluster.filesWith(cluster.folder, SECRET));
            assertEquals(List.of("kept"), events(cluster.system("c"), KEPT));
        }
    }

    private static boolean storeHasSecret(NotebookCluster cluster, String node) {
        return !NotebookCluster.filesWith(cluster.folder.resolve(node + "/journal-store/checkpoints"), SECRET)
                .isEmpty();
    }

    /** Erases an entity that is in the stores of {@code nodes}, and takes their snapshots before the purge is due. */
    private static void eraseAndSnapshot(NotebookCluster cluster, List<String> nodes) {
        ActorSystem<Void> system = cluster.system("a");
        add(system, KEPT, "victim", SECRET);
        add(system, KEPT, "anna", "kept");
        snapshotEach(cluster, nodes);
        join(EntityErasure.of(system).erase(key(KEPT), "victim", TIMEOUT));
        snapshotEach(cluster, nodes);
        nodes.forEach(node -> assertTrue(storeHasSecret(cluster, node), "The snapshot has purged " + node));
    }

    private static void snapshotEach(NotebookCluster cluster, List<String> nodes) {
        nodes.forEach(node -> nodes.forEach(other -> cluster.awaitApplied(node, other)));
        nodes.forEach(cluster::snapshot);
    }

    private static void awaitPurged(NotebookCluster cluster) {
        assertEquals(
                new ErasureStatus(true, List.of()),
                join(EntityErasure.of(cluster.system("a")).awaitCompletion(key(KEPT), "victim", TIMEOUT)));
        assertEquals(List.of(), NotebookCluster.filesWith(cluster.folder, SECRET));
        assertEquals(List.of("kept"), read(cluster.system("c"), KEPT, "anna"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void aDeferredErasureIsPurgedAfterARestartAndFromAnInstalledSnapshot(String storeOfFollower) {
        try (NotebookCluster cluster = cluster("cluster", DEFERRING, "a", "b", "c")) {
            cluster.startAll(ALL);
            cluster.awaitRunning("c", 3);
            cluster.stop("c");
            eraseAndSnapshot(cluster, List.of("a", "b"));
            String store = "uitto.entities.store = " + storeOfFollower + "\n";
            cluster.start("c", store, ALL);
            cluster.awaitApplied("c", "a");
            cluster.awaitRunning("c", 3);
            assertEquals(
                    3,
                    join(EntityErasure.of(cluster.system("a")).status(key(KEPT), "victim", TIMEOUT))
                            .outstanding()
                            .size());

            cluster.stopAll();
            cluster.start("a", SHORT_DELAY, ALL);
            cluster.start("b", SHORT_DELAY, ALL);
            cluster.start("c", store + SHORT_DELAY, ALL);

            awaitPurged(cluster);
        }
    }

    /** The node has applied the erasure, so it carries no event that would reveal the data in its files. */
    @Test
    void aDeferredErasureWaitsForTheNodeThatNoLongerRunsItsType() {
        try (NotebookCluster cluster = cluster("cluster", DEFERRING, "a", "b", "c")) {
            cluster.startAll(ALL);
            cluster.awaitRunning("c", 3);
            eraseAndSnapshot(cluster, List.of("a", "b", "c"));
            cluster.stopAll();

            ActorSystem<Void> system = cluster.start("a", SHORT_DELAY, ALL);
            cluster.start("b", SHORT_DELAY, ALL);
            cluster.start("c", SHORT_DELAY, WITHOUT_KEPT);
            eraseCompletely(system, OTHER, "bert");
            awaitOnlyOutstanding(system, "c");
            cluster.start("c", SHORT_DELAY, WITHOUT_KEPT);
            eraseCompletely(system, OTHER, "cleo");
            awaitOnlyOutstanding(system, "c");
            assertTrue(storeHasSecret(cluster, "c"));

            cluster.start("c", SHORT_DELAY, ALL);

            awaitPurged(cluster);
        }
    }

    @Test
    void aFollowerPurgesAgainAfterItHasInstalledErasedData() {
        try (NotebookCluster cluster = cluster("cluster", LINE, "a", "b", "c")) {
            ActorSystem<Void> system = cluster.startAll(ALL);
            add(system, KEPT, "victim", SECRET);
            cluster.awaitRunning("c", 3);
            ActorSystem<Void> lacking = cluster.start("c", "", WITHOUT_KEPT);
            add(lacking, OTHER, "anna", "first");
            cluster.awaitApplied("c", "a");
            join(EntityErasure.of(system).erase(key(KEPT), "victim", TIMEOUT));
            awaitOnlyOutstanding(system, "c");

            // Only the node that lacks the type has the latest entries, so it must send its snapshot.
            cluster.stop("b");
            for (int i = 0; i < 3; i++) {
                add(lacking, OTHER, "anna", "later");
                cluster.snapshot("c");
            }
            cluster.stop("a");
            ActorSystem<Void> follower = cluster.start("b", "", WITHOUT_KEPT);
            add(follower, OTHER, "anna", "last");
            Waiting.waitAtMost(TIMEOUT)
                    .until(() -> !NotebookCluster.filesWith(cluster.folder.resolve("b"), SECRET)
                            .isEmpty());
            cluster.awaitRunning("b", 2);

            assertTrue(join(cluster.operations("b")
                            .erasureStatus("entities-Kept", Optional.of("victim"), Duration.ofSeconds(2)))
                    .outstanding()
                    .stream()
                    .anyMatch(each -> each.node().equals("b") && each.reason().contains("does not run entities-Kept")));
            ActorSystem<Void> restarted = cluster.startAll(ALL);
            assertTrue(join(EntityErasure.of(restarted).awaitCompletion(key(KEPT), "victim", TIMEOUT))
                    .isComplete());
            assertEquals(List.of(), NotebookCluster.filesWith(cluster.folder, SECRET));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void retiringATypeLeavesTheOthersAndFreesItsNameOutsideTheLog(String store) throws IOException {
        try (NotebookCluster cluster = cluster("cluster", LINE + "uitto.entities.store = " + store, "a", "b", "c")) {
            ActorSystem<Void> first = cluster.startAll(ALL);
            add(first, KEPT, "victim", SECRET);
            join(NotebookCluster.share(first, KEPT, OTHER, "old"));
            Waiting.waitAtMost(TIMEOUT).until(() -> read(first, OTHER, "anna").equals(List.of("old")));
            cluster.awaitRunning("a", 3);
            cluster.snapshot("a");
            add(first, KEPT, "victim", SECRET);
            assertTrue(refusalOf(cluster.operations("a").retire("entities-Kept", TIMEOUT))
                    .contains("still hosts entities-Kept"));
            cluster.stopAll();
            Files.writeString(
                    Files.createDirectories(cluster.folder.resolve("a/journal-store/checkpoints/opening/shared-main/0"))
                            .resolve("1.sst"),
                    SECRET);

            ActorSystem<Void> system = cluster.startAll(WITHOUT_KEPT);
            join(NotebookCluster.share(system, OTHER, KEPT, "undelivered"));
            List.of("a", "b", "c").forEach(node -> cluster.awaitRunning(node, 2));
            assertTrue(refusalOf(cluster.operations("a").retire(LOG, TIMEOUT)).contains("one by one"));
            Retirement done = join(cluster.operations("a").retire("entities-Kept", TIMEOUT));

            assertEquals(List.of("entities-Kept"), done.groupsByNode().get("b"));
            assertEquals(Map.of("entities-Other", 1), done.messagesByGroup());
            assertEquals(List.of(), NotebookCluster.filesWith(cluster.folder, SECRET));
            assertEquals(List.of("old", "undelivered"), events(system, OTHER));
            assertTrue(join(cluster.operations("a").retire("entities-Kept", TIMEOUT))
                    .isEmpty());

            cluster.start("c", "", ALL);
            Waiting.waitAtMost(TIMEOUT)
                    .until(() -> join(cluster.operations("c").readiness(TIMEOUT))
                            .toString()
                            .contains("was retired from shared-main"));
            ActorSystem<Void> renewed = cluster.start("c", "uitto.entities.shared-log-by-type.Kept = none", ALL);
            List.of("a", "b")
                    .forEach(node -> cluster.start(node, "uitto.entities.shared-log-by-type.Kept = none", ALL));
            assertEquals(List.of(), read(renewed, KEPT, "victim"));
            join(NotebookCluster.share(renewed, KEPT, OTHER, "new"));
            Waiting.waitAtMost(TIMEOUT)
                    .until(() -> read(renewed, OTHER, "anna").equals(List.of("old", "undelivered", "new")));
        }
    }

    @Test
    void aLogThatNoNodeRunsIsRetiredAsAWhole() {
        try (NotebookCluster cluster = cluster("cluster", LINE, "a")) {
            add(cluster.startAll(ALL), KEPT, "victim", SECRET);
            ActorSystem<Void> empty = cluster.startAll(List.of());
            Raft.get(empty).start(ReplicatedActor.of("single", () -> new NotebookCluster.Notebook("single")));
            Waiting.waitAtMost(TIMEOUT)
                    .until(() ->
                            join(cluster.operations("a").readiness(TIMEOUT)).isReady());
            assertTrue(refusalOf(cluster.operations("a").retire("entities-Kept", TIMEOUT))
                    .contains("retire --actor shared-main"));

            join(cluster.operations("a").retire(LOG, TIMEOUT));

            assertEquals(List.of(), NotebookCluster.filesWith(cluster.folder, SECRET));
            ActorSystem<Void> system = cluster.start("a", "uitto.entities.shared-log = none", List.of(KEPT));
            assertEquals(1, add(system, KEPT, "victim", "new"));
            assertEquals(List.of(new GroupId("entities-Kept")), Raft.get(system).groups());
            assertEquals(List.of("new"), read(cluster.start("a", "", List.of(KEPT)), KEPT, "victim"));
        }
    }
}
