package org.uitto.rocksdb.internal;

import static org.awaitility.Awaitility.waitAtMost;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.backup.BackupChain;
import org.uitto.backup.BackupReport;
import org.uitto.backup.Backups;
import org.uitto.backup.Restore;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.role.GroupStatus;
import org.uitto.store.internal.LocalStoreFiles;

/** Runs nodes with real stores. */
@Timeout(300)
@Tag("acceptance")
class RocksNodesTest {
    private static final EntityTypeKey<Swap> KEY = EntityTypeKey.create(Swap.class, "Blob");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int BLOB_BYTES = 50_000;
    private static final int BATCH = 20;

    /** Too few for a compaction, which would replace the files between the backups. */
    private static final int COUNT = 220;

    /** Stores the bytes unless there are none, and replies with the hash code of the stored ones. */
    record Swap(Blob blob, ActorRef<Integer> replyTo) implements KryoSerializable {}

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Blob(byte[] bytes) implements KryoSerializable {
        static final Blob NONE = new Blob(new byte[0]);

        static Blob of(int seed) {
            byte[] bytes = new byte[BLOB_BYTES];
            new Random(seed).nextBytes(bytes);
            return new Blob(bytes);
        }

        int hash() {
            return Arrays.hashCode(bytes);
        }
    }

    private static final class BlobEntity extends ReplicatedBehavior<Swap, Blob, Blob> {
        @Override
        protected Blob emptyState() {
            return Blob.NONE;
        }

        @Override
        protected CommandHandler<Swap, Blob, Blob> commandHandler() {
            return (state, swap) -> swap.blob().bytes().length == 0
                    ? Effect().reply(swap.replyTo(), state.hash())
                    : Effect().persist(swap.blob()).thenReply(swap.replyTo(), Blob::hash);
        }

        @Override
        protected EventHandler<Blob, Blob> eventHandler() {
            return (_, blob) -> blob;
        }
    }

    private final List<ActorSystem<Void>> systems = new ArrayList<>();
    private final Map<String, Integer> ports = new HashMap<>();

    @TempDir
    private Path folder = Path.of("");

    @AfterEach
    void stopAll() {
        systems.forEach(ActorSystem::terminate);
        systems.forEach(system -> join(system.getWhenTerminated()));
    }

    @Tag("thorough")
    @Test
    void deletionsFreeTheSpaceOfANearlyFullDiskAndSnapshotsContinueWhileTheGroupIsIdle() throws IOException {
        int count = 2 * BATCH;
        Config config = config("old", "old");
        writeAndSnapshot(start(config), 0, count);
        stopAll();
        long fullBytes = storeBytes("old");
        assertTrue(fullBytes > (long) count * BLOB_BYTES);
        ActorSystem<Void> node = start(
                ConfigFactory.parseString("uitto.store.min-free-space = 1 PiB").withFallback(config));

        IntStream.range(1, count)
                .mapToObj(id -> entity(node, id).delete(TIMEOUT))
                .toList()
                .forEach(RocksNodesTest::join);
        long deletedIndex = statusOf(node).log().last().index();

        waitAtMost(TIMEOUT).ignoreExceptions().until(() -> storeBytes("old") < fullBytes / 8);
        waitAtMost(TIMEOUT)
                .until(() -> statusOf(node).log().snapshot().orElseThrow().index() > deletedIndex);
        assertEquals(Blob.of(0).hash(), hashOf(node, 0));
    }

    @Tag("thorough")
    @Test
    void aSingleNodeWhoseWorkingCopyIsDeletedRestartsFromItsSnapshot() throws IOException {
        ActorSystem<Void> node = start(config("old", "old"));
        writeAndSnapshot(node, 0, BATCH);
        join(entity(node, BATCH).<Integer>ask(replyTo -> new Swap(Blob.of(BATCH), replyTo), TIMEOUT));
        long incarnation = statusOf(node).incarnation();

        // Moved first, because the store may create a file in it at any time.
        Files.move(folder.resolve("old/journal-store/working-copies"), folder.resolve("deleted"));
        new LocalStoreFiles(folder).delete("deleted");
        assertEquals(
                SnapshotOutcome.Result.FAILED,
                join(Raft.get(node).operations().takeSnapshot(KEY.group(), address("old"), TIMEOUT))
                        .result());

        waitAtMost(TIMEOUT).ignoreExceptions().until(() -> statusOf(node).incarnation() > incarnation);
        assertEquals(Blob.of(0).hash(), hashOf(node, 0));
        assertEquals(Blob.of(BATCH).hash(), hashOf(node, BATCH));
    }

    private static int hashOf(ActorSystem<Void> node, int id) {
        return join(entity(node, id).<Integer>ask(replyTo -> new Swap(Blob.NONE, replyTo), TIMEOUT));
    }

    private GroupStatus statusOf(ActorSystem<Void> node) {
        return join(Raft.get(node).operations().status(KEY.group(), address("old"), TIMEOUT.dividedBy(4)))
                .group();
    }

    /** Counts each hard link. */
    private long storeBytes(String node) throws IOException {
        try (Stream<Path> paths = Files.walk(folder.resolve(node + "/journal-store"))) {
            return paths.filter(path -> path.toString().endsWith(".sst"))
                    .mapToLong(path -> path.toFile().length())
                    .sum();
        }
    }

    /** Takes checkpoints through a full and an incremental backup, a restore, and a transfer to a new node. */
    @Tag("long")
    @Test
    void aChainOfBackupsRestoresEveryEntityOnEveryNode() throws IOException {
        ActorSystem<Void> original = start(config("old", "old"));
        writeAndSnapshot(original, 0, COUNT - BATCH);
        BackupReport full = backup(original, "full", Optional.empty());
        writeAndSnapshot(original, COUNT - BATCH, COUNT);
        waitAtMost(TIMEOUT)
                .alias("the log is compacted")
                .until(() -> join(Raft.get(original).operations().status(KEY.group(), address("old"), TIMEOUT))
                                .group()
                                .log()
                                .base()
                                .index()
                        > full.contents().groups().getFirst().last().index());
        BackupReport next = backup(original, "next", Optional.of(full.file()));
        stopAll();
        assertEquals(Optional.empty(), next.contents().groups().getFirst().after());

        Restore.to(config("a", "a", "b"), BackupChain.endingWith(next.file()));
        List<ActorSystem<Void>> nodes = List.of(start(config("a", "a", "b")), start(config("b", "a", "b")));

        waitAtMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> join(Raft.get(nodes.get(1)).operations().status(KEY.group(), address("b"), TIMEOUT))
                                .appliedIndex()
                        > next.contents().groups().getFirst().last().index());
        for (ActorSystem<Void> node : nodes) {
            for (int id = 0; id < COUNT; id++) {
                assertEquals(
                        Blob.of(id).hash(),
                        join(entity(node, id)
                                .<Integer>read(Consistency.local(), replyTo -> new Swap(Blob.NONE, replyTo), TIMEOUT)));
            }
        }
        assertTrue(next.lengthBytes() < full.lengthBytes() / 4, next.lengthBytes() + " of " + full.lengthBytes());
    }

    private void writeAndSnapshot(ActorSystem<Void> node, int from, int until) {
        for (int first = from; first < until; first += BATCH) {
            IntStream.range(first, first + BATCH)
                    .mapToObj(id -> entity(node, id).<Integer>ask(replyTo -> new Swap(Blob.of(id), replyTo), TIMEOUT))
                    .toList()
                    .forEach(RocksNodesTest::join);
        }
        assertEquals(
                SnapshotOutcome.Result.TAKEN,
                join(Raft.get(node).operations().takeSnapshot(KEY.group(), address("old"), TIMEOUT))
                        .result());
    }

    private BackupReport backup(ActorSystem<Void> node, String name, Optional<Path> since) {
        return join(Raft.get(node)
                .operations()
                .backups()
                .make(new Backups.Wanted(List.of(), folder.resolve(name), since, TIMEOUT)));
    }

    private static EntityRef<Swap> entity(ActorSystem<Void> node, int id) {
        return ClusterSharding.get(node).entityRefFor(KEY, "e" + id);
    }

    private ActorSystem<Void> start(Config config) {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "blobs", config);
        systems.add(system);
        ClusterSharding.get(system).init(Entity.of(KEY, _ -> new BlobEntity()));
        return system;
    }

    private String address(String node) {
        return "127.0.0.1:" + ports.get(node);
    }

    private Config config(String node, String... members) throws IOException {
        Map<String, String> settings = new HashMap<>();
        for (String member : members) {
            ports.computeIfAbsent(member, _ -> PortAllocator.next());
            settings.put("uitto.members." + member, address(member));
        }
        settings.put("uitto.node", node);
        settings.put(
                "uitto.journal.directory", folder.resolve(node + "/journal").toString());
        settings.put(
                "uitto.snapshot-store.directory",
                folder.resolve(node + "/snapshots").toString());
        return ConfigFactory.load(ConfigFactory.parseMap(settings).withFallback(ConfigFactory.parseString("""
                include required(classpath("uitto.conf"))
                uitto.entities.shared-log = none
                pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %s }
                uitto.kryo.registrations { "%s" = 1000, "%s" = 1001 }
                uitto.entities.store = disk
                uitto.store.min-free-space = 64 MiB
                uitto.snapshot { after-log-bytes = 1 GiB, retained-log-bytes = 256 KiB }
                uitto.proxy.give-up-after = 60 s
                """.formatted(
                        ports.get(node), Swap.class.getName(), Blob.class.getName()))));
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
