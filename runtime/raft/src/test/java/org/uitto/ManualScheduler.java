package org.uitto;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.AbstractScheduler;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.event.LoggingAdapter;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * A scheduler whose time advances only when the test advances it. The caller must first ensure that the actors have
 * processed their messages.
 */
public final class ManualScheduler extends AbstractScheduler {
    private final Queue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::atNanos).thenComparingLong(Timer::number));
    private long nowNanos;
    private long created;

    /** Called by the actor system. */
    public ManualScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {}

    private record Timer(
            long atNanos,
            long number,
            long intervalNanos,
            Runnable task,
            ExecutionContext executor,
            AtomicBoolean cancelled)
            implements Cancellable {
        @Override
        public boolean cancel() {
            return cancelled.compareAndSet(false, true);
        }

        @Override
        public boolean isCancelled() {
            return cancelled.get();
        }
    }

    /** Returns the settings that install this scheduler. */
    public static Config config() {
        return ConfigFactory.parseString("pekko.scheduler.implementation = " + ManualScheduler.class.getName());
    }

    public static ManualScheduler of(ActorSystem<?> system) {
        return (ManualScheduler) Adapter.toClassic(system).scheduler();
    }

    /** Advances the time, and fires the timers that become due, in order. */
    public void advance(Duration duration) {
        long untilNanos = now() + duration.toNanos();
        for (Timer timer = next(untilNanos); timer != null; timer = next(untilNanos)) {
            timer.executor().execute(timer.task());
        }
    }

    private synchronized long now() {
        return nowNanos;
    }

    /** Returns the next timer due by {@code untilNanos}. If there is none, advances to that time and returns null. */
    private synchronized @Nullable Timer next(long untilNanos) {
        timers.removeIf(Timer::isCancelled);
        Timer next = timers.peek();
        if (next == null || next.atNanos() > untilNanos) {
            nowNanos = untilNanos;
            return null;
        }
        timers.remove();
        nowNanos = next.atNanos();
        if (next.intervalNanos() > 0) {
            timers.add(new Timer(
                    nowNanos + next.intervalNanos(),
                    created++,
                    next.intervalNanos(),
                    next.task(),
                    next.executor(),
                    next.cancelled()));
        }
        return next;
    }

    @Override
    public Cancellable scheduleOnce(FiniteDuration delay, Runnable task, ExecutionContext executor) {
        return add(delay.toNanos(), 0, task, executor);
    }

    @Override
    @Deprecated
    public Cancellable schedule(
            FiniteDuration initialDelay, FiniteDuration interval, Runnable task, ExecutionContext executor) {
        return add(initialDelay.toNanos(), interval.toNanos(), task, executor);
    }

    private synchronized Cancellable add(
            long delayNanos, long intervalNanos, Runnable task, ExecutionContext executor) {
        Timer timer = new Timer(
                nowNanos + Math.max(delayNanos, 0), created++, intervalNanos, task, executor, new AtomicBoolean());
        timers.add(timer);
        return timer;
    }

    @Override
    public double maxFrequency() {
        return 1e9;
    }
}
