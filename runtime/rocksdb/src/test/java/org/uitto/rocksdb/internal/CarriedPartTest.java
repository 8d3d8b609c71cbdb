package org.uitto.rocksdb.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;
import static org.uitto.rocksdb.internal.NotebookCluster.KEPT;
import static org.uitto.rocksdb.internal.NotebookCluster.LINE;
import static org.uitto.rocksdb.internal.NotebookCluster.PLAIN;
import static org.uitto.rocksdb.internal.NotebookCluster.TIMEOUT;
import static org.uitto.rocksdb.internal.NotebookCluster.add;
import static org.uitto.rocksdb.internal.NotebookCluster.join;
import static org.uitto.rocksdb.internal.NotebookCluster.key;
import static org.uitto.rocksdb.internal.NotebookCluster.read;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.backup.BackupChain;
import org.uitto.backup.Backups;
import org.uitto.backup.Restore;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityContext;
import org.uitto.entity.EntityErasure;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.OldVersions.Place;

/** Tests the snapshots of a shared log with a type that the release cannot read, or does not run. */
@Tag("thorough")
class CarriedPartTest {
    /** Snapshots of more than this buffer are read from the disk. */
    private static final String SMALL_LOG = "uitto.snapshot { after-log-bytes = 32 KiB, buffer-bytes = 64 KiB }\n";

    private static final String FILLER = "x".repeat(20_000);

    // Releases of one class, which share an id.
    record Older(String name) implements KryoSerializable {}

    record Newer(String name, long limit) implements KryoSerializable {}

    @TempDir
    private Path folder = Path.of("");

    private boolean isLate;

    private NotebookCluster cluster(String store) {
        return new NotebookCluster(folder, LINE + SMALL_LOG + "uitto.entities.store = " + store, "a");
    }

    private <R extends KryoSerializable> BlockingRecords<R> deploy(
            NotebookCluster cluster,
            Class<R> type,
            Function<EntityContext<RecordCommand<R>>, RecordBehavior<R>> factory) {
        ActorSystem<Void> system = cluster.start(
                "a",
                "uitto.kryo.registrations { \"%s\" = 1900 }, uitto.release = %s"
                        .formatted(type.getName(), type.getSimpleName()),
                List.of(PLAIN));
        if (isLate) {
            cluster.awaitRunning("a", 1);
        }
        EntityTypeKey<RecordCommand<R>> key = RecordBehavior.typeKey("Card");
        ClusterSharding.get(system).init(Entity.of(key, context -> factory.apply(context)));
        cluster.awaitRunning("a", 2);
        return Records.of(system, key).blocking().withTimeout(TIMEOUT);
    }

    private BlockingRecords<Older> older(NotebookCluster cluster) {
        return deploy(cluster, Older.class, context -> new RecordBehavior<Older>(context) {});
    }

    private BlockingRecords<Newer> newer(NotebookCluster cluster) {
        return deploy(cluster, Newer.class, context -> new RecordBehavior<Newer>(context) {});
    }

    /** Writes to another type until that has caused a snapshot. */
    private static void awaitSnapshotByNeighbor(NotebookCluster cluster) {
        long before = cluster.status("a").appliedIndex();
        waitAtMost(TIMEOUT).pollInterval(Duration.ofMillis(200)).until(() -> {
            add(cluster.system("a"), PLAIN, "busy" + cluster.status("a").appliedIndex(), FILLER);
            return cluster.status("a")
                    .group()
                    .log()
                    .snapshot()
                    .filter(at -> at.index() > before)
                    .isPresent();
        });
    }

    @Test
    void anEntityThatTheReleaseCannotReadIsErased() {
        try (NotebookCluster cluster = cluster("heap")) {
            newer(cluster).create("anna", new Newer("secret-of-the-card", 500));
            add(cluster.system("a"), PLAIN, "anna", "secret-of-the-notebook");
            cluster.snapshot("a");
            older(cluster);

            EntityErasure erasure = EntityErasure.of(cluster.system("a"));
            var card = RecordBehavior.typeKey("Card");

            join(erasure.erase(card, "anna", TIMEOUT));
            join(erasure.erase(NotebookCluster.key(PLAIN), "anna", TIMEOUT));

            assertTrue(join(erasure.awaitCompletion(NotebookCluster.key(PLAIN), "anna", TIMEOUT))
                    .isComplete());
            assertEquals(List.of(), NotebookCluster.filesWith(folder, "secret-of-the-notebook"));

            assertTrue(join(EntityErasure.of(cluster.system("a")).awaitCompletion(card, "anna", TIMEOUT))
                    .isComplete());
            assertEquals(List.of(), NotebookCluster.filesWith(folder, "secret-of-the-card"));
        }
    }

    @Test
    void aBackupHasTheValuesThatTheReleaseRefuses() throws IOException {
        Path file = folder.resolve("backup.uitto");
        try (NotebookCluster cluster = cluster("heap")) {
            newer(cluster).create("anna", new Newer("Anna", 500));
            older(cluster);
            awaitSnapshotByNeighbor(cluster);
            join(cluster.operations("a")
                    .backups()
                    .make(new Backups.Wanted(List.of(), file, Optional.empty(), TIMEOUT)));
        }

        try (NotebookCluster restored = new NotebookCluster(folder.resolve("restored"), LINE, "a")) {
            Restore.to(restored.config("a", ""), BackupChain.endingWith(file));
            assertEquals(Optional.of(new Newer("Anna", 500)), newer(restored).get("anna"));
        }
    }

    @Test
    void aTypeThatStartsLateHasRewrittenItsEntitiesBeforeItsFirstSnapshot() {
        try (NotebookCluster cluster = cluster("disk")) {
            older(cluster).create("anna", new Older("Anna"));
            cluster.snapshot("a");
            isLate = true;

            assertEquals(Optional.of(new Newer("Anna", 0)), newer(cluster).get("anna"));
            cluster.snapshot("a");

            assertEquals(
                    List.of(),
                    cluster.status("a").oldVersions().found().stream()
                            .filter(use -> use.place() == Place.DISK_STORE)
                            .toList());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void aTypeStartsFromALaterSnapshotThanTheOneThatWasRestored(String store) {
        try (NotebookCluster cluster = cluster(store)) {
            ActorSystem<Void> first = cluster.start("a", "", List.of(PLAIN, KEPT));
            IntStream.range(0, 10).forEach(i -> add(first, KEPT, "e" + i, FILLER + i));
            cluster.snapshot("a");
            add(first, KEPT, "e0", "later");

            ActorSystem<Void> second = cluster.start("a", "", List.of(PLAIN));
            cluster.awaitRunning("a", 1);
            awaitSnapshotByNeighbor(cluster);
            awaitSnapshotByNeighbor(cluster); // It overwrites the restored snapshot.
            NotebookCluster.init(second, KEPT);
            cluster.awaitRunning("a", 2);

            assertEquals(List.of(FILLER + 0, "later"), read(second, KEPT, "e0"));
            assertEquals(List.of(FILLER + 9), read(second, KEPT, "e9"));
        }
    }
}
