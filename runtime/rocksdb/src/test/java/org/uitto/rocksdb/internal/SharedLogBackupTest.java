package org.uitto.rocksdb.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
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

import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.InvalidSettings;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.backup.BackupChain;
import org.uitto.backup.BackupReport;
import org.uitto.backup.Backups;
import org.uitto.backup.Restore;
import org.uitto.backup.RestoreChoice;
import org.uitto.backup.UnusableBackupException;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityErasure;
import org.uitto.entity.EntityMoves;
import org.uitto.events.EventsGoneException;
import org.uitto.internal.testing.Waiting;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.recovery.Recovery;
import org.uitto.recovery.RecoveryOutcome;
import org.uitto.recovery.RecoveryPlan;

/** Backs up, restores and recovers a shared log, on real nodes. */
@Tag("thorough")
@Timeout(300)
class SharedLogBackupTest {
    private static final String SECRET = "1 Hidden Lane.";

    @TempDir
    private Path folder = Path.of("");

    private NotebookCluster cluster(String name, String settings, String... nodes) {
        return new NotebookCluster(folder.resolve(name), settings, nodes);
    }

    private BackupReport backUp(NotebookCluster cluster, List<String> groups, String file, Optional<String> since) {
        return join(cluster.operations("a")
                .backups()
                .make(new Backups.Wanted(groups, folder.resolve(file), since.map(folder::resolve), TIMEOUT)));
    }

    private void restore(NotebookCluster cluster, String node, String file) throws IOException {
        Restore.to(cluster.config(node, ""), BackupChain.endingWith(folder.resolve(file)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void aChainRestoresAllTypesAfterAnErasureOnNodesWithoutTheSetting(String store) throws IOException {
        String settings = "uitto.entities.store = " + store + "\n";
        try (NotebookCluster original = cluster("original", LINE + settings, "a")) {
            ActorSystem<Void> system = original.startAll(ALL);
            add(system, KEPT, "anna", "first");
            add(system, KEPT, "victim", SECRET);
            add(system, PLAIN, "victim", "same id");
            original.snapshot("a");
            BackupReport full = backUp(original, List.of("entities-Kept"), "full", Optional.empty());
            assertEquals(
                    Map.of(LOG, List.of("entities-Kept", "entities-Other", "entities-Plain")),
                    full.contents().parts());

            add(system, KEPT, "anna", "second");
            add(system, PLAIN, "anna", "plain");
            backUp(original, List.of(), "entries", Optional.of("full"));
            join(EntityErasure.of(system).erase(key(KEPT), "victim", TIMEOUT));
            assertTrue(join(EntityErasure.of(system).awaitCompletion(key(KEPT), "victim", TIMEOUT))
                    .isComplete());
            add(system, KEPT, "anna", "third");
            original.snapshot("a");
            add(system, KEPT, "anna", "fourth");
            assertEquals(
                    List.of(),
                    backUp(original, List.of(), "last", Optional.of("entries")).wholeAgain());
        }

        try (NotebookCluster restored = cluster("restored", settings, "x", "y", "z")) {
            BackupChain chain = BackupChain.endingWith(folder.resolve("last"));
            RestoreChoice apart = new RestoreChoice(
                    Map.of("entities-Kept", Set.of("x"), "entities-Plain", Set.of("x", "y")),
                    OptionalInt.empty(),
                    false,
                    false);
            assertTrue(assertThrows(
                            UnusableBackupException.class, () -> Restore.to(restored.config("x", ""), chain, apart))
                    .toString()
                    .contains("--members shared-main="));
            restore(restored, "x", "last");
            restored.startAll(ALL);
            ActorSystem<Void> system = restored.system("z");

            assertEquals(List.of("first", "second", "third", "fourth"), read(system, KEPT, "anna"));
            assertEquals(List.of("same id"), read(system, PLAIN, "victim"));
            assertEquals(List.of(), read(system, KEPT, "victim"));
            List.of("x", "y", "z").forEach(node -> restored.awaitRunning(node, 3));
            assertEquals(List.of("first", "second", "third", "fourth"), events(system, KEPT));
            assertInstanceOf(
                    EventsGoneException.class,
                    StageFailures.causeOf(assertThrows(CompletionException.class, () -> events(system, PLAIN))));
            assertTrue(join(EntityErasure.of(system).awaitCompletion(key(KEPT), "victim", TIMEOUT))
                    .isComplete());
            assertEquals(List.of(), NotebookCluster.filesWith(restored.folder, SECRET));
        }
    }

    @Test
    void aBackupHasNoEventsOfATypeThatKeepsNoneFromBeforeItsSnapshot() throws IOException {
        try (NotebookCluster original = cluster("original", LINE + "uitto.snapshot.retained-log-bytes = 1 MiB", "a")) {
            ActorSystem<Void> system = original.startAll(ALL);
            add(system, PLAIN, "anna", SECRET);
            add(system, KEPT, "anna", "kept");
            join(ClusterSharding.get(system).entityRefFor(key(PLAIN), "anna").delete(TIMEOUT));
            original.snapshot("a");
            add(system, PLAIN, "bert", "later");
            backUp(original, List.of(), "full", Optional.empty());
        }
        try (NotebookCluster restored = cluster("restored", "", "x")) {
            restore(restored, "x", "full");

            assertEquals(List.of(), NotebookCluster.filesWith(restored.folder, SECRET));
            ActorSystem<Void> system = restored.startAll(ALL);
            assertEquals(List.of("kept"), events(system, KEPT));
            assertInstanceOf(
                    EventsGoneException.class,
                    StageFailures.causeOf(assertThrows(CompletionException.class, () -> events(system, PLAIN))));
        }
    }

    @Test
    void theCutCoversMessagesBetweenALogAndAnotherGroupWhileATypeIsSuspended() throws IOException {
        List<String> running = List.of(KEPT, PLAIN);
        try (NotebookCluster original =
                cluster("original", LINE + "uitto.entities.shared-log-by-type.Plain = none", "a")) {
            add(original.startAll(ALL), OTHER, "anna", "suspended");
            ActorSystem<Void> system = original.startAll(running);
            join(NotebookCluster.share(system, KEPT, PLAIN, "first"));
            CompletableFuture<BackupReport> backup = original.operations("a")
                    .backups()
                    .make(new Backups.Wanted(List.of(), folder.resolve("full"), Optional.empty(), TIMEOUT))
                    .toCompletableFuture();
            for (int i = 0; !backup.isDone(); i++) {
                join(NotebookCluster.share(system, running.get(i % 2), running.get(1 - i % 2), "" + i));
            }
            assertEquals(Map.of(), join(backup).failed());
        }
        try (NotebookCluster restored = cluster("restored", "", "x")) {
            restore(restored, "x", "full");
            ActorSystem<Void> system = restored.startAll(ALL);

            assertEquals(List.of("suspended"), read(system, OTHER, "anna"));
            assertEquals("first", read(system, KEPT, "anna").getFirst());
            Waiting.waitAtMost(TIMEOUT)
                    .untilAsserted(() -> assertEquals(
                            read(system, KEPT, "anna").stream().sorted().toList(),
                            read(system, PLAIN, "anna").stream().sorted().toList()));
        }
    }

    @Test
    void theLastCopyOfALogLosesAnErasedEntityAndKeepsItsTypes() throws IOException {
        Path location = folder.resolve("backups");
        String settings = "uitto.backup { interval = 200 ms, retention = 2 s, location = "
                + ConfigUtil.quoteString(location.toString()) + " }\nuitto.lease.heartbeat-timeout = 2 s\n";
        try (NotebookCluster original = cluster("original", LINE + settings, "a")) {
            ActorSystem<Void> system = original.startAll(ALL);
            add(system, KEPT, "victim", SECRET);
            add(system, KEPT, "anna", "kept");
            add(system, OTHER, "victim", "same id");
            original.snapshot("a");
            Waiting.waitAtMost(TIMEOUT)
                    .until(() -> !NotebookCluster.filesWith(location, SECRET).isEmpty());
            join(EntityErasure.of(system).erase(key(KEPT), "victim", TIMEOUT));
            assertTrue(join(EntityErasure.of(system).awaitBackupExpiry(key(KEPT), "victim", TIMEOUT))
                    .isPresent());

            Raft.get(original.start("a", "", List.of()))
                    .start(ReplicatedActor.of("single", () -> new NotebookCluster.Notebook("single")));

            Waiting.waitAtMost(TIMEOUT)
                    .until(() -> join(original.operations("a").backups().status(TIMEOUT))
                            .filter(status -> status.omitted().contains(LOG))
                            .isPresent());
            Waiting.waitAtMost(TIMEOUT)
                    .until(() -> NotebookCluster.filesWith(location, SECRET).isEmpty());
        }
        String from = "uitto.backup.restore-from = " + ConfigUtil.quoteString(location.toString()) + "\n";
        try (NotebookCluster restored = cluster("restored", from, "x")) {
            String refusal = assertThrows(InvalidSettings.class, () -> restored.startAll(ALL))
                    .toString();
            assertTrue(refusal.contains("shared-main (entities-Kept, entities-Other, entities-Plain)"), refusal);

            ActorSystem<Void> system = restored.start("x", "uitto.backup.restore-partial = on", ALL);

            assertEquals(List.of("kept"), events(system, KEPT));
            assertEquals(List.of("same id"), events(system, OTHER));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {LOG, "entities-Kept"})
    void aPartialBackupOfAMovedTypeNeedsTheGroupThatRecordsItsPlace(String first) throws IOException {
        try (NotebookCluster original = cluster("original", first.equals(LOG) ? LINE : "", "a")) {
            ActorSystem<Void> system = original.startAll(List.of(KEPT));
            add(system, KEPT, "anna", "kept");
            EntityMoves moves = EntityMoves.of(system);
            join(
                    first.equals(LOG)
                            ? moves.toOwnGroup(key(KEPT), TIMEOUT)
                            : moves.toSharedLog(key(KEPT), "main", TIMEOUT));
            ActorSystem<Void> impatient = original.start("a", "uitto.proxy.give-up-after = 2 s", List.of(KEPT));
            Waiting.waitAtMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> read(impatient, KEPT, "anna"), List.of("kept")::equals);
            join(Raft.get(impatient).stop(first));
            backUp(original, List.of(), "partial", Optional.empty());
        }
        try (NotebookCluster restored = cluster("restored", "", "x")) {
            BackupChain chain = BackupChain.endingWith(folder.resolve("partial"));
            RestoreChoice partial = new RestoreChoice(Map.of(), OptionalInt.empty(), false, true);

            String refusal = assertThrows(
                            UnusableBackupException.class, () -> Restore.to(restored.config("x", ""), chain, partial))
                    .toString();

            assertTrue(refusal.contains("it has entities2-Kept, but not entities-Kept"), refusal);
        }
    }

    @Test
    void aSurvivorRecoversAllTypesAndANewNodeReplacesIt() {
        try (NotebookCluster cluster = cluster("cluster", LINE + "uitto.entities.store = disk", "a", "b", "c")) {
            ActorSystem<Void> system = cluster.startAll(ALL);
            ALL.forEach(type -> add(system, type, "anna", type));
            cluster.awaitRunning("a", 3);
            cluster.awaitApplied("a", "b");
            cluster.awaitApplied("a", "c");
            cluster.snapshot("a");
            cluster.stop("b");
            cluster.stop("c");

            Recovery recovery = cluster.operations("a").recovery();
            RecoveryPlan plan = Waiting.waitAtMost(TIMEOUT)
                    .until(
                            () -> join(recovery.plan(
                                    LOG, List.of(new NodeId("b"), new NodeId("c")), Duration.ofSeconds(1))),
                            found -> found.obstacle().isEmpty());
            assertEquals(new RecoveryOutcome(RecoveryOutcome.Result.DONE, ""), join(recovery.carryOut(plan, TIMEOUT)));
            ALL.forEach(type -> assertEquals(2, add(system, type, "anna", "recovered")));

            ActorSystem<Void> added = cluster.start("d", "", ALL);
            Waiting.waitAtMost(TIMEOUT).until(() -> Raft.get(added).groups().contains(new GroupId(LOG)));
            // It is refused until the new node has reported its replica.
            Waiting.waitAtMost(TIMEOUT.multipliedBy(2))
                    .ignoreExceptionsMatching(refusal -> refusal.toString().contains("cannot keep 1 voters"))
                    .until(
                            () -> join(cluster.operations("a")
                                    .retireNodes(
                                            Set.of(new NodeId("a")),
                                            Duration.ofSeconds(2),
                                            TIMEOUT.multipliedBy(2),
                                            _ -> {})),
                            Done.getInstance()::equals);
            cluster.stop("a");

            assertEquals(List.of(KEPT, "recovered"), events(added, KEPT));
            assertEquals(List.of(PLAIN, "recovered"), read(added, PLAIN, "anna"));
            assertEquals(List.of(), NotebookCluster.filesWith(cluster.folder.resolve("a"), "recovered"));
        }
    }
}
