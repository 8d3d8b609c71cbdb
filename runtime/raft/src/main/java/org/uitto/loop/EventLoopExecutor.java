package org.uitto.loop;

import com.typesafe.config.Config;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.ForkJoinExecutorConfigurator;
import scala.concurrent.ExecutionContext;

/**
 * Runs a dispatcher on the actor system's event loop: set {@code executor = "org.uitto.loop.EventLoopExecutor"} in its
 * configuration. All such dispatchers of a system share one loop and therefore one thread, so their tasks should be
 * short. A dispatcher with {@code goes-first = on} has a queue of its own, together with remoting, so its tasks do not wait
 * for all others.
 *
 * <p>Uitto's own dispatchers use their {@code fork-join-executor} instead while the loop does not keep up; see
 * {@code uitto.event-loop.max-cores}.
 */
public final class EventLoopExecutor extends ExecutorServiceConfigurator {
    private static final Map<ActorSystem.Settings, WeakReference<LoadMonitor>> MONITORS = new WeakHashMap<>();

    private static final String OWN_PREFIX = "uitto.event-loop.";
    private static final String HANDLERS = OWN_PREFIX + "handlers";

    private final LoadMonitor monitor;
    private final boolean hasPriority;
    private final ExecutorServiceConfigurator pools;

    /** Called by Pekko. */
    public EventLoopExecutor(Config config, DispatcherPrerequisites prerequisites) {
        super(config, prerequisites);
        this.monitor = monitorFor(prerequisites);
        this.hasPriority = config.hasPath("goes-first") && config.getBoolean("goes-first");
        this.pools = new ForkJoinExecutorConfigurator(config.getConfig("fork-join-executor"), prerequisites);
    }

    private static LoadMonitor monitorFor(DispatcherPrerequisites prerequisites) {
        synchronized (MONITORS) {
            return monitorOf(prerequisites.settings()).orElseGet(() -> {
                Config config = prerequisites.settings().config();
                LoadMonitor monitor = new LoadMonitor(
                        new EventLoop(prerequisites.threadFactory(), config.getDuration("uitto.event-loop.busy-poll")),
                        OffloadPolicy.of(config, Runtime.getRuntime().availableProcessors()));
                MONITORS.put(prerequisites.settings(), new WeakReference<>(monitor));
                prerequisites
                        .scheduler()
                        .scheduleWithFixedDelay(
                                LoadMonitor.INTERVAL,
                                LoadMonitor.INTERVAL,
                                monitor,
                                ExecutionContext.parasitic$.MODULE$);
                return monitor;
            });
        }
    }

    /** Returns the monitor of the system with these settings, if any of its dispatchers uses a loop. */
    static Optional<LoadMonitor> monitorOf(ActorSystem.Settings settings) {
        synchronized (MONITORS) {
            return Optional.ofNullable(MONITORS.get(settings)).map(WeakReference::get);
        }
    }

    /** Returns the loop of the system with these settings, if any of its dispatchers uses one. */
    static Optional<EventLoop> loopOf(ActorSystem.Settings settings) {
        return monitorOf(settings).map(LoadMonitor::loop);
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threadFactory) {
        EventLoop loop = monitor.loop();
        Stage stage = id.equals(HANDLERS) ? Stage.HANDLERS : hasPriority ? Stage.IO : Stage.ACTORS;
        if (id.equals(TcpSelectorFinder.DISPATCHER)) {
            return () -> new LoopExecutorService(loop, loop::executePoll, () -> {});
        } else if (!id.startsWith(OWN_PREFIX)) {
            return () -> new LoopExecutorService(loop, task -> loop.execute(stage, task), () -> {});
        }
        return () -> {
            ExecutorService pool =
                    pools.createExecutorServiceFactory(id, threadFactory).createExecutorService();
            return new LoopExecutorService(loop, new OffloadingExecutor(monitor, stage, pool), pool::shutdown);
        };
    }

    /** One dispatcher's view of the loop. Tasks submitted before shutdown still run. */
    private static final class LoopExecutorService extends AbstractExecutorService {
        private final EventLoop loop;
        private final Executor queue;
        private final Runnable onShutdown;
        private final AtomicBoolean shutdown = new AtomicBoolean();
        private final CountDownLatch terminated = new CountDownLatch(1);

        LoopExecutorService(EventLoop loop, Executor queue, Runnable onShutdown) {
            this.onShutdown = onShutdown;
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
            queue.execute(task);
        }

        @Override
        public void shutdown() {
            if (!shutdown.getAndSet(true)) {
                queue.execute(terminated::countDown);
                onShutdown.run();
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
