package org.uitto.replicated.internal.behavior;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.uitto.replicated.Inside;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.effect.Timer;

/**
 * When the timers of a behavior ring that is a part of another one. Whoever hosts very many can't have all running: it keeps these times
 * with the state, and has the next one ring when it is due.
 *
 * <p>Two numbers stand for each timer: one that its key comes to, on every node, and when it rings, in milliseconds since 1970. A state may
 * name its timers in another order elsewhere, and another version of the behavior may have others.
 */
public final class HostedTimers<Command, State> {
    /** The times of a state that asks for no timer. */
    public static final long[] NONE = {};

    private static final long AGAIN_AFTER_MILLIS = 1_000;

    /** Each ring is an entry in the log, and a deadline may never be done with. */
    private static final long AGAIN_AT_MOST_MILLIS = 3_600_000;

    /** Odd and without a pattern, so that texts which differ come to different numbers. */
    private static final long FACTOR = 0x9E3779B97F4A7C15L;

    /** What a timer brings that is due, and when it rings again unless a state has done with it. */
    public record Due<Command>(Command command, long againAtMillis) {}

    private final ReplicatedBehavior<Command, ?, State> behavior;

    HostedTimers(ReplicatedBehavior<Command, ?, State> behavior) {
        this.behavior = behavior;
    }

    private Map<Object, Timer<Command>> wantedIn(State state) {
        return Inside.byKey(Objects.requireNonNull(Inside.timers(behavior, state), "timers is null"));
    }

    private static long numberOf(Object key) {
        String text = key.getClass().getName() + ' ' + key;
        long number = 0;
        for (int i = 0; i < text.length(); i++) {
            number = (number + text.charAt(i)) * FACTOR;
            number ^= number >>> 32;
        }
        return number;
    }

    /** The times in a new state: a timer that the state before has asked for as well goes on. */
    public long[] after(State before, long[] times, State after, long nowMillis) {
        Map<Object, Timer<Command>> wanted = wantedIn(after);
        if (wanted.isEmpty()) {
            return NONE;
        }
        Map<Object, Timer<Command>> earlier = times.length == 0 ? Map.of() : wantedIn(before);
        Map<Long, Long> running = new HashMap<>();
        for (int i = 0; i < times.length; i += 2) {
            running.put(times[i], times[i + 1]);
        }
        long[] next = new long[2 * wanted.size()];
        int place = 0;
        for (Map.Entry<Object, Timer<Command>> each : wanted.entrySet()) {
            Timer<Command> timer = each.getValue();
            Timer<Command> same = earlier.get(each.getKey());
            long number = numberOf(each.getKey());
            Long time = same != null && same.isAsOften(timer) ? running.get(number) : null;
            next[place++] = number;
            next[place++] = time == null ? first(timer, nowMillis) : next(timer, time, nowMillis);
        }
        return next;
    }

    private static long first(Timer<?> timer, long nowMillis) {
        return timer.at().map(HostedTimers::millis).orElseGet(() -> nowMillis + millis(timer.interval()));
    }

    /** {@code time}, unless it was set for another deadline or interval, which another version of the behavior has had. */
    private static long next(Timer<?> timer, long time, long nowMillis) {
        long first = first(timer, nowMillis);
        if (timer.at().isEmpty()) {
            return Math.min(time, first);
        }
        boolean hasRung = time > first && time <= againAt(first, nowMillis);
        return hasRung ? time : first;
    }

    /**
     * What the timer brings whose two numbers are at {@code place}; empty if the state has no such timer, or it is not due.
     *
     * @param leadsSinceMillis a deadline that has passed before, with nobody there, is not late for that
     */
    public Optional<Due<Command>> due(State state, long[] times, int place, long nowMillis, long leadsSinceMillis) {
        for (Map.Entry<Object, Timer<Command>> each : wantedIn(state).entrySet()) {
            if (numberOf(each.getKey()) == times[place]) {
                Timer<Command> timer = each.getValue();
                long first = first(timer, nowMillis);
                if (timer.at().isEmpty()) {
                    return Optional.of(new Due<>(timer.command(), first));
                }
                return first > nowMillis
                        ? Optional.empty()
                        : Optional.of(
                                new Due<>(timer.command(), againAt(Math.max(first, leadsSinceMillis), nowMillis)));
            }
        }
        return Optional.empty();
    }

    /** A deadline comes again after one second, two, and so on. */
    private static long againAt(long deadlineMillis, long nowMillis) {
        long lateMillis = nowMillis - deadlineMillis;
        return nowMillis + Math.max(AGAIN_AFTER_MILLIS, Math.min(AGAIN_AT_MOST_MILLIS, lateMillis));
    }

    /** A time that no clock will ever show is the last one that there is. */
    private static long millis(Instant time) {
        try {
            return time.toEpochMilli();
        } catch (ArithmeticException e) {
            return time.getEpochSecond() < 0 ? 0 : Long.MAX_VALUE;
        }
    }

    private static long millis(Duration interval) {
        return interval.compareTo(Duration.ofDays(365_000)) > 0
                ? Duration.ofDays(365_000).toMillis()
                : Math.max(1, interval.toMillis());
    }
}
