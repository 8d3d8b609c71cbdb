package org.uitto.replicated.internal.replica;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.replicated.Inside;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.effect.Timer;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.TimerFired;
import org.uitto.replicated.internal.protocol.RetrySchedule;

/**
 * Runs the timers of the committed state while this node is the leader. Because they derive from the committed state,
 * the next leader has the same timers, and a lost event never starts one. Not thread-safe.
 */
final class RunningTimers<Command, State> implements ReplicaTimers<Command, State> {
    /** A wall-clock deadline is rechecked at this interval, because clocks are adjusted and machines are suspended. */
    private static final Duration RECHECK_INTERVAL = Duration.ofMinutes(1);

    /** Pekko's scheduler does not support delays of years. */
    private static final Duration MAX_DELAY = Duration.ofDays(1);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private static final String KEY_FAILED = "The equals or hashCode method of a timer's key threw an exception";

    private static final class Running<Command> {
        final Timer<Command> timer;
        Duration remaining;
        int fireCount;

        Running(Timer<Command> timer) {
            this.timer = timer;
            this.remaining = timer.interval();
        }
    }

    private final Function<State, Timers<Command>> behavior;
    private final TimerScheduler<ReplicaInput> scheduler;
    private final LongSupplier clock;
    private final Logger log;
    private final Map<Object, Running<Command>> running = new HashMap<>();
    private boolean isLeader;
    private @Nullable State lastState;

    /**
     * @param behavior returns the timers of a state
     * @param scheduler delivers {@link TimerFired}
     * @param clock milliseconds since the epoch
     */
    RunningTimers(
            Function<State, Timers<Command>> behavior,
            TimerScheduler<ReplicaInput> scheduler,
            LongSupplier clock,
            Logger log) {
        this.behavior = behavior;
        this.scheduler = scheduler;
        this.clock = clock;
        this.log = log;
    }

    @Override
    public void onSignal(State state, ReplicaSignal signal) {
        if (signal instanceof ReplicaSignal.LeadershipLost) {
            isLeader = false;
            lastState = null;
            running.keySet().forEach(scheduler::cancel);
            running.clear();
        } else if (isLeader || signal instanceof ReplicaSignal.LeadershipGained) {
            isLeader = true;
            refresh(state);
        }
    }

    @Override
    public void refresh(State state) {
        try {
            if (isLeader) {
                update(state);
            }
        } catch (Throwable e) {
            log.error(KEY_FAILED, ApplicationExceptionPolicy.contain(e));
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void update(State state) {
        if (state == lastState) {
            return;
        }
        lastState = state;
        timersOf(state).ifPresent(requested -> {
            running.keySet().removeIf(key -> {
                boolean isCancelled = !requested.containsKey(key);
                if (isCancelled) {
                    scheduler.cancel(key);
                }
                return isCancelled;
            });
            requested.forEach((key, timer) -> {
                Running<Command> known = running.get(key);
                if (known == null || !known.timer.hasSameSchedule(timer)) {
                    Running<Command> started = new Running<>(timer);
                    running.put(key, started);
                    schedule(key, started);
                }
            });
        });
    }

    /** Returns empty if the behavior throws; the running timers then stay unchanged. */
    private Optional<Map<Object, Timer<Command>>> timersOf(State state) {
        try {
            return Optional.of(Inside.byKey(
                    Objects.requireNonNull(behavior.apply(state), "The timers method of the behavior returned null")));
        } catch (Throwable e) {
            log.error(
                    "The timers method of the behavior failed; the running timers continue unchanged",
                    ApplicationExceptionPolicy.contain(e));
            return Optional.empty();
        }
    }

    private void schedule(Object key, Running<Command> timer) {
        Duration maxDelay = MAX_DELAY;
        if (timer.timer.at().isPresent() && timer.fireCount == 0) {
            timer.remaining = untilDue(timer.timer.at().get());
            maxDelay = RECHECK_INTERVAL;
        }
        Duration delay = timer.remaining.compareTo(maxDelay) < 0 ? timer.remaining : maxDelay;
        timer.remaining = timer.remaining.minus(delay);
        scheduler.startSingleTimer(key, new TimerFired(key), delay);
    }

    private Duration untilDue(Instant time) {
        Duration remaining = Duration.between(Instant.ofEpochMilli(clock.getAsLong()), time);
        return remaining.isNegative() ? Duration.ZERO : remaining;
    }

    @Override
    public void postpone(Object key) {
        Running<Command> timer = running.get(key);
        if (timer != null) {
            scheduler.startSingleTimer(key, new TimerFired(key), RETRY_DELAY);
        }
    }

    @Override
    public Optional<Command> fire(Object key, State speculative) {
        try {
            return commandIfDue(key, speculative);
        } catch (Throwable e) {
            log.error(KEY_FAILED, ApplicationExceptionPolicy.contain(e));
            return Optional.empty();
        }
    }

    @Override
    public Predicate<State> declares(Object key) {
        Timer<Command> fired = Objects.requireNonNull(running.get(key)).timer;
        return state -> declared(key, fired, state).isPresent();
    }

    private Optional<Timer<Command>> declared(Object key, Timer<Command> timer, State state) {
        return timersOf(state).map(requested -> requested.get(key)).filter(timer::hasSameSchedule);
    }

    private Optional<Command> commandIfDue(Object key, State speculative) {
        Running<Command> timer = running.get(key);
        if (timer == null) {
            return Optional.empty();
        }
        boolean isCounted = timer.fireCount > 0 || timer.timer.at().isEmpty();
        boolean isDue = isCounted
                ? timer.remaining.isZero()
                : untilDue(timer.timer.at().get()).isZero();
        if (isDue) {
            timer.fireCount++;
            timer.remaining = timer.timer.at().isEmpty()
                    ? timer.timer.interval()
                    : Duration.ofNanos(RetrySchedule.nanosAfter(RETRY_DELAY, timer.fireCount));
        }
        schedule(key, timer);
        return isDue ? declared(key, timer.timer, speculative).map(Timer::command) : Optional.empty();
    }
}
