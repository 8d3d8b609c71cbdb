package org.uitto.replicated.internal.replica;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.uitto.failure.internal.UserFailures;
import org.uitto.replicated.Inside;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.effect.Timer;
import org.uitto.replicated.internal.protocol.Backoff;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.TimerFired;

/**
 * Keeps the timers of a behavior running while its node leads: those that the committed state asks for. So whoever leads next has
 * them too, and none is there for an event that was lost. Not thread-safe.
 */
final class RunningTimers<Command, State> {
    /** Clocks are set, and machines sleep: so a time of day is looked at again before long. */
    private static final Duration LONGEST_TRUST = Duration.ofMinutes(1);

    /** Pekko's scheduler bears no delay of years. */
    private static final Duration LONGEST_DELAY = Duration.ofDays(1);

    private static final Duration AGAIN_AFTER = Duration.ofSeconds(1);

    private static final String KEY_FAILED = "The equals or hashCode method of a timer's key failed";

    private static final class Running<Command> {
        final Timer<Command> timer;
        Duration left;
        int rings;

        Running(Timer<Command> timer) {
            this.timer = timer;
            this.left = timer.interval();
        }
    }

    private final Function<State, Timers<Command>> behavior;
    private final TimerScheduler<ReplicaInput> scheduler;
    private final LongSupplier clock;
    private final Logger log;
    private final Map<Object, Running<Command>> running = new HashMap<>();
    private boolean leads;
    private @Nullable State followed;

    /**
     * @param behavior tells the timers of a state
     * @param scheduler brings {@link TimerFired}
     * @param clock milliseconds since 1970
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

    /** The replica, whose committed state is {@code state}, is told {@code signal}. */
    void onSignal(State state, ReplicaSignal signal) {
        if (signal instanceof ReplicaSignal.LeadershipLost) {
            leads = false;
            followed = null;
            running.keySet().forEach(scheduler::cancel);
            running.clear();
        } else if (leads || signal instanceof ReplicaSignal.LeadershipGained) {
            leads = true;
            try {
                follow(state);
            } catch (Throwable e) {
                log.error(KEY_FAILED, UserFailures.contain(e));
            }
        }
    }

    private void follow(State state) {
        if (state == followed) {
            return;
        }
        followed = state;
        wantedIn(state).ifPresent(wanted -> {
            running.keySet().removeIf(key -> {
                boolean isGone = !wanted.containsKey(key);
                if (isGone) {
                    scheduler.cancel(key);
                }
                return isGone;
            });
            wanted.forEach((key, timer) -> {
                Running<Command> known = running.get(key);
                if (known == null || !known.timer.isAsOften(timer)) {
                    Running<Command> begun = new Running<>(timer);
                    running.put(key, begun);
                    await(key, begun);
                }
            });
        });
    }

    /** Empty if the behavior can't tell: then all stays as it is. */
    private Optional<Map<Object, Timer<Command>>> wantedIn(State state) {
        try {
            return Optional.of(Inside.byKey(Objects.requireNonNull(behavior.apply(state), "timers is null")));
        } catch (Throwable e) {
            log.error("The behavior failed to tell its timers; those that run go on", UserFailures.contain(e));
            return Optional.empty();
        }
    }

    private void await(Object key, Running<Command> timer) {
        Duration longest = LONGEST_DELAY;
        if (timer.timer.at().isPresent() && timer.rings == 0) {
            timer.left = untilDue(timer.timer.at().get());
            longest = LONGEST_TRUST;
        }
        Duration delay = timer.left.compareTo(longest) < 0 ? timer.left : longest;
        timer.left = timer.left.minus(delay);
        scheduler.startSingleTimer(key, new TimerFired(key), delay);
    }

    private Duration untilDue(Instant time) {
        Duration left = Duration.between(Instant.ofEpochMilli(clock.getAsLong()), time);
        return left.isNegative() ? Duration.ZERO : left;
    }

    /** The timer {@code key} can't bring its command at the moment, and will try again soon. */
    void postpone(Object key) {
        Running<Command> timer = running.get(key);
        if (timer != null) {
            scheduler.startSingleTimer(key, new TimerFired(key), AGAIN_AFTER);
        }
    }

    /**
     * The timer {@code key} has run for as long as it was to. Answers its command, unless its time has not come, or a command that was
     * handled since has done away with it.
     *
     * @param ahead the state as it will be when all that was handled is committed
     */
    Optional<Command> ring(Object key, State ahead) {
        try {
            return commandIfDue(key, ahead);
        } catch (Throwable e) {
            log.error(KEY_FAILED, UserFailures.contain(e));
            return Optional.empty();
        }
    }

    private Optional<Command> commandIfDue(Object key, State ahead) {
        Running<Command> timer = running.get(key);
        if (timer == null) {
            return Optional.empty();
        }
        boolean isCounted = timer.rings > 0 || timer.timer.at().isEmpty();
        boolean isDue = isCounted
                ? timer.left.isZero()
                : untilDue(timer.timer.at().get()).isZero();
        if (isDue) {
            timer.rings++;
            timer.left = timer.timer.at().isEmpty()
                    ? timer.timer.interval()
                    : Duration.ofNanos(Backoff.nanosAfter(AGAIN_AFTER, timer.rings));
        }
        await(key, timer);
        return isDue
                ? wantedIn(ahead)
                        .map(wanted -> wanted.get(key))
                        .filter(timer.timer::isAsOften)
                        .map(Timer::command)
                : Optional.empty();
    }
}
