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
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.laboratory.internal.run.Verdict;

/** The soak preset that keeps putting to a few keys through etcd's API, without manual compaction. Used by one thread. */
final class EtcdSoak extends Soak<PutResponse> {

    private static final Duration LONG_PAUSE = Duration.ofMillis(200);
    private static final int VALUE_BYTES = 100;
    private static final int KEYS = 10_000;

    private final List<ManagedChannel> channels;
    private final List<KVFutureStub> nodes;
    private final AtomicLong toSend;
    private final AtomicLong lastNanos = new AtomicLong();
    private final AtomicLong longestPauseNanos = new AtomicLong();
    private final Queue<String> longPauses = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    EtcdSoak(Run run, Plan plan) {
        super(run, plan);
        this.toSend = new AtomicLong(plan.writes());
        LocalCluster cluster = run.cluster();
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

    @Override
    public void startWorkload() throws InterruptedException, TimeoutException {
        for (KVFutureStub node : nodes) {
            run.awaitSuccess(Run.TIMEOUT, () -> node.put(put())); // A put can time out while the cluster starts.
        }
        run.resetClock();
        lastNanos.set(System.nanoTime());
        for (int i = 0; i < plan.inFlight(); i++) {
            next(nodes.get(i % nodes.size()));
        }
    }

    /** Injects no faults, so that every pause is caused by the nodes themselves. */
    @Override
    public void injectFaults() throws InterruptedException, ExecutionException, TimeoutException {
        measure("puts", () -> sampleUntil("puts", finished::isDone));
    }

    @Override
    public Verdict check() {
        summary.addAll(longPauses);
        long failed = latencies.failed();
        return verdict(
                "failed=" + failed + " longest-pause-ms=" + longestPauseNanos.get() / 1_000_000,
                failed == 0 ? List.of() : List.of(failed + " puts failed"));
    }

    private void recordPause(long nanos) {
        longestPauseNanos.accumulateAndGet(nanos, Math::max);
        if (nanos > LONG_PAUSE.toNanos()) {
            longPauses.add("a pause of " + nanos / 1_000_000 + " ms after " + latencies.acknowledged() + " puts");
        }
    }

    private PutRequest put() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("key/" + random.nextInt(KEYS)))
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
                        latencies.onReply(sentNanos, Objects.requireNonNull(response));
                        recordPause(now - lastNanos.getAndSet(now));
                        next(node);
                    }

                    @Override
                    public void onFailure(Throwable failure) {
                        latencies.onFailure(sentNanos, failure);
                        next(node);
                    }
                },
                MoreExecutors.directExecutor());
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
