package org.uitto.laboratory.internal.run;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.cluster.LoadGenerator;

/** Counts the replies and failures of a load, and measures its latencies in phases. Thread-safe. */
public class Latencies<Reply> implements ClosedLoopLoadGenerator.Listener<Reply> {
    /** The work that runs during a phase. */
    public interface Action {
        /** Returns at the end of the phase. */
        void run() throws InterruptedException, ExecutionException, TimeoutException;
    }

    /** The duration of a phase, and the latencies of the replies that arrived in it. */
    public record Phase(Duration lasted, Histogram latencyNanos) {
        /** Returns the duration in seconds. */
        public double seconds() {
            return lasted.toNanos() / 1e9;
        }

        /** Returns the replies per second. */
        public long perSecond() {
            return Math.round(latencyNanos.getTotalCount() / seconds());
        }

        /** Returns a percentile of the latency, from 0 to 100. */
        public long micros(double percentile) {
            return Math.round(latencyNanos.getValueAtPercentile(percentile) / 1e3);
        }
    }

    private final Recorder nanos = new Recorder(3);
    private final LongAdder acknowledged = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();

    @Override
    public void onReply(long sentNanos, Reply reply) {
        nanos.recordValue(System.nanoTime() - sentNanos);
        acknowledged.increment();
    }

    @Override
    public void onFailure(long sentNanos, Throwable failure) {
        firstFailure.compareAndSet(null, failure);
        failed.increment();
    }

    /** Returns the number of replies so far. */
    public long acknowledged() {
        return acknowledged.sum();
    }

    /** Returns the number of failures so far. */
    public long failed() {
        return failed.sum();
    }

    /** Throws an {@link IllegalStateException} if a request has failed. */
    public void requireNoFailure() {
        if (failed() > 0) {
            throw new IllegalStateException(failed() + " writes failed: " + firstFailure.get(), firstFailure.get());
        }
    }

    /** Returns an action that only lets {@code duration} pass. */
    public static Action lasting(Duration duration) {
        return () -> TimeUnit.NANOSECONDS.sleep(duration.toNanos());
    }

    /** Measures the running load during {@code action}. */
    public Phase during(Action action) throws InterruptedException, ExecutionException, TimeoutException {
        nanos.reset();
        long startNanos = System.nanoTime();
        action.run();
        return new Phase(Duration.ofNanos(System.nanoTime() - startNanos), nanos.getIntervalHistogram());
    }

    /** Keeps {@code inFlight} requests in flight during {@code action}, and then waits for the last of them. */
    public Phase measure(ActorSystem<?> client, Supplier<CompletionStage<Reply>> request, int inFlight, Action action)
            throws InterruptedException, ExecutionException, TimeoutException {
        LoadGenerator load = new ClosedLoopLoadGenerator<>(client, request, this);
        Phase phase = during(() -> {
            load.start(inFlight);
            action.run();
        });
        Run.join(load.stop());
        return phase;
    }
}
