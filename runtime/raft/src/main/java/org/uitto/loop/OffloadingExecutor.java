package org.uitto.loop;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs each task of one dispatcher on the event loop or on its pool, as the {@link OffloadPolicy} decides. An actor is one task at
 * a time, so a change does not reorder its messages.
 */
final class OffloadingExecutor implements Executor {
    private final EventLoop loop;
    private final OffloadPolicy policy;
    private final ThreadLoad poolLoad;
    private final Stage stage;
    private final Executor pool;

    OffloadingExecutor(LoadMonitor monitor, Stage stage, Executor pool) {
        this.loop = monitor.loop();
        this.policy = monitor.policy();
        this.poolLoad = monitor.poolLoad(stage);
        this.stage = stage;
        this.pool = pool;
    }

    @Override
    public void execute(Runnable task) {
        if (!tryOffload(task)) {
            loop.execute(stage, () -> {
                if (!tryOffload(task)) { // The tasks that are already queued leave the loop too.
                    task.run();
                }
            });
        }
    }

    private boolean tryOffload(Runnable task) {
        if (!policy.isOffloaded(stage)) {
            return false;
        }
        try {
            pool.execute(() -> poolLoad.meter().run(stage, task));
            return true;
        } catch (RejectedExecutionException _) {
            return false; // The dispatcher has shut down since it accepted the task, so the loop runs it.
        }
    }
}
