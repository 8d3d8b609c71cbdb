package org.uitto.laboratory.soak;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import com.ibm.etcd.api.KVGrpc;
import com.ibm.etcd.api.KVGrpc.KVFutureStub;
import com.ibm.etcd.api.PutRequest;
import com.ibm.etcd.api.PutResponse;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;

/** A soak test that keeps putting to a few keys through etcd's API, without manual compaction. Used by one thread. */
final class EtcdSoak implements AutoCloseable {
    /**
     * The parameters of a run.
     *
     * @param inFlight the number of puts in flight
     * @param javaOptions of each node
     */
    record Plan(long puts, int keys, int inFlight, List<String> javaOptions) {}

    /**
     * The result of a run.
     *
     * @param longestPause the longest time without any acknowledgement
     * @param longPauses the pauses of more than 200 ms, in order
     */
    record Outcome(
            List<ResourceSample> samples,
            Duration lasted,
            Histogram latencyNanos,
            long failed,
            Duration longestPause,
            List<Pause> longPauses) {}

    /** A period without acknowledgements, and the number of puts before it. */
    record Pause(Duration lasted, long afterPuts) {}

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration LONG_PAUSE = Duration.ofMillis(200);
    private static final int VALUE_BYTES = 100;

    private final Plan plan;
    private final Consumer<ResourceSample> watcher;
    private final LocalCluster cluster;
    private final List<ManagedChannel> channels;
    private final List<KVFutureStub> nodes;
    private final Recorder latencies = new Recorder(3);
    private final LongAdder acknowledged = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final AtomicLong toSend;
    private final AtomicLong lastNanos = new AtomicLong();
    private final AtomicLong longestPauseNanos = new AtomicLong();
    private final Queue<Pause> longPauses = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    EtcdSoak(Plan plan, Consumer<ResourceSample> watcher) {
        this.plan = plan;
        this.watcher = watcher;
        this.toSend = new AtomicLong(plan.puts());
        this.cluster = LocalCluster.create(
                SampleActor.ETCD,
                new LocalCluster.Options("include required(classpath(\"etcd-node.conf\"))", plan.javaOptions()));
        cluster.startAll();
        this.channels = cluster.nodes().stream()
                .map(node -> NettyChannelBuilder.forTarget(cluster.etcd(node))
                        .usePlaintext()
                        .directExecutor()
                        .build())
                .toList();
        this.nodes = channels.stream()
                .map(KVGrpc::newFutureStub)
                .map(KVFutureStub::withWaitForReady)
                .toList();
    }

    Outcome run() throws InterruptedException, ExecutionException, TimeoutException {
        for (KVFutureStub node : nodes) { // Wait until every node is ready.
            node.put(put()).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
        long startNanos = System.nanoTime();
        lastNanos.set(startNanos);
        for (int i = 0; i < plan.inFlight(); i++) {
            next(nodes.get(i % nodes.size()));
        }
        List<ResourceSample> samples = new ArrayList<>();
        while (!finished.isDone()) {
            TimeUnit.SECONDS.sleep(1);
            ResourceSample sample =
                    ResourceSample.of(cluster, (System.nanoTime() - startNanos) / 1e9, "puts", acknowledged.sum());
            samples.add(sample);
            watcher.accept(sample);
        }
        return new Outcome(
                samples,
                Duration.ofNanos(lastNanos.get() - startNanos),
                latencies.getIntervalHistogram(),
                failed.sum(),
                Duration.ofNanos(longestPauseNanos.get()),
                List.copyOf(longPauses));
    }

    private void recordPause(long nanos) {
        longestPauseNanos.accumulateAndGet(nanos, Math::max);
        if (nanos > LONG_PAUSE.toNanos()) {
            longPauses.add(new Pause(Duration.ofNanos(nanos), acknowledged.sum()));
        }
    }

    private PutRequest put() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("key/" + random.nextInt(plan.keys())))
                .setValue(ByteString.copyFrom(value))
                .build();
    }

    private void next(KVFutureStub node) {
        if (toSend.getAndDecrement() <= 0) {
            finished.complete(null);
            return;
        }
        long sentNanos = System.nanoTime();
        Futures.addCallback(
                node.put(put()),
                new FutureCallback<>() {
                    @Override
                    public void onSuccess(@Nullable PutResponse response) {
                        long now = System.nanoTime();
                        latencies.recordValue(now - sentNanos);
                        acknowledged.increment();
                        recordPause(now - lastNanos.getAndSet(now));
                        next(node);
                    }

                    @Override
                    public void onFailure(Throwable failure) {
                        failed.increment();
                        next(node);
                    }
                },
                MoreExecutors.directExecutor());
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        cluster.close();
    }
}
