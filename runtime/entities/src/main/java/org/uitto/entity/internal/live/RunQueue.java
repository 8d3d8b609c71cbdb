package org.uitto.entity.internal.live;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.platform.Platform;
import org.uitto.replicated.internal.idempotency.ResultCodec;

/**
 * Runs procedures on as few threads as keep up, because waking a thread costs more than a small run. Each thread has
 * its own codec for results. Thread-safe.
 */
public final class RunQueue {
    private static final String DISPATCHER = "uitto.watch.dispatcher";

    /** A run that has taken this long no longer delays the next. */
    private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final int RUNS_PER_WORKER = 32;

    private final ActorSystem<?> system;
    private final Executor threads;
    private final Platform platform;
    private final int maxWorkers;
    private final Queue<Consumer<ResultCodec>> waiting = new ArrayDeque<>();
    private final Deque<ResultCodec> idleCodecs = new ArrayDeque<>();
    private int workerCount;
    private long lastStartNanos;

    public RunQueue(ActorSystem<?> system, int maxWorkers) {
        this.system = system;
        this.threads = system.classicSystem().dispatchers().lookup(DISPATCHER);
        this.platform = Platform.of(system);
        this.maxWorkers = maxWorkers;
    }

    /** Adds a run, which must not throw. */
    public synchronized void add(Consumer<ResultCodec> run) {
        waiting.add(run);
        addWorkerIfNeeded();
    }

    /** Must also be called at intervals while runs are waiting. */
    public synchronized void addWorkerIfNeeded() {
        long nowNanos = platform.nanoTime();
        if (!waiting.isEmpty()
                && workerCount < maxWorkers
                && (waiting.size() > workerCount * RUNS_PER_WORKER || nowNanos - lastStartNanos > STALL_NANOS)) {
            workerCount++;
            lastStartNanos = nowNanos;
            ResultCodec codec = idleCodecs.isEmpty() ? new ResultCodec(system) : idleCodecs.pop();
            threads.execute(() -> {
                for (Consumer<ResultCodec> run; (run = next(codec)) != null; ) {
                    run.accept(codec);
                }
            });
        }
    }

    /** Returns null, and ends the worker, if no run is waiting. */
    private synchronized @Nullable Consumer<ResultCodec> next(ResultCodec codec) {
        lastStartNanos = platform.nanoTime();
        if (waiting.isEmpty()) {
            workerCount--;
            idleCodecs.push(codec);
        }
        return waiting.poll();
    }
}
