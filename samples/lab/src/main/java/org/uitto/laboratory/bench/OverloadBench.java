package org.uitto.laboratory.bench;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.internal.run.Latencies;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.laboratory.soak.ResourceSample;
import org.uitto.laboratory.workload.AppendLog;
import org.uitto.replicated.ReplicationException.Overloaded;

/** Measures a cluster and its client under an open-loop load of twice their capacity. */
final class OverloadBench implements Benchmark {
    /** Kept short, because Pekko retains each ask's timer until then, even after the reply. */
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);

    private static final int IN_FLIGHT = 1024;
    private static final String NODE_HEAP = "-Xmx384m";
    private static final int MIB = 1024 * 1024;

    private final LocalCluster cluster;
    private final Run run;
    private final LedgerWrites writes;
    private final Duration overload;

    // The observations during the overload.
    private final LongAdder replied = new LongAdder();
    private final LongAdder overloaded = new LongAdder();
    private final LongAdder others = new LongAdder();
    private long sent;
    private long maxHeapBytes;

    /** Starts three nodes and waits for a leader. {@code overload} is how long to send at twice the capacity. */
    OverloadBench(Duration overload) throws InterruptedException, TimeoutException {
        this.overload = overload;
        this.cluster = LocalCluster.create(SampleActor.LEDGER, new LocalCluster.Options("", List.of(NODE_HEAP)));

        this.run = new Run(cluster, System.err::println);
        run.startOrClose(SampleActor.LEDGER);
        this.writes = new LedgerWrites(run.client(), REPLY_TIMEOUT);
    }

    /** Measures the capacity for {@code measuring}, before and after the overload. */
    @Override
    public Map<String, Object> measure(Duration warmup, Duration measuring)
            throws InterruptedException, ExecutionException, TimeoutException {
        capacity(warmup);
        long before = capacity(measuring);

        long offered = 2 * before;
        long maxNodeBytes = overload(offered, overload);
        long after = capacity(measuring);
        double seconds = overload.toNanos() / 1e9;
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("writes_per_second_before", before);
        figures.put("offered_per_second", offered);
        figures.put("sent_per_second", Math.round(sent / seconds));
        figures.put("answered_per_second", Math.round(replied.sum() / seconds));
        figures.put("overloaded_per_second", Math.round(overloaded.sum() / seconds));
        figures.put("failed_otherwise", others.sum());
        figures.put("node_heap", NODE_HEAP);
        figures.put("max_node_resident_mib", maxNodeBytes / MIB);
        figures.put("max_client_heap_mib", maxHeapBytes / MIB);
        figures.put("writes_per_second_after", after);
        figures.put("after_to_before", Math.round(100.0 * after / before) / 100.0);
        return figures;
    }

    private long capacity(Duration duration) throws InterruptedException, ExecutionException, TimeoutException {
        Latencies<AppendLog.Total> latencies = new Latencies<>();
        Latencies.Action measuring = () -> {
            Latencies.lasting(duration).run();
            // On a slow machine, a short phase would end before the first reply.
            while (latencies.acknowledged() + latencies.failed() < IN_FLIGHT) {
                TimeUnit.MILLISECONDS.sleep(10);
            }
        };
        return latencies.measure(run.client(), writes, IN_FLIGHT, measuring).perSecond();
    }

    /** Sends at a fixed rate, and returns the peak memory use of any node. */
    private long overload(long perSecond, Duration duration) throws InterruptedException {
        long startNanos = System.nanoTime();
        long nextSampleNanos = startNanos;
        long maxNodeBytes = 0;

        for (long elapsed = 0; elapsed < duration.toNanos(); elapsed = System.nanoTime() - startNanos) {
            for (long due = (long) (perSecond * (elapsed / 1e9)); sent < due; sent++) {
                // Run inline, or the callbacks would queue up.
                writes.get()
                        .whenCompleteAsync((_, failure) -> counterOf(failure).increment(), Runnable::run);
            }
            if (System.nanoTime() - nextSampleNanos >= 0) {
                nextSampleNanos += TimeUnit.SECONDS.toNanos(1);
                maxNodeBytes = Math.max(maxNodeBytes, maxNodeBytes());
                Runtime runtime = Runtime.getRuntime();
                maxHeapBytes = Math.max(maxHeapBytes, runtime.totalMemory() - runtime.freeMemory());
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }

        // Every ask completes, at the latest by timing out.
        while (replied.sum() + overloaded.sum() + others.sum() < sent) {
            TimeUnit.MILLISECONDS.sleep(100);
        }
        return maxNodeBytes;
    }

    private LongAdder counterOf(@Nullable Throwable failure) {
        if (failure == null) {
            return replied;
        }
        return failure instanceof Overloaded || failure.getCause() instanceof Overloaded ? overloaded : others;
    }

    private long maxNodeBytes() {
        return ResourceSample.of(cluster, 0, "", 0).memoryBytes().values().stream()
                .mapToLong(Long::longValue)
                .max()
                .orElse(0);
    }

    @Override
    public void close() {
        run.close();
    }
}
