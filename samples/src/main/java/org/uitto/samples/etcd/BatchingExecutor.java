package org.uitto.samples.etcd;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The way from one thread to another. What the first has gathered by the time it has done all that was at hand is done by the other at one
 * go: so that is woken once, and what comes of it leaves together. They keep their order. Thread-safe.
 */
final class BatchingExecutor implements Executor {
    private final Executor from;
    private final Executor to;
    private final Queue<Runnable> gathered = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isCalled = new AtomicBoolean();

    BatchingExecutor(Executor from, Executor to) {
        this.from = from;
        this.to = to;
    }

    @Override
    public void execute(Runnable task) {
        gathered.add(task);
        call();
    }

    private void call() {
        if (!isCalled.getAndSet(true)) {
            from.execute(() -> to.execute(this::runAll));
        }
    }

    /** Runs once at a time, so that the tasks keep their order. */
    private void runAll() {
        try {
            for (Runnable next = gathered.poll(); next != null; next = gathered.poll()) {
                next.run();
            }
        } finally {
            isCalled.set(false);
            if (!gathered.isEmpty()) { // It came between the last look and this.
                call();
            }
        }
    }
}
