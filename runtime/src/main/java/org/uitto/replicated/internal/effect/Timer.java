package org.uitto.replicated.internal.effect;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * One timer of a behavior.
 *
 * @param at when its command is due; empty if it comes every {@code interval}
 */
public record Timer<Command>(Optional<Instant> at, Duration interval, Command command) {
    /** Whether one goes on where the other is: then nothing but the command may be another. */
    public boolean isAsOften(Timer<?> other) {
        return at.equals(other.at) && interval.equals(other.interval);
    }
}
