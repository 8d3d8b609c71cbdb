package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Recorder;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.workload.LargeStore;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.tools.commandline.ActorSystems;

/**
 * A cluster of three processes is backed up under load and restored as a cluster of five.
 * {@code -Duitto.backup-mib=256} sets the size of the state. The timings are printed.
 */
@Tag("long")
@Timeout(600)
class BackupProcessesTest {
    private static final int MIB = Integer.getInteger("uitto.backup-mib", 8);
    private static final int BLOB_BYTES = 64 * 1024;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final List<String> NEXT_NODES = List.of("n1", "n2", "n3", "n4", "n5");

    private static final LocalCluster.Options OPTIONS = new LocalCluster.Options(
            "uitto.kryo.limits.max-message-bytes = " + (64 + 2 * MIB) + " MiB",
            List.of("-Xmx" + (256 + 6L * MIB) + "m"));

    @TempDir
    private Path folder = Path.of("");

    private static CompletableFuture<LargeStore.Held> keep(ActorSystem<?> client, int blob, byte[] bytes) {
        ActorRef<LargeStore.Command> store = Raft.get(client).ref(LargeStore.Command.class, LargeStore.NAME);
        return AskPattern.<LargeStore.Command, LargeStore.Held>ask(
                        store, replyTo -> new LargeStore.Keep(blob, bytes, replyTo), TIMEOUT, client.scheduler())
                .toCompletableFuture();
    }

    private static void fill(ActorSystem<?> client) {
        int blobs = MIB * 1024 * 1024 / BLOB_BYTES;
        List<CompletableFuture<?>> inFlight = new ArrayList<>();
        for (int blob = 0; blob < blobs; blob++) {
            byte[] bytes = new byte[BLOB_BYTES];
            ThreadLocalRandom.current().nextBytes(bytes);
            inFlight.add(keep(client, blob, bytes));
            if (inFlight.size() == 8) {
                inFlight.removeFirst().join();
            }
        }
        inFlight.forEach(CompletableFuture::join);
    }

    private static void run(String... arguments) {
        CommandRun run = CommandRun.of(arguments);
        System.out.print(run.out());
        assertEquals(0, run.exitCode(), run.err());
    }

    /** Returns the status, including a digest of the state. */
    private static ReplicaStatus status(ActorSystem<?> client, LocalCluster cluster, String node) {
        return Raft.get(client)
                .operations()
                .status(LargeStore.NAME, cluster.contact(node), TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    /** Returns empty if {@code node} does not respond. */
    private static Optional<ReplicaStatus> statusIfUp(ActorSystem<?> client, LocalCluster cluster, String node) {
        return Raft.get(client)
                .operations()
                .statuses(cluster.contact(node), Duration.ofSeconds(5))
                .handle((found, _) -> Optional.ofNullable(found))
                .toCompletableFuture()
                .join()
                .flatMap(found -> found.groups().stream()
                        .filter(status -> status.group().group().value().equals(LargeStore.NAME))
                        .findFirst());
    }

    /**
     * Waits until {@code node} has applied its whole log, at least up to {@code index}, and the group has
     * {@code voters} voters.
     */
    private static void awaitSettled(ActorSystem<?> client, LocalCluster cluster, String node, int voters, long index) {
        waitAtMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(100))
                .timeoutMessage(() -> node + " does not settle" + cluster.lastOutput())
                .until(() -> statusIfUp(client, cluster, node)
                        .filter(status -> isSettled(status, voters, index))
                        .isPresent());
    }

    private static boolean isSettled(ReplicaStatus status, int voters, long index) {
        return status.group().configuration().voters().size() == voters
                && status.group().configuration().target().isEmpty()
                && status.appliedIndex() >= index
                && status.appliedIndex() == status.group().lastLog().index();
    }

    /** Records the latency of the small background writes. */
    private static final class Load implements ClosedLoopLoadGenerator.Listener<LargeStore.Held> {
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
    void restoresABackupTakenUnderLoadToFiveNodes() throws Exception {
        Path all = folder.resolve("all.uitto");
        Path later = folder.resolve("later.uitto");
        ReplicaStatus old;
        try (LocalCluster cluster = LocalCluster.create(SampleActor.HOARD, OPTIONS)) {
            cluster.startAll();
            ActorSystem<Void> client = LongTimeoutClient.of(cluster);
            fill(client);
            Load load = new Load();
            byte[] little = new byte[100];
            ClosedLoopLoadGenerator<LargeStore.Command, LargeStore.Held> loop =
                    new ClosedLoopLoadGenerator<>(client, () -> keep(client, 0, little), load);
            loop.start(16);
            TimeUnit.SECONDS.sleep(MIB < 64 ? 1 : 15);
            load.p99Millis(); // Discards the warm-up.
            TimeUnit.SECONDS.sleep(MIB < 64 ? 1 : 15);
            double plain = load.p99Millis();
            long startNanos = System.nanoTime();
            run(
                    "backup",
                    "all",
                    all.toString(),
                    "--timeout",
                    "60",
                    "--config",
                    cluster.clientConfig().toString());
            double seconds = (System.nanoTime() - startNanos) / 1e9;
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
            for (String node : cluster.nodes()) { // The leader has all entries; a follower may lag.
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
            ActorSystem<Void> client = LongTimeoutClient.of(next);
            for (String node : NEXT_NODES) {
                awaitSettled(client, next, node, 5, old.appliedIndex());
                assertEquals(old.stateDigest(), status(client, next, node).stateDigest(), node);
            }
            byte[] one = {1};
            assertEquals(
                    MIB * 1024 * 1024 / BLOB_BYTES + 1,
                    keep(client, MIB * 1024 * 1024 / BLOB_BYTES, one).join().shelves());
            ActorSystems.stop(client);
        }
    }
}
