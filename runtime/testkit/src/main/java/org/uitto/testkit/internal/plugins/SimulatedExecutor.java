package org.uitto.testkit.internal.plugins;

import com.typesafe.config.Config;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.uitto.testkit.internal.world.World;
import org.uitto.testkit.internal.world.WorldSetup;

/** Runs each mailbox, and every other dispatcher task, as a step of the world. Configured by class name. */
final class SimulatedExecutor extends ExecutorServiceConfigurator {
    private final World world;

    SimulatedExecutor(Config config, DispatcherPrerequisites prerequisites) {
        super(config, prerequisites);
        this.world = WorldSetup.worldOf(prerequisites.settings());
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threadFactory) {
        return () -> new Service(world);
    }

    private static final class Service extends AbstractExecutorService {
        private final World world;
        private boolean shutdown;

        Service(World world) {
            this.world = world;
        }

        @Override
        public void execute(Runnable task) {
            world.execute(task);
        }

        @Override
        public void shutdown() {
            shutdown = true;
        }

        @Override
        public List<Runnable> shutdownNow() {
            shutdown = true;
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return shutdown;
        }

        @Override
        public boolean isTerminated() {
            return shutdown;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return shutdown;
        }
    }
}
