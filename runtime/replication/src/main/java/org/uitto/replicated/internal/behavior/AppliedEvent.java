package org.uitto.replicated.internal.behavior;

import org.uitto.replicated.internal.codec.NumberedEvent;

/**
 * An event of a behavior, and the state that the event handler has returned for it.
 *
 * @param event its stored form, for the log
 * @param readBack the same, as every replica reads it from the log
 * @param endsLife whether {@code state} is a deleted one
 * @param isInPlace whether it has changed an {@linkplain HandlerRunner#own owned} state, which later events change again
 */
public record AppliedEvent<State>(
        NumberedEvent event, NumberedEvent readBack, State state, boolean endsLife, boolean isInPlace) {}
