package org.uitto.replicated.internal.codec;

import java.util.List;
import java.util.function.IntSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** Applies {@link RoundTripCheck} to the events of a command and the resulting state, before they are proposed. Not thread-safe. */
public final class EventAndStateRoundTripCheck {
    private final RoundTripCheck events;
    private final RoundTripCheck states;

    /**
     * Creates a check that has seen no class yet.
     *
     * @param isPayload whether the values are embedded in Uitto's own, as those of entities are
     * @param protocolVersion that of the group, which limits the classes of a state long before a snapshot needs them
     */
    public EventAndStateRoundTripCheck(
            ActorSystem<?> system, boolean isPayload, CheckBudget budget, IntSupplier protocolVersion) {
        this.events = new RoundTripCheck("event", system, isPayload, budget);
        this.states = new RoundTripCheck("state", system, isPayload, budget, protocolVersion);
    }

    /**
     * Checks the events and the state after them.
     *
     * @throws RoundTripCheck.RoundTripException if one of them would not be read back as it is
     */
    public void require(List<?> persisted, @Nullable Object after) {
        boolean hasNewClass = false;
        for (int i = 0; i < persisted.size(); i++) {
            hasNewClass |= events.require(persisted.get(i), true);
        }
        if (after != null) {
            states.require(after, hasNewClass);
        }
    }

    /**
     * Returns the event that the leader must apply for a new {@code event}; see {@link RoundTripCheck#asStored}. The log must get the
     * original, because a second round trip could change it again.
     */
    public Object asStored(Object event) {
        return events.asStored(event);
    }
}
