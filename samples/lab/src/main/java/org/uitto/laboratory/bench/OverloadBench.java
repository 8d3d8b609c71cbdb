package org.uitto.laboratory.bench;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.ReplicaStatuses;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.soak.ResourceSample;
import org.uitto.laboratory.workload.AppendLog;
import org.uitto.replicated.ReplicationException.Overloaded;
import org.uitto.tools.commandline.ActorSystems;

/** Measures a cluster and its client under an open-loop load of twice their capacity. */
final class OverloadBench implements AutoCloseable {
    /** Kept short, because Pekko retains each ask's timer until then, even after the reply. */
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);
    private static final int IN_FLIGHT = 1024;
    private static final int PAYLOAD_BYTES = 100;
    private static final String NODE_HEAP = "-Xmx384m";
    private static final int MIB = 1024 * 1024;

    private final LocalCluster cluster;
    private final ActorSystem<Void> client;
    private final ActorRef<AppendLog.Command> ledger;
    private final byte[] payload = new byte[PAYLOAD_BYTES];

    /** Starts three nodes and waits for a leader. */
    OverloadBench() throws InterruptedException, ExecutionException, TimeoutException {
        this.cluster = LocalCluster.create(SampleActor.LEDGER, new LocalCluster.Options("", List.of(NODE_HEAP)));
        cluster.startAll();
        this.client = ActorSystems.startClient(ActorSystems.load(cluster.clientConfig()));
        this.ledger = Raft.get(client).ref(AppendLog.Command.class, AppendLog.NAME);
        long deadlineNanos = System.nanoTime() + READY_TIMEOUT.toNanos();
        while (!ReplicaStatuses.ask(client, cluster, SampleActor.LEDGER, Duration.ofSeconds(1))
                .get()
                .areComplete()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new TimeoutException("the nodes did not elect a leader\n" + cluster.lastOutput());
            }
            TimeUnit.MILLISECONDS.sleep(200);
        }
    }

    /**
     * Runs the benchmark and returns its figures by name.
     *
     * @param warmup the warm-up time
     * @param measuring how long to measure the capacity, before and after
     * @param overload how long to send at twice the capacity
     */
    Map<String, Object> measure(Duration warmup, Duration measuring, Duration overload)
            throws InterruptedException, ExecutionException, TimeoutException {
        capacity(warmup);
        long before = capacity(measuring);
        Outcomes outcomes = new Outcomes();
        long offered = 2 * before;
        long maxNodeBytes = overload(offered, overload, outcomes);
        long after = capacity(measuring);
        double seconds = overload.toNanos() / 1e9;
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("writes_per_second_before", before);
        figures.put("offered_per_second", offered);
        figures.put("sent_per_second", Math.round(outcomes.sent.sum() / seconds));
        figures.put("answered_per_second", Math.round(outcomes.replied.sum() / seconds));
        figures.put("overloaded_per_second", Math.round(outcomes.overloaded.sum() / seconds));
        figures.put("failed_otherwise", outcomes.others.sum());
        figures.put("node_heap", NODE_HEAP);
        figures.put("max_node_resident_mib", maxNodeBytes / MIB);
        figures.put("max_client_heap_mib", outcomes.maxHeapBytes / MIB);
        figures.put("writes_per_second_after", after);
        figures.put("after_to_before", Math.round(100.0 * after / before) / 100.0);
        return figures;
    }

    private CompletionStage<AppendLog.Total> ask() {
        return AskPattern.ask(
                ledger, replyTo -> new AppendLog.Append(payload, replyTo), REPLY_TIMEOUT, client.scheduler());
    }

    private long capacity(Duration duration) throws InterruptedException, ExecutionException, TimeoutException {
        Outcomes outcomes = new Outcomes();
        ClosedLoopLoadGenerator<AppendLog.Command, AppendLog.Total> loop =
                new ClosedLoopLoadGenerator<>(client, this::ask, outcomes);
        loop.start(IN_FLIGHT);
        TimeUnit.NANOSECONDS.sleep(duration.toNanos());
        long replied = outcomes.replied.sum();
        loop.stop().get(REPLY_TIMEOUT.toSeconds() * 2, TimeUnit.SECONDS);
        return Math.round(replied / (duration.toNanos() / 1e9));
    }

    /** Sends at a fixed rate, and returns the peak memory use of any node. */
    private long overload(long perSecond, Duration duration, Outcomes outcomes) throws InterruptedException {
        long startNanos = System.nanoTime();
        long nextSampleNanos = startNanos;
        long maxNodeBytes = 0;
        long sent = 0;
        for (long elapsed = 0; elapsed < duration.toNanos(); elapsed = System.nanoTime() - startNanos) {
            for (long due = (long) (perSecond * (elapsed / 1e9)); sent < due; sent++) {
                ask().whenCompleteAsync(outcomes, Runnable::run); // Run inline, or the callbacks would queue up.
            }
            if (System.nanoTime() - nextSampleNanos >= 0) {
                nextSampleNanos += TimeUnit.SECONDS.toNanos(1);
                maxNodeBytes = Math.max(maxNodeBytes, maxNodeBytes());
                outcomes.sampleHeap();
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        outcomes.sent.add(sent);
        while (outcomes.completed() < sent) { // Every ask completes, at the latest by timing out.
            TimeUnit.MILLISECONDS.sleep(100);
        }
        return maxNodeBytes;
    }

    private long maxNodeBytes() {
        return ResourceSample.of(cluster, 0, "", 0).memoryBytes().values().stream()
                .mapToLong(Long::longValue)
                .max()
                .orElse(0);
    }

    @Override
    public void close() {
        ActorSystems.stop(client);
        cluster.close();
    }

    /** Counts the outcomes of commands. */
    private static final class Outcomes
            implements ClosedLoopLoadGenerator.Listener<AppendLog.Total>,
                    java.util.function.BiConsumer<AppendLog.@Nullable Total, @Nullable Throwable> {
        private final LongAdder sent = new LongAdder();
        private final LongAdder replied = new LongAdder();
        private final LongAdder overloaded = new LongAdder();
        private final LongAdder others = new LongAdder();
        private long maxHeapBytes;

        @Override
        public void onReply(long sentNanos, AppendLog.Total reply) {
            replied.increment();
        }

        @Override
        public void onFailure(long sentNanos, Throwable failure) {
            (failure instanceof Overloaded || failure.getCause() instanceof Overloaded ? overloaded : others)
                    .increment();
        }

        @Override
        public void accept(AppendLog.@Nullable Total reply, @Nullable Throwable failure) {
            if (failure == null) {
                replied.increment();
            } else {
                onFailure(0, failure);
            }
        }

        private long completed() {
            return replied.sum() + overloaded.sum() + others.sum();
        }

        private void sampleHeap() {
            Runtime runtime = Runtime.getRuntime();
            maxHeapBytes = Math.max(maxHeapBytes, runtime.totalMemory() - runtime.freeMemory());
        }
    }
}
