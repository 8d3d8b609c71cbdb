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
import java.util.function.Consumer;
import org.uitto.entity.ClusterSharding;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.laboratory.workload.TextEntity;

/** Measures how the time and memory of one node grow with the number of its entities. */
final class EntityGrowthBench implements Benchmark {
    private static final String NODE = "a";
    private static final int STEPS = 4;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final int count;
    private final Consumer<Map<String, Object>> progress;
    private final LocalCluster cluster;
    private final Run run;
    private final EntityWorkload entities;

    /** Starts only the client. {@code progress} receives the figures of each step. */
    EntityGrowthBench(int count, Consumer<Map<String, Object>> progress) {
        this.progress = progress;
        this.count = count;
        List<String> javaOptions = new ArrayList<>(EntitiesBench.javaOptions(count));
        javaOptions.add(NodeFootprint.CLEAR_SOFT_REFERENCES);
        this.cluster = LocalCluster.create(
                SampleActor.LEAVES,
                new LocalCluster.Options("uitto.events.keep = log", javaOptions).at(() -> List.of(NODE)));
        this.run = new Run(cluster, System.err::println);
        this.entities = new EntityWorkload(run.client(), cluster);
    }

    /**
     * Creates the entities in equal steps, and then restarts the node.
     *
     * @return the figures of the restart
     */
    @Override
    public Map<String, Object> measure(Duration warmup, Duration measuring)
            throws InterruptedException, ExecutionException, TimeoutException, IOException {
        cluster.startAll();
        awaitCount();

        for (int step = 1; step <= STEPS; step++) {
            Map<String, Object> figures = new LinkedHashMap<>();
            int target = (int) ((long) count * step / STEPS);
            run.resetClock();
            entities.fillTo(target);
            figures.put("entities", target);
            figures.put("create_s", run.seconds());
            figures.put("snapshot_s", snapshotSeconds());
            figures.put("heap_mib", NodeFootprint.heapMebibytes(cluster, NODE));
            progress.accept(figures);
        }
        cluster.kill(NODE);
        run.resetClock();
        cluster.start(NODE);
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("entities_after_restart", awaitCount());
        figures.put("restart_s", run.seconds());
        return figures;
    }

    /** Returns the duration of a snapshot, after waiting for one in progress. */
    private double snapshotSeconds() throws InterruptedException, ExecutionException {
        while (true) {
            entities.write(0).toCompletableFuture().get(); // Otherwise there may be nothing new to snapshot.
            run.resetClock();
            if (run.trySnapshot(TextEntity.KEY.group(), NODE).isPresent()) {
                return run.seconds();
            }
        }
    }

    /** Returns the number of entities as soon as the node serves requests. */
    private int awaitCount() throws InterruptedException, TimeoutException {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (System.nanoTime() - deadlineNanos < 0 && cluster.isRunning(NODE)) {
            try {
                return ClusterSharding.get(run.client())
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
        run.close();
    }
}
