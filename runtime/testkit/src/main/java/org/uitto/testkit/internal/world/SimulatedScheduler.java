package org.uitto.testkit.internal.world;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.AbstractScheduler;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.event.LoggingAdapter;
import org.jspecify.annotations.Nullable;
import org.uitto.platform.Platform;
import org.uitto.testkit.SeededRandom;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * Runs Pekko's timers on the world's virtual clock. Configured by class name. Its constructor has no access to the
 * world, so the booting thread passes that in a thread-local. It is also the {@link Platform} of the simulated actor
 * system: a blocking wait runs the world.
 */
final class SimulatedScheduler extends AbstractScheduler implements Platform {
    /** The wall-clock time at which a world starts. */
    private static final long EPOCH_MILLIS = 1_700_000_000_000L;

    private static final long CPU_NANOS_PER_TEST = 1_000;
    private static final Duration JOIN_TIMEOUT = Duration.ofHours(1);

    /** The world of the actor system that this thread is starting. */
    static final ScopedValue<World> BOOTING = ScopedValue.newInstance();

    private final World world;
    private final SeededRandom random;

    SimulatedScheduler(Config config, LoggingAdapter log, ThreadFactory threadFactory) {
        World booting = BOOTING.orElseThrow(() -> new IllegalStateException(
                "The simulated scheduler can only be used in an actor system that World.boot starts"));
        this.world = booting;
        this.random = booting.random("platform");
    }

    @Override
    public Cancellable scheduleOnce(FiniteDuration delay, Runnable task, ExecutionContext executor) {
        return new Once(world.timer(delay.toNanos(), () -> executor.execute(task)));
    }

    @Override
    @Deprecated
    public Cancellable schedule(
            FiniteDuration initialDelay, FiniteDuration interval, Runnable task, ExecutionContext executor) {
        return new Periodic(initialDelay.toNanos(), interval.toNanos(), task, executor);
    }

    @Override
    public double maxFrequency() {
        return 1e9;
    }

    @Override
    public long randomLong() {
        return random.nextLong();
    }

    @Override
    public long nanoTime() {
        return world.nowNanos() + world.spentNanos();
    }

    @Override
    public long currentTimeMillis() {
        return EPOCH_MILLIS + TimeUnit.NANOSECONDS.toMillis(world.nowNanos());
    }

    /** Virtual time stands still during a step, so each test counts as a fixed amount of work, besides what the step spends. */
    @Override
    public BooleanSupplier cpuTimeLimit(Duration limit) {
        long[] usedNanos = {-world.spentNanos()};
        return () -> (usedNanos[0] += CPU_NANOS_PER_TEST) + world.spentNanos() >= limit.toNanos();
    }

    @Override
    public void sleep(Duration duration) {
        world.blockUntil(() -> false, duration);
    }

    @Override
    public <T> T join(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        if (!world.blockUntil(future::isDone, JOIN_TIMEOUT)) {
            throw new AssertionError("A blocking wait did not end within one simulated hour");
        }
        return future.join();
    }

    @Override
    public <T> @Nullable T poll(BlockingQueue<T> queue, Duration timeout) {
        world.blockUntil(() -> !queue.isEmpty(), timeout);
        return queue.poll();
    }

    private record Once(Timed timed) implements Cancellable {
        @Override
        public boolean cancel() {
            return timed.cancel();
        }

        @Override
        public boolean isCancelled() {
            return timed.isCancelled();
        }
    }

    private final class Periodic implements Cancellable {
        private final long intervalNanos;
        private final Runnable task;
        private final ExecutionContext executor;
        private Timed next;
        private boolean cancelled;

        Periodic(long initialDelayNanos, long intervalNanos, Runnable task, ExecutionContext executor) {
            this.intervalNanos = intervalNanos;
            this.task = task;
            this.executor = executor;
            this.next = world.timer(initialDelayNanos, this::tick);
        }

        private void tick() {
            executor.execute(task);
            next = world.timer(intervalNanos, this::tick);
        }

        @Override
        public boolean cancel() {
            boolean first = !cancelled;
            cancelled = true;
            next.cancel();
            return first;
        }

        @Override
        public boolean isCancelled() {
            return cancelled;
        }
    }
}
