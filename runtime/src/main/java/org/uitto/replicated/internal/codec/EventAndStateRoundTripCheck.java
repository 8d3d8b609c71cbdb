package org.uitto.replicated.internal.codec;

import java.util.List;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** Applies {@link RoundTripCheck} to the events of a command and the resulting state, before they are proposed. Not thread-safe. */
public final class EventAndStateRoundTripCheck {
    private final RoundTripCheck events;
    private final RoundTripCheck states;

    /**
     * Creates a check that has seen no class yet.
     *
     * @param isKryoOnly whether the values are written by Kryo whatever their bindings, as those of entities are
     * @param clock milliseconds
     */
    public EventAndStateRoundTripCheck(ActorSystem<?> system, boolean isKryoOnly, LongSupplier clock) {
        this.events = new RoundTripCheck("event", system, isKryoOnly, clock);
        this.states = new RoundTripCheck("state", system, isKryoOnly, clock);
    }

    /**
     * Checks the events and the state after them.
     *
     * @throws RoundTripCheck.RoundTripException if one of them would not be read back as it is
     */
    public void require(List<?> persisted, @Nullable Object after) {
        boolean hasNewClass = false;
        for (int i = 0; i < persisted.size(); i++) {
            hasNewClass |= events.require(persisted.get(i), false);
        }
        if (after != null) {
            states.require(after, hasNewClass);
        }
    }
}
