package org.uitto.laboratory.bench;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityRef;
import org.uitto.entity.transactions.Transactions;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.laboratory.workload.HashEntity;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException.Overloaded;

/** Offers a shared log ten times its capacity in procedures, in commands and in reads, and then a burst of large results. */
final class OverloadBench implements Benchmark {
    private static final int FACTOR = 10;

    /** About 1 ms for each request. */
    private static final int ROUNDS = 600_000;

    private static final int ENTITY_COUNT = 1_000;
    private static final int IN_FLIGHT = 64;
    private static final int LARGE_CALLS = 300;
    private static final int LARGE_RESULT_BYTES = 2_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final long PROMPT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final String NODE_HEAP = "-Xmx512m";

    private final LocalCluster cluster;
    private final Run run;
    private final Duration overload;

    /** Starts three nodes. {@code overload} is how long to offer each kind of request. */
    OverloadBench(Duration overload) {
        this.overload = overload;
        this.cluster = LocalCluster.create(
                SampleActor.HASHES, new LocalCluster.Options(LocalCluster.SHARED_LOG, List.of(NODE_HEAP)));
        this.run = new Run(cluster, System.err::println);
    }

    /** Measures each capacity for {@code measuring}. */
    @Override
    public Map<String, Object> measure(Duration warmup, Duration measuring)
            throws InterruptedException, TimeoutException {
        cluster.startAll();
        Transactions transactions = Transactions.of(run.client());
        Map<String, Supplier<CompletionStage<?>>> kinds = new LinkedHashMap<>();
        kinds.put("procedures", () -> transactions.call(new HashEntity.UpdateCall(anyId(), ROUNDS)));
        kinds.put("commands", () -> anyEntity().<Long>ask(replyTo -> new HashEntity.Update(ROUNDS, replyTo), TIMEOUT));
        kinds.put(
                "reads",
                () -> anyEntity()
                        .<Long>read(
                                Consistency.linearizable(), replyTo -> new HashEntity.Peek(ROUNDS, replyTo), TIMEOUT));
        for (Supplier<CompletionStage<?>> requests : kinds.values()) {
            run.await("the nodes did not serve a request", () -> succeeds(requests));
            capacity(requests, warmup.dividedBy(kinds.size()));
        }

        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("node_heap", NODE_HEAP);
        for (var kind : kinds.entrySet()) {
            overload(kind.getValue(), capacity(kind.getValue(), measuring))
                    .forEach((name, figure) -> figures.put(kind.getKey() + "_" + name, figure));
        }
        Outcomes large = new Outcomes();
        for (int i = 0; i < LARGE_CALLS; i++) {
            large.send(() -> transactions.call(new HashEntity.PeekCall(anyId(), LARGE_RESULT_BYTES)));
        }
        large.await();
        figures.put("large_results_served", large.served.get());
        figures.put("large_results_refused", large.refused.get());
        figures.put("large_results_failed_otherwise", large.failed.get());
        figures.put("nodes_survived", cluster.unexpectedExit().isEmpty());
        return figures;
    }

    private static String anyId() {
        return Integer.toString(ThreadLocalRandom.current().nextInt(ENTITY_COUNT));
    }

    private EntityRef<HashEntity.Command> anyEntity() {
        return ClusterSharding.get(run.client()).entityRefFor(HashEntity.KEY, anyId());
    }

    private static boolean succeeds(Supplier<CompletionStage<?>> requests) {
        return requests.get()
                .handle((_, failure) -> failure == null)
                .toCompletableFuture()
                .join();
    }

    /** Returns the successes per second with a fixed number of requests in flight. */
    private static double capacity(Supplier<CompletionStage<?>> requests, Duration duration)
            throws InterruptedException {
        Semaphore permits = new Semaphore(IN_FLIGHT);
        Outcomes outcomes = new Outcomes();
        long startNanos = System.nanoTime();
        do {
            permits.acquire();
            var _ = outcomes.send(requests).thenRun(permits::release);
        } while (System.nanoTime() - startNanos < duration.toNanos());
        permits.acquire(IN_FLIGHT);
        return outcomes.served.get() * 1e9 / (System.nanoTime() - startNanos);
    }

    private Map<String, Object> overload(Supplier<CompletionStage<?>> requests, double capacity)
            throws InterruptedException {
        Outcomes outcomes = new Outcomes();
        long startNanos = System.nanoTime();
        for (long nanos = 0; nanos < overload.toNanos(); nanos = System.nanoTime() - startNanos) {
            if (outcomes.sentCount < FACTOR * capacity * nanos / 1e9) {
                outcomes.send(requests);
            } else {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
            }
        }
        double seconds = overload.toNanos() / 1e9;
        double served = outcomes.served.get() / seconds;
        TimeUnit.SECONDS.sleep(1);
        boolean servesAgain = succeeds(requests);
        outcomes.await();

        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("capacity_per_second", Math.round(capacity));
        figures.put("sent_per_second", Math.round(outcomes.sentCount / seconds));
        figures.put("served_per_second", Math.round(served));
        figures.put("served_to_capacity", Math.round(100 * served / capacity) / 100.0);
        figures.put("refused", outcomes.refused.get());
        figures.put("refused_after_100_ms", outcomes.refusedLate.get());
        figures.put("failed_otherwise", outcomes.failed.get());
        figures.put("served_a_second_later", servesAgain);
        return figures;
    }

    /** The outcomes of the requests that one thread sends. */
    private static final class Outcomes {
        final AtomicLong served = new AtomicLong();
        final AtomicLong refused = new AtomicLong();
        final AtomicLong refusedLate = new AtomicLong();
        final AtomicLong failed = new AtomicLong();
        long sentCount;

        CompletionStage<?> send(Supplier<CompletionStage<?>> requests) {
            long sentNanos = System.nanoTime();
            sentCount++;
            // Inline, or the callbacks would queue up.
            return requests.get().handleAsync((_, failure) -> count(failure, sentNanos), Runnable::run);
        }

        private long count(@Nullable Throwable failure, long sentNanos) {
            if (failure == null || !(StageFailures.causeOf(failure) instanceof Overloaded)) {
                return (failure == null ? served : failed).incrementAndGet();
            } else if (System.nanoTime() - sentNanos > PROMPT_NANOS) {
                refusedLate.incrementAndGet();
            }
            return refused.incrementAndGet();
        }

        /** Every request completes, at the latest by timing out. */
        void await() throws InterruptedException {
            while (served.get() + refused.get() + failed.get() < sentCount) {
                TimeUnit.MILLISECONDS.sleep(20);
            }
        }
    }

    @Override
    public void close() {
        run.close();
    }
}
