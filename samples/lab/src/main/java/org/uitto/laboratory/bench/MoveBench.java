package org.uitto.laboratory.bench;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityMoves;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.laboratory.workload.TextEntity;

/** Measures how long a type on the disk store of three nodes pauses when it moves into a shared log, and out again. */
final class MoveBench implements Benchmark {
    private static final Duration TIMEOUT = Duration.ofHours(1);

    private final int count;
    private final LocalCluster cluster;
    private final Run run;
    private final EntityWorkload entities;

    /** Starts only the client. */
    MoveBench(int count) {
        this.count = count;
        this.cluster = LocalCluster.create(
                SampleActor.LEAVES,
                new LocalCluster.Options("uitto { entities.store = disk, events.keep = log }", List.of("-Xmx1g")));
        this.run = new Run(cluster, System.err::println);
        this.entities = new EntityWorkload(
                run.startClient("uitto.proxy.give-up-after = " + TIMEOUT.toSeconds() + " s"), cluster);
    }

    @Override
    public Map<String, Object> measure(Duration warmup, Duration measuring)
            throws InterruptedException, ExecutionException, TimeoutException {
        run.startOrClose(SampleActor.LEAVES);
        entities.load(count, run::log);
        EntityMoves moves = EntityMoves.of(run.client());
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("entities", count);
        figures.put(
                "pause_in_ms",
                longestWriteMillis(
                        moves.toSharedLog(TextEntity.KEY, "main", TIMEOUT).toCompletableFuture()));
        figures.put(
                "pause_out_ms",
                longestWriteMillis(moves.toOwnGroup(TextEntity.KEY, TIMEOUT).toCompletableFuture()));
        int found = Run.join(ClusterSharding.get(run.client()).count(TextEntity.KEY, TIMEOUT));
        if (found != count) {
            throw new IllegalStateException("Found " + found + " of " + count + " entities\n" + cluster.lastOutput());
        }
        return figures;
    }

    /** Writes to one entity, one command at a time, until the move is complete. */
    private long longestWriteMillis(CompletableFuture<?> move) throws InterruptedException, ExecutionException {
        long longestNanos = 0;
        while (!move.isDone()) {
            long startNanos = System.nanoTime();
            entities.refOf(0)
                    .<Long>ask(
                            replyTo -> new TextEntity.Write(new byte[EntityWorkload.PAYLOAD_BYTES], replyTo), TIMEOUT)
                    .toCompletableFuture()
                    .get();
            longestNanos = Math.max(longestNanos, System.nanoTime() - startNanos);
        }
        move.get();
        return TimeUnit.NANOSECONDS.toMillis(longestNanos);
    }

    @Override
    public void close() {
        run.close();
    }
}
