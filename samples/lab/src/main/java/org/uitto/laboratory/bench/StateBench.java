package org.uitto.laboratory.bench;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.NodeStatus;
import org.uitto.Raft;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.cluster.LoadGenerator;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.internal.run.Latencies;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.laboratory.workload.LargeStore;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;

/**
 * Measures the latency of small writes while a large state is snapshotted, and while a lagging follower installs a
 * snapshot. Each phase is measured from start to finish, however long it takes.
 */
final class StateBench implements Benchmark {
    /** The size of the state, and the number of small writes in flight. */
    record Size(int mebibytes, int inFlight) {}

    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final int BLOB_BYTES = 64 * 1024;
    private static final int SMALL_BYTES = 100;
    private static final int FILL_IN_FLIGHT = 16;
    private static final int MIB = 1024 * 1024;

    /** The number of snapshots that each node takes. */
    private static final int ROUNDS = 2;

    /** The log that is retained after a snapshot. */
    private static final int RETAINED_BYTES = 2 * MIB;

    private final Size size;
    private final String heap;
    private final LocalCluster cluster;
    private final Run run;
    private final ActorRef<LargeStore.Command> store;
    private final Latencies<LargeStore.Held> writes = new Latencies<>();

    /** Starts only the client. */
    StateBench(Size size) {
        this.size = size;
        this.heap = "-Xmx" + (512 + 3L * size.mebibytes() / 2) + "m";
        String settings = """
                uitto.snapshot.retained-log-bytes = %d
                """.formatted(RETAINED_BYTES);
        this.cluster = LocalCluster.create(SampleActor.HOARD, new LocalCluster.Options(settings, List.of(heap)));
        this.run = new Run(cluster, System.err::println);
        this.store = Raft.get(run.client()).ref(LargeStore.Command.class, LargeStore.NAME);
    }

    @Override
    public Map<String, Object> measure(Duration warmup, Duration duration)
            throws InterruptedException, ExecutionException, TimeoutException {
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("state_mib", size.mebibytes());
        figures.put("in_flight", size.inFlight());
        figures.put("node_heap", heap);
        cluster.startAll();
        fill();
        LoadGenerator loop = new ClosedLoopLoadGenerator<>(run.client(), this::writeSmall, writes);
        loop.start(size.inFlight());
        snapshotsEverywhere(); // Shortens the log, and warms up.
        TimeUnit.NANOSECONDS.sleep(duration.toNanos());
        long plain = phase(figures, "plain", () -> TimeUnit.NANOSECONDS.sleep(duration.toNanos()));
        long during = phase(figures, "snapshot", () -> {
            for (int round = 0; round < ROUNDS; round++) {
                snapshotsEverywhere();
            }
        });
        String follower = follower();
        long snapshotIndex = leaveBehind(follower);
        cluster.start(follower);
        await(follower, _ -> true);
        long installing = phase(
                figures,
                "installation",
                () -> await(
                        follower,
                        status ->
                                status.group().log().snapshot().isPresent() && status.appliedIndex() >= snapshotIndex));
        Run.join(loop.stop());
        figures.put("snapshot_p99_to_plain", ratio(during, plain));
        figures.put("installation_p99_to_plain", ratio(installing, plain));
        figures.put("failed_writes", writes.failed());
        return figures;
    }

    private static double ratio(long figure, long toFigure) {
        return Math.round(100.0 * figure / toFigure) / 100.0;
    }

    /** Records the write latencies during {@code action}, and returns their 99th percentile. */
    private long phase(Map<String, Object> figures, String name, Latencies.Action action)
            throws InterruptedException, ExecutionException, TimeoutException {
        Latencies.Phase phase = writes.during(action);
        figures.put(name + "_s", Math.round(phase.seconds() * 10) / 10.0);
        figures.put(name + "_writes_per_second", phase.perSecond());
        figures.put(name + "_p50_us", phase.micros(50));
        figures.put(name + "_p99_us", phase.micros(99));
        figures.put(name + "_max_us", phase.micros(100));
        return phase.micros(99);
    }

    /** Writes blobs in order until the state has its target size. */
    private void fill() throws InterruptedException, ExecutionException, TimeoutException {
        for (String node : cluster.nodes()) {
            await(node, status -> status.appliedIndex() > 0);
        }

        byte[] bytes = new byte[BLOB_BYTES];
        ThreadLocalRandom.current().nextBytes(bytes);
        int blobs = size.mebibytes() * (MIB / BLOB_BYTES);
        CompletableFuture<?>[] latest = new CompletableFuture<?>[FILL_IN_FLIGHT];
        for (int blob = 0; blob < blobs; blob++) {
            CompletableFuture<?> before = latest[blob % FILL_IN_FLIGHT];
            if (before != null) {
                before.get(REPLY_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
            latest[blob % FILL_IN_FLIGHT] = put(blob, bytes).toCompletableFuture();
        }
        for (CompletableFuture<?> last : latest) {
            if (last != null) {
                last.get(REPLY_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
        }
    }

    private CompletionStage<LargeStore.Held> put(int blob, byte[] bytes) {
        return AskPattern.ask(
                store,
                replyTo -> new LargeStore.Keep(blob, bytes, replyTo),
                REPLY_TIMEOUT,
                run.client().scheduler());
    }

    /** Overwrites one extra blob after the large ones. */
    private CompletionStage<LargeStore.Held> writeSmall() {
        return put(size.mebibytes() * (MIB / BLOB_BYTES), new byte[SMALL_BYTES]);
    }

    /** Takes a snapshot on every running node, and returns the lowest snapshot index. */
    private long snapshotsEverywhere() throws InterruptedException, ExecutionException {
        long lowest = Long.MAX_VALUE;
        for (String node : cluster.nodes()) {
            if (cluster.isRunning(node)) {
                lowest = Math.min(lowest, snapshot(node));
            }
        }
        return lowest;
    }

    /** Takes a snapshot and returns its index. */
    private long snapshot(String node) throws InterruptedException, ExecutionException {
        while (true) {
            OptionalLong index = run.trySnapshot(LargeStore.NAME, node);
            if (index.isPresent()) {
                return index.getAsLong();
            }
        }
    }

    private String follower() throws InterruptedException {
        for (String node : cluster.nodes()) {
            if (statusOf(node)
                    .filter(status -> status.group().role() == GroupStatus.Role.FOLLOWER)
                    .isPresent()) {
                return node;
            }
        }
        throw new IllegalStateException("no node reports that it is a follower\n" + cluster.lastOutput());
    }

    /**
     * Kills {@code follower} and compacts the others' logs so far that it needs a snapshot. Returns the snapshot index.
     */
    private long leaveBehind(String follower) throws InterruptedException, ExecutionException, TimeoutException {
        long lastIndex = statusOf(follower).map(ReplicaStatus::appliedIndex).orElse(0L);
        cluster.kill(follower);
        String other =
                cluster.nodes().stream().filter(cluster::isRunning).findFirst().orElseThrow();
        long entries = 2L * RETAINED_BYTES / SMALL_BYTES;
        await(other, status -> status.appliedIndex() > lastIndex + entries);
        return snapshotsEverywhere();
    }

    private Optional<ReplicaStatus> statusOf(String node) throws InterruptedException {
        return run.statuses().of(node).flatMap(StateBench::replica);
    }

    private static Optional<ReplicaStatus> replica(NodeStatus node) {
        return node.groups().stream().findFirst();
    }

    private void await(String node, Predicate<ReplicaStatus> condition) throws InterruptedException, TimeoutException {
        run.statuses()
                .await(
                        node,
                        POLL_INTERVAL,
                        READY_TIMEOUT,
                        status -> replica(status).filter(condition).isPresent());
    }

    @Override
    public void close() {
        run.close();
    }
}
