package org.uitto.replicated;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.effect.Timer;
import org.uitto.text.internal.Durations;

/**
 * An immutable set of timers, each of which sends a command to the replicated actor. Returned by
 * {@link ReplicatedBehavior#timers}.
 *
 * <p>Each timer has a key, and a later timer replaces an earlier one with the same key. Timers of {@linkplain
 * org.uitto.entity entities} are identified by the class and the {@code toString} of their keys, so a timer whose key
 * prints differently on another node restarts after a leader change. A running timer is replaced if a later state returns its key with
 * another time or interval.
 *
 * <p>An entity's deadlines are stored in the log, so they also fire while it is passivated, and each firing of {@link #every} writes an
 * entry. It has no timers before its first event or while its state is null, and a changed {@code timers} method applies from its next
 * event or rebuild. A stashed {@link #at} timer is handled once, if the state still has it; {@code every} is handled once for each stashed
 * firing, of which only serializable ones survive a failover.
 */
public final class Timers<Command> {
    private static final Timers<?> NONE = new Timers<>(null, "", null);

    // A linked list, so that adding a timer does not copy the others.
    private final @Nullable Timers<Command> before;
    private final Object key;
    private final @Nullable Timer<Command> timer;

    private Timers(@Nullable Timers<Command> before, Object key, @Nullable Timer<Command> timer) {
        this.before = before;
        this.key = key;
        this.timer = timer;
    }

    /** Returns the empty set of timers. */
    @SuppressWarnings("unchecked") // The empty set holds no command.
    public static <Command> Timers<Command> none() {
        return (Timers<Command>) NONE;
    }

    /**
     * Adds a timer that sends {@code command} at {@code time} by the leader's clock, or as soon afterwards as there is
     * a leader. The command is repeated until the state no longer has this timer, so a deadline
     * survives a leader failure or a failing handler. The pause doubles from 1 s to 16 s, and for an entity grows to an hour.
     *
     * @param key identifies the timer; must implement {@code equals}, like a string or a record
     */
    public Timers<Command> at(Object key, Instant time, Command command) {
        return with(key, new Timer<>(Optional.of(time), Duration.ZERO, command));
    }

    /**
     * Adds a timer that sends {@code command} every {@code interval}. The interval restarts after a leader change,
     * except for the timer of an entity.
     *
     * @param key identifies the timer; must implement {@code equals}, like a string or a record
     * @param interval must be positive
     */
    public Timers<Command> every(Object key, Duration interval, Command command) {
        if (interval.isZero() || interval.isNegative()) {
            throw new IllegalArgumentException(
                    "The interval of timer " + key + " must be positive, but is " + Durations.format(interval));
        }
        return with(key, new Timer<>(Optional.empty(), interval, command));
    }

    private Timers<Command> with(Object newKey, Timer<Command> newTimer) {
        return new Timers<>(this, Objects.requireNonNull(newKey), newTimer);
    }

    /** Returns the latest timer for each key. */
    Map<Object, Timer<Command>> byKey() {
        Map<Object, Timer<Command>> all = new LinkedHashMap<>();
        for (Timers<Command> each = this; each != null && each.timer != null; each = each.before) {
            all.putIfAbsent(each.key, each.timer);
        }
        return all;
    }

    /** Returns whether {@code other} has the same keys, commands and schedules. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Timers<?> timers && byKey().equals(timers.byKey());
    }

    @Override
    public int hashCode() {
        return byKey().hashCode();
    }

    @Override
    public String toString() {
        return "Timers" + byKey();
    }
}
