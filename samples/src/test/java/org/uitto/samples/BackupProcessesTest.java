package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Recorder;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.laboratory.cluster.ClosedLoop;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.workload.LargeStore;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.tools.commandline.ActorSystems;

/**
 * A cluster of three processes is backed up under load, and goes on as one of five. With {@code -Duitto.backup-mib=256} its state is of that size;
 * the figures are printed.
 */
@Tag("long")
@Timeout(600)
class BackupProcessesTest {
    private static final int MIB = Integer.getInteger("uitto.backup-mib", 8);
    private static final int SHELF_BYTES = 64 * 1024;
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final List<String> NEXT_NODES = List.of("n1", "n2", "n3", "n4", "n5");

    private static final LocalCluster.Options OPTIONS = new LocalCluster.Options(
            "uitto.kryo.limits.max-message-bytes = " + (64 + 2 * MIB) + " MiB",
            List.of("-Xmx" + (256 + 6L * MIB) + "m"));

    @TempDir
    private Path folder = Path.of("");

    private static CompletableFuture<LargeStore.Held> keep(ActorSystem<?> client, int shelf, byte[] bytes) {
        ActorRef<LargeStore.Command> hoard = Raft.get(client).ref(LargeStore.Command.class, LargeStore.NAME);
        return AskPattern.<LargeStore.Command, LargeStore.Held>ask(
                        hoard, replyTo -> new LargeStore.Keep(shelf, bytes, replyTo), PATIENCE, client.scheduler())
                .toCompletableFuture();
    }

    private static void fill(ActorSystem<?> client) {
        int shelves = MIB * 1024 * 1024 / SHELF_BYTES;
        List<CompletableFuture<?>> underWay = new ArrayList<>();
        for (int shelf = 0; shelf < shelves; shelf++) {
            byte[] bytes = new byte[SHELF_BYTES];
            ThreadLocalRandom.current().nextBytes(bytes);
            underWay.add(keep(client, shelf, bytes));
            if (underWay.size() == 8) {
                underWay.remove(0).join();
            }
        }
        underWay.forEach(CompletableFuture::join);
    }

    private static void run(String... arguments) {
        CommandRun run = CommandRun.of(arguments);
        System.out.print(run.out());
        assertEquals(0, run.exitCode(), run.err());
    }

    /** With a checksum of all that it holds. */
    private static ReplicaStatus status(ActorSystem<?> client, LocalCluster cluster, String node) {
        return Raft.get(client)
                .operations()
                .status(LargeStore.NAME, cluster.contact(node), PATIENCE)
                .toCompletableFuture()
                .join();
    }

    /** Empty while {@code node} does not answer. */
    private static Optional<ReplicaStatus> standing(ActorSystem<?> client, LocalCluster cluster, String node) {
        return Raft.get(client)
                .operations()
                .statuses(cluster.contact(node), Duration.ofSeconds(5))
                .handle((found, failure) -> Optional.ofNullable(found))
                .toCompletableFuture()
                .join()
                .flatMap(found -> found.groups().stream()
                        .filter(status -> status.group().group().value().equals(LargeStore.NAME))
                        .findFirst());
    }

    /** Until {@code node} has applied all of its log, which reaches at least to {@code index}, and so many nodes decide. */
    private static void awaitSettled(ActorSystem<?> client, LocalCluster cluster, String node, int voters, long index) {
        long untilNanos = System.nanoTime() + PATIENCE.toNanos();
        while (!standing(client, cluster, node)
                .filter(status -> isSettled(status, voters, index))
                .isPresent()) {
            assertTrue(System.nanoTime() < untilNanos, () -> node + " does not settle" + cluster.lastOutput());
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        }
    }

    private static boolean isSettled(ReplicaStatus status, int voters, long index) {
        return status.group().configuration().voters().size() == voters
                && status.group().configuration().target().isEmpty()
                && status.appliedIndex() >= index
                && status.appliedIndex() == status.group().lastLog().index();
    }

    /** Writes a little, again and again, and keeps the time that each write takes. */
    private static final class Load implements ClosedLoop.Listener<LargeStore.Held> {
        final Recorder times = new Recorder(3);

        @Override
        public void onReply(long sentNanos, LargeStore.Held reply) {
            times.recordValue(System.nanoTime() - sentNanos);
        }

        @Override
        public void onFailure(long sentNanos, Throwable failure) {
            throw new AssertionError(failure);
        }

        double p99Millis() {
            return times.getIntervalHistogram().getValueAtPercentile(99) / 1e6;
        }
    }

    @Test
    void aBackupUnderLoadGoesOnAsFiveNodes() throws Exception {
        Path all = folder.resolve("all.uitto");
        Path later = folder.resolve("later.uitto");
        ReplicaStatus old;
        try (LocalCluster cluster = LocalCluster.create(SampleActor.HOARD, OPTIONS)) {
            cluster.startAll();
            ActorSystem<Void> client = PatientClient.of(cluster);
            fill(client);
            Load load = new Load();
            byte[] little = new byte[100];
            ClosedLoop<LargeStore.Command, LargeStore.Held> loop =
                    new ClosedLoop<>(client, () -> keep(client, 0, little), load);
            loop.start(16);
            TimeUnit.SECONDS.sleep(MIB < 64 ? 1 : 15);
            load.p99Millis(); // Warm by now.
            TimeUnit.SECONDS.sleep(MIB < 64 ? 1 : 15);
            double plain = load.p99Millis();
            long begunNanos = System.nanoTime();
            run(
                    "backup",
                    "all",
                    all.toString(),
                    "--timeout",
                    "60",
                    "--config",
                    cluster.clientConfig().toString());
            double seconds = (System.nanoTime() - begunNanos) / 1e9;
            double during = load.p99Millis();
            loop.stop().get(2, TimeUnit.MINUTES);
            System.out.printf(
                    "Backup of %d MiB under load: %.1f s; p99 of writes %.2f ms before, %.2f ms meanwhile%n",
                    MIB, seconds, plain, during);
            assertTrue(seconds <= 60, () -> seconds + " s");
            run(
                    "backup",
                    LargeStore.NAME,
                    later.toString(),
                    "--since",
                    all.toString(),
                    "--timeout",
                    "60",
                    "--config",
                    cluster.clientConfig().toString());
            long written = 0;
            for (String node : cluster.nodes()) { // The one that led has it all; another may lag behind.
                written = Math.max(
                        written, status(client, cluster, node).group().lastLog().index());
            }
            awaitSettled(client, cluster, "a", 3, written);
            old = status(client, cluster, "a");
            ActorSystems.stop(client);
        }

        try (LocalCluster next = LocalCluster.create(SampleActor.HOARD, OPTIONS.at(() -> NEXT_NODES))) {
            run("restore", later.toString(), "--config", next.configOf("n1").toString());
            next.startAll();
            ActorSystem<Void> client = PatientClient.of(next);
            for (String node : NEXT_NODES) {
                awaitSettled(client, next, node, 5, old.appliedIndex());
                assertEquals(old.stateDigest(), status(client, next, node).stateDigest(), node);
            }
            byte[] one = {1};
            assertEquals(
                    MIB * 1024 * 1024 / SHELF_BYTES + 1,
                    keep(client, MIB * 1024 * 1024 / SHELF_BYTES, one).join().shelves());
            ActorSystems.stop(client);
        }
    }
}
