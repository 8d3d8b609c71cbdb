package org.uitto.laboratory.chaos;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.waitAtMost;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.laboratory.chaos.DiskStoreCluster.ENTITIES;
import static org.uitto.laboratory.chaos.DiskStoreCluster.TIMEOUT;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityErasure;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.EntitySplitting;
import org.uitto.entity.EntityTypeKey;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.laboratory.workload.TextEntity;

/** Faults of real processes and files with the disk store. The nodes' output is kept in {@code target/disk-store-*.log}. */
@Tag("long")
@Timeout(600)
class DiskStoreFaultsTest {
    /** Each split adds a group and makes the next kill slower, so the kills are spread over several clusters. */
    private static final int CLUSTERS = 4;

    private static final int KILLS = Integer.getInteger("uitto.test.kills", 32) / CLUSTERS;
    private static final String CHECKPOINTS = "journal-store/checkpoints";
    private static final String WORKING_COPIES = "journal-store/working-copies";

    private enum Phase {
        FLUSH,
        CHECKPOINT,
        TRANSFER,
        SPLIT
    }

    private final DiskStoreCluster cluster = new DiskStoreCluster();
    private final Random random = new Random(1);

    @BeforeEach
    void start() {
        cluster.nodes.startAll();
        LocalCluster.NODES.forEach(cluster::awaitHealthy);
        cluster.writeAndCheck(0, ENTITIES);
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    @RepeatedTest(CLUSTERS)
    @Timeout(1800)
    void killsDuringFlushesCheckpointsTransfersAndSplitsLoseNothing(RepetitionInfo repetition) throws Exception {
        random.setSeed(repetition.getCurrentRepetition());
        for (int kill = 0; kill < KILLS; kill++) {
            String node = LocalCluster.NODES.get(random.nextInt(3));
            Phase phase = Phase.values()[kill % Phase.values().length];
            cluster.run.log("kill " + (kill + 1) + ": node " + node + " during " + phase);
            if (phase == Phase.TRANSFER) {
                fallBehind(node);
            }
            AtomicBoolean isDone = new AtomicBoolean();
            // The other half is not written, and so survives only in the store.
            FutureTask<Boolean> load = new FutureTask<>(() -> {
                while (!isDone.get()) {
                    cluster.writeAndCheck(0, ENTITIES / 2);
                }
                return true;
            });
            new Thread(load).start();
            try {
                killDuring(phase, node);
            } finally {
                isDone.set(true);
            }
            load.get();
            cluster.checkOn(node);
        }
        LocalCluster.NODES.forEach(cluster.nodes::kill);
        cluster.nodes.startAll();
        LocalCluster.NODES.forEach(cluster::checkOn);
    }

    /** Stops a node until the others have compacted the entries that it needs. */
    private void fallBehind(String node) {
        cluster.nodes.kill(node);
        for (int round = 0; round <= cluster.groups().size() / 2; round++) {
            cluster.writeAndCheck(0, ENTITIES);
        }
        LocalCluster.NODES.stream().filter(other -> !other.equals(node)).forEach(cluster::snapshot);
    }

    /** Kills the node as soon as it creates a file of that phase, and starts it again. */
    private void killDuring(Phase phase, String node) throws Exception {
        // The first checkpoint of a new group is the copy of its parent's.
        Supplier<List<File>> files = () -> phase == Phase.SPLIT
                ? List.of(Objects.requireNonNull(cluster.nodes
                        .dataOf(node)
                        .resolve(CHECKPOINTS)
                        .resolve(node)
                        .toFile()
                        .listFiles()))
                : cluster.files(node, phase == Phase.FLUSH ? WORKING_COPIES : CHECKPOINTS);
        Set<File> before = Set.copyOf(files.get());
        List<EntityGroup> groups = cluster.groups();
        EntityGroup widest =
                Collections.max(groups, Comparator.comparingInt(group -> group.maxSlice() - group.minSlice()));
        Function<Duration, CompletionStage<EntityGroup>> split = timeout -> EntitySplitting.of(cluster.client)
                .split(TextEntity.KEY, (widest.minSlice() + widest.maxSlice() + 1) / 2, timeout);
        cluster.nodes.start(node);
        if (phase == Phase.SPLIT) {
            var _ = split.apply(TIMEOUT);
        }
        waitAtMost(TIMEOUT)
                .alias(phase.name())
                .pollInterval(Duration.ofMillis(1))
                .until(() -> !before.containsAll(files.get()));
        Thread.sleep(random.nextInt(phase == Phase.SPLIT ? 100 : 3));
        cluster.nodes.kill(node);
        cluster.nodes.start(node);
        if (phase == Phase.SPLIT) {
            cluster.await(
                    node + " has started", () -> cluster.run.statuses().of(node).isPresent());
            // An attempt that times out names the split's phase, and becomes the cause if this wait fails.
            cluster.await(
                    "the split completes",
                    () -> Run.join(split.apply(Duration.ofSeconds(10))).maxSlice() == widest.maxSlice());
        }
    }

    @Test
    void corruptAndMissingFilesAreRepairedFromAPeer() throws IOException {
        for (String fault : List.of("is missing", "checksum")) {
            cluster.snapshot("b");
            cluster.nodes.kill("b");
            int outputLength = Files.readString(cluster.nodes.outputOf("b")).length();
            for (File file : cluster.files("b", CHECKPOINTS)) {
                if (fault.equals("is missing")) {
                    Files.delete(file.toPath());
                } else if (file.getName().endsWith(".sst") && file.length() > 100_000) {
                    try (RandomAccessFile table = new RandomAccessFile(file, "rw")) {
                        table.seek(file.length() / 4);
                        table.writeBytes("x".repeat((int) file.length() / 2));
                    }
                }
            }
            cluster.nodes.start("b");
            cluster.awaitHealthy("b");

            cluster.checkOn("b");
            cluster.checkOn("b"); // The corruption may have ended its first term.

            assertTrue(
                    Files.readString(cluster.nodes.outputOf("b"))
                            .substring(outputLength)
                            .contains(fault),
                    cluster.nodes::lastOutput);
        }
    }

    @Test
    void aFollowerWithAFullDiskStopsGrowthOnly() throws Exception {
        cluster.restartWith("b", "uitto.store.min-free-space = 1000 TiB");
        cluster.checkOn("a");
        cluster.await(
                "the leader knows",
                () -> cluster.status("a", TextEntity.KEY.group()).memoryLimit().isPresent());

        String failure = assertThrows(ExecutionException.class, cluster.write("new", new byte[1])::get)
                .toString();
        assertTrue(failure.contains("Disk nearly full: node b"), failure);
        assertTrue(Run.join(cluster.entity("e0").delete(TIMEOUT)));
        assertEquals(ENTITIES - 1, Run.join(ClusterSharding.get(cluster.client).count(TextEntity.KEY, TIMEOUT)));

        cluster.restartWith("b", "uitto.store.min-free-space = 1 MiB");
        cluster.await("growth resumes", () -> cluster.write("new", new byte[1]).get() == 1);
    }

    @Test
    void erasedDataIsInNoFileOnEitherSideOfASplit() throws Exception {
        String secret = "a secret to be erased";
        List<String> ids = IntStream.range(0, 2)
                .mapToObj(half -> IntStream.range(0, 10_000)
                        .mapToObj(i -> "s" + i)
                        .filter(id -> TextEntity.KEY.sliceOf(id) * 2 / EntityTypeKey.SLICES == half)
                        .findFirst()
                        .orElseThrow())
                .toList();
        ids.forEach(id -> cluster.write(id, (secret + id).getBytes(ISO_8859_1)).join());
        LocalCluster.NODES.forEach(cluster::snapshot);
        assertNotEquals(List.of(), filesWith(secret, CHECKPOINTS));
        Run.join(EntitySplitting.of(cluster.client).split(TextEntity.KEY, TextEntity.KEY.group(), TIMEOUT));

        EntityErasure erasure = EntityErasure.of(cluster.client);
        for (String id : ids) {
            Run.join(erasure.erase(TextEntity.KEY, id, TIMEOUT));
            assertTrue(Run.join(erasure.awaitCompletion(TextEntity.KEY, id, TIMEOUT))
                    .isComplete());
            assertEquals(List.of(), filesWith(secret + id, ""));
        }
        cluster.checkOn("c");
    }

    @Test
    void rollingRestartsMoveTheEntitiesToTheHeapAndBack() throws IOException {
        for (String store : List.of("heap", "disk")) {
            for (String node : LocalCluster.NODES) {
                cluster.restartWith(node, "uitto.entities.store-by-type.TextEntity = " + store);
                cluster.checkOn(node);
                cluster.snapshot(node);
                cluster.await(
                        "the checkpoints match the store",
                        () -> cluster.files(node, CHECKPOINTS).isEmpty() == store.equals("heap"));
            }
        }
    }

    private List<File> filesWith(String text, String folder) throws IOException {
        List<File> found = new ArrayList<>();
        for (String node : LocalCluster.NODES) {
            for (File file : cluster.files(node, folder)) {
                try {
                    if (Files.readString(file.toPath(), ISO_8859_1).contains(text)) {
                        found.add(file);
                    }
                } catch (NoSuchFileException _) {
                    // The node has just deleted it.
                }
            }
        }
        return found;
    }
}
