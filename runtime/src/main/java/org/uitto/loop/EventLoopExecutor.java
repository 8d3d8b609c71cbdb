package org.uitto.loop;

import com.typesafe.config.Config;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;

/**
 * Runs a dispatcher on the actor system's event loop: set {@code executor = "org.uitto.loop.EventLoopExecutor"} in its
 * configuration. All such dispatchers of a system share one loop and therefore one thread, so their tasks must be short
 * and must not block. A dispatcher with {@code goes-first = on} has priority: its next task waits for at most one task
 * of the others.
 */
public final class EventLoopExecutor extends ExecutorServiceConfigurator {
    private static final Map<ActorSystem.Settings, WeakReference<EventLoop>> LOOPS = new WeakHashMap<>();

    private final EventLoop loop;
    private final boolean hasPriority;

    /** Called by Pekko. */
    public EventLoopExecutor(Config config, DispatcherPrerequisites prerequisites) {
        super(config, prerequisites);
        this.loop = loopFor(prerequisites);
        this.hasPriority = config.hasPath("goes-first") && config.getBoolean("goes-first");
    }

    private static EventLoop loopFor(DispatcherPrerequisites prerequisites) {
        synchronized (LOOPS) {
            return loopOf(prerequisites.settings()).orElseGet(() -> {
                Duration busyPoll = prerequisites.settings().config().getDuration("uitto.event-loop.busy-poll");
                EventLoop loop = new EventLoop(prerequisites.threadFactory(), busyPoll);
                LOOPS.put(prerequisites.settings(), new WeakReference<>(loop));
                return loop;
            });
        }
    }

    /** Returns the loop of the system with these settings, if any of its dispatchers uses one. */
    static Optional<EventLoop> loopOf(ActorSystem.Settings settings) {
        synchronized (LOOPS) {
            return Optional.ofNullable(LOOPS.get(settings)).map(WeakReference::get);
        }
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threadFactory) {
        return () -> new LoopExecutorService(loop, queueOf(id));
    }

    private Consumer<Runnable> queueOf(String id) {
        if (id.equals(TcpSelectorFinder.DISPATCHER)) {
            return loop::executePoll;
        }
        return hasPriority ? loop::executePriority : loop::execute;
    }

    /** One dispatcher's view of the loop. Tasks submitted before shutdown still run. */
    private static final class LoopExecutorService extends AbstractExecutorService {
        private final EventLoop loop;
        private final Consumer<Runnable> queue;
        private final AtomicBoolean shutdown = new AtomicBoolean();
        private final CountDownLatch terminated = new CountDownLatch(1);

        LoopExecutorService(EventLoop loop, Consumer<Runnable> queue) {
            this.loop = loop;
            this.queue = queue;
            loop.join();
        }

        @Override
        public void execute(Runnable task) {
            if (shutdown.get()) {
                throw new RejectedExecutionException(
                        "The task was rejected: the dispatcher of this event loop is shut down.");
            }
            queue.accept(task);
        }

        @Override
        public void shutdown() {
            if (!shutdown.getAndSet(true)) {
                queue.accept(terminated::countDown);
                loop.leave();
            }
        }

        @Override
        public List<Runnable> shutdownNow() {
            shutdown();
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return shutdown.get();
        }

        @Override
        public boolean isTerminated() {
            return terminated.getCount() == 0;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
            return terminated.await(timeout, unit);
        }
    }
}
