package org.uitto.entity.internal.timers;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.replicated.Inside;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.effect.Timer;

/**
 * Computes the timer deadlines of a hosted behavior. A host with very many behaviors cannot schedule all their timers,
 * so it stores the deadlines with each state and schedules only the earliest.
 *
 * <p>Each timer is stored as two numbers: a hash of its key, which is the same on every node, and its deadline in
 * milliseconds since the epoch. The hash is needed because another node may list a state's timers in another order, and
 * another version of the behavior may have other timers.
 */
public final class NestedBehaviorTimers<Command, State> {

    private static final long MIN_RETRY_MILLIS = 1_000;

    /** The maximum retry delay. Each firing is a log entry, and the state may never remove an expired timer. */
    private static final long MAX_RETRY_MILLIS = 3_600_000;

    /** An odd multiplier without a bit pattern, so that different keys get different hashes. */
    private static final long FACTOR = 0x9E3779B97F4A7C15L;

    /**
     * The command of a due timer, and its next deadline unless the state removes the timer.
     *
     * @param oneTime null for a repeating timer
     */
    public record Due<Command>(
            Command command, long nextAtMillis, @Nullable FiredTimer oneTime) {}

    private final Function<State, Timers<Command>> behavior;

    public NestedBehaviorTimers(Function<State, Timers<Command>> behavior) {
        this.behavior = behavior;
    }

    private Map<Object, Timer<Command>> timersOf(State state) {
        return Inside.byKey(
                Objects.requireNonNull(behavior.apply(state), "The timers method of the behavior returned null"));
    }

    private static long keyHash(Object key) {
        String text = key.getClass().getName() + ' ' + key;
        long hash = 0;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash + text.charAt(i)) * FACTOR;
            hash ^= hash >>> 32;
        }
        return hash;
    }

    /** Returns the deadlines for a new state. A timer that the previous state also had keeps its deadline. */
    public long[] after(State before, long[] times, State after, long nowMillis) {
        Map<Object, Timer<Command>> requested = timersOf(after);
        if (requested.isEmpty()) {
            return EntityRecord.NO_TIMERS;
        }
        Map<Object, Timer<Command>> earlier = times.length == 0 ? Map.of() : timersOf(before);
        Map<Long, Long> running = byKeyHash(times);
        long[] next = new long[2 * requested.size()];
        int index = 0;
        for (Map.Entry<Object, Timer<Command>> each : requested.entrySet()) {
            Timer<Command> timer = each.getValue();
            Timer<Command> same = earlier.get(each.getKey());
            long hash = keyHash(each.getKey());
            boolean isKept = same != null && same.hasSameSchedule(timer);
            boolean isStashed = isKept && timer.at().isPresent() && running.containsKey(FiredTimer.marked(hash));
            next[index] = isStashed ? FiredTimer.marked(hash) : hash;
            Long time = isKept ? running.get(next[index]) : null;
            next[index + 1] = time == null ? first(timer, nowMillis) : next(timer, time, nowMillis);
            index += 2;
        }
        return next;
    }

    private static long first(Timer<?> timer, long nowMillis) {
        return timer.at().map(NestedBehaviorTimers::millis).orElseGet(() -> nowMillis + millis(timer.interval()));
    }

    /** Returns {@code time}, unless another version of the behavior set it for a different deadline or interval. */
    private static long next(Timer<?> timer, long time, long nowMillis) {
        long first = first(timer, nowMillis);
        if (timer.at().isEmpty()) {
            return Math.min(time, first);
        }
        boolean hasFired = time > first && time <= retryAt(first, nowMillis);
        return hasFired ? time : first;
    }

    /**
     * Returns the timer whose two numbers are at {@code index}; empty if the state has no such timer or it is not due.
     *
     * @param leadsSinceMillis the start of this leadership; time without a leader does not count toward the retry
     *     backoff
     */
    public Optional<Due<Command>> due(State state, long[] times, int index, long nowMillis, long leadsSinceMillis) {
        for (Map.Entry<Object, Timer<Command>> each : timersOf(state).entrySet()) {
            FiredTimer fired = new FiredTimer(keyHash(each.getKey()));
            if (fired.isStoredAs(times[index])) {
                Timer<Command> timer = each.getValue();
                long first = first(timer, nowMillis);
                if (timer.at().isEmpty()) {
                    return Optional.of(new Due<>(timer.command(), first, null));
                }
                return first > nowMillis
                        ? Optional.empty()
                        : Optional.of(new Due<>(
                                timer.command(), retryAt(Math.max(first, leadsSinceMillis), nowMillis), fired));
            }
        }
        return Optional.empty();
    }

    /** Returns the one-time timers whose last firing was stashed. */
    List<FiredTimer> stashed(State state, long[] times) {
        Map<Long, Long> running = byKeyHash(times);
        return timersOf(state).keySet().stream()
                .map(key -> new FiredTimer(keyHash(key)))
                .filter(timer -> running.containsKey(FiredTimer.marked(timer.keyHash())))
                .toList();
    }

    private static Map<Long, Long> byKeyHash(long[] times) {
        Map<Long, Long> byHash = new HashMap<>();
        for (int i = 0; i < times.length; i += 2) {
            byHash.put(times[i], times[i + 1]);
        }
        return byHash;
    }

    /** Returns the retry time of an expired timer: the delay doubles, starting at one second. */
    private static long retryAt(long deadlineMillis, long nowMillis) {
        long lateMillis = nowMillis - deadlineMillis;
        return nowMillis + Math.max(MIN_RETRY_MILLIS, Math.min(MAX_RETRY_MILLIS, lateMillis));
    }

    /** Saturates for times outside the range of epoch milliseconds. */
    private static long millis(Instant time) {
        try {
            return time.toEpochMilli();
        } catch (ArithmeticException _) {
            return time.getEpochSecond() < 0 ? 0 : Long.MAX_VALUE;
        }
    }

    private static long millis(Duration interval) {
        return interval.compareTo(Duration.ofDays(365_000)) > 0
                ? Duration.ofDays(365_000).toMillis()
                : Math.max(1, interval.toMillis());
    }
}
