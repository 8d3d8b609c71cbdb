package org.uitto.samples.etcd;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Hands tasks from one executor to another in batches. A batch is submitted once the source has finished its queued
 * work, so the target wakes up once and its output is flushed together. Preserves task order. Thread-safe.
 */
final class BatchingExecutor implements Executor {
    private final Executor from;
    private final Executor to;
    private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    BatchingExecutor(Executor from, Executor to) {
        this.from = from;
        this.to = to;
    }

    @Override
    public void execute(Runnable task) {
        queue.add(task);
        schedule();
    }

    private void schedule() {
        if (!isScheduled.getAndSet(true)) {
            from.execute(() -> to.execute(this::runAll));
        }
    }

    /** Never runs concurrently with itself, which preserves task order. */
    private void runAll() {
        try {
            for (Runnable next = queue.poll(); next != null; next = queue.poll()) {
                next.run();
            }
        } finally {
            isScheduled.set(false);
            if (!queue.isEmpty()) { // A task arrived after the last poll.
                schedule();
            }
        }
    }
}
