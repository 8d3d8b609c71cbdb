package org.uitto.laboratory.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.workload.TextEntity;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.tools.commandline.ActorSystems;

/** Measures how the time and memory of one node grow with the number of its entities. */
final class EntityGrowthBench implements AutoCloseable {
    private static final String NODE = "a";
    private static final int STEPS = 4;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** Without it, the arrays that the log keeps for reuse would be measured as live. */
    private static final String CLEAR_SOFT_REFERENCES = "-XX:SoftRefLRUPolicyMSPerMB=0";

    /** Receives the figures of each step. */
    interface StepListener {
        void onStep(Map<String, Object> figures) throws IOException;
    }

    private final int count;
    private final LocalCluster cluster;
    private final ActorSystem<Void> client;
    private final EntityWorkload entities;

    /** Starts only the client. */
    EntityGrowthBench(int count) {
        this.count = count;
        List<String> javaOptions = new ArrayList<>(EntitiesBench.javaOptions(count));
        javaOptions.add(CLEAR_SOFT_REFERENCES);
        this.cluster = LocalCluster.create(
                SampleActor.LEAVES, new LocalCluster.Options("", javaOptions).at(() -> List.of(NODE)));
        this.client = ActorSystems.startClient(ActorSystems.load(cluster.clientConfig()));
        this.entities = new EntityWorkload(client, cluster);
    }

    /**
     * Creates the entities in equal steps, and then restarts the node.
     *
     * @return the figures of the restart
     */
    Map<String, Object> measure(StepListener progress)
            throws InterruptedException, ExecutionException, TimeoutException, IOException {
        cluster.startAll();
        awaitCount();

        for (int step = 1; step <= STEPS; step++) {
            Map<String, Object> figures = new LinkedHashMap<>();
            int target = (int) ((long) count * step / STEPS);
            long startNanos = System.nanoTime();
            entities.fillTo(target);
            figures.put("entities", target);
            figures.put("create_s", secondsSince(startNanos));
            figures.put("snapshot_s", snapshotSeconds());
            figures.put("heap_mib", entities.heapMebibytes(NODE));
            progress.onStep(figures);
        }
        cluster.kill(NODE);
        long startNanos = System.nanoTime();
        cluster.start(NODE);
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("entities_after_restart", awaitCount());
        figures.put("restart_s", secondsSince(startNanos));
        return figures;
    }

    private static double secondsSince(long startNanos) {
        return Math.round((System.nanoTime() - startNanos) / 1e8) / 10.0;
    }

    /** Returns the duration of a snapshot, after waiting for one in progress. */
    private double snapshotSeconds() throws InterruptedException, ExecutionException {
        while (true) {
            entities.write(0).toCompletableFuture().get(); // Otherwise there may be nothing new to snapshot.
            long startNanos = System.nanoTime();
            SnapshotOutcome outcome = Raft.get(client)
                    .operations()
                    .takeSnapshot(TextEntity.KEY.group(), cluster.contact(NODE), TIMEOUT)
                    .toCompletableFuture()
                    .get();
            if (outcome.result() == SnapshotOutcome.Result.TAKEN) {
                return secondsSince(startNanos);
            } else if (outcome.result() == SnapshotOutcome.Result.FAILED) {
                throw new IllegalStateException(
                        "The snapshot failed: " + outcome.trouble().orElse(""));
            }
            TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
        }
    }

    /** Returns the number of entities as soon as the node serves requests. */
    private int awaitCount() throws InterruptedException, TimeoutException {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (System.nanoTime() - deadlineNanos < 0 && cluster.isRunning(NODE)) {
            try {
                return ClusterSharding.get(client)
                        .count(TextEntity.KEY, Duration.ofSeconds(1))
                        .toCompletableFuture()
                        .get();
            } catch (ExecutionException notReadyYet) {
                TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
            }
        }
        throw new TimeoutException("The node did not become ready." + System.lineSeparator() + cluster.lastOutput());
    }

    @Override
    public void close() {
        ActorSystems.stop(client);
        cluster.close();
    }
}
